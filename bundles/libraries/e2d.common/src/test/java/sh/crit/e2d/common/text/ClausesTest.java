package sh.crit.e2d.common.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.common.text.Clauses.Clause;

class ClausesTest {
  @Test
  void anEscapedQuoteDoesNotHideTheNextClause() {
    assertEquals(
        List.of(
            new Clause(List.of("command"), Map.of("summary", "5\\\", or; more")),
            new Clause(List.of("a", "b"), Map.of("uses:", "c"))),
        Clauses.of("command;summary=\"5\\\", or; more\", a;b;uses:=c"));
  }
}
