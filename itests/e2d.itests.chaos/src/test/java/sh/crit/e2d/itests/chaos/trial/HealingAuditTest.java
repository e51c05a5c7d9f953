package sh.crit.e2d.itests.chaos.trial;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.itests.chaos.fault.Excuses;

class HealingAuditTest {
  @TempDir Path dir;
  private final List<String> justified = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  private static String decision(String member, int situation, String blamed, String step) {
    return "%s is sick member=\"%s\" round=\"7\" situation=\"%d\" status=\"RUNNING\" step=\"%s\"\n"
        .formatted(blamed, member, situation, step);
  }

  private Path log(String member) throws IOException {
    return Files.writeString(dir.resolve(member), decision(member, 23, "nobody", "none"));
  }

  @ParameterizedTest
  @CsvSource({
    "23, n2, 23, n1, 1, 0",
    "23, n1, 23, n1, 1, 0",
    "23, n2, 23, n3, 0, 1",
    "23, n2, 23, n11, 0, 1",
    "24, n1, 24, n1, 1, 0",
    "24, n2, 24, n1, 0, 1",
    "23, n1, 24, n1, 0, 1",
    "23, n2, 25, n1, 0, 1",
    "24, n1, 26, n1, 0, 1",
    "23, n2, 16, n1, 0, 0"
  })
  void anActionIsJudgedOnceByTheFault(
      int excused, String actor, int situation, String blamed, int right, int wrong)
      throws IOException {
    Excuses excuses = new Excuses();
    excuses.justify("n1", excused);
    HealingAudit audit = new HealingAudit(List.of(log("n1"), log("n2"), dir.resolve("unstarted")));
    String line = decision(actor, situation, blamed, "act");
    for (String part : List.of(line.substring(0, 40), line.substring(40), "")) {
      Files.writeString(dir.resolve(actor), part, APPEND);
      audit.judge(excuses, justified::add, violations::add);
    }
    assertEquals(right, justified.size());
    assertEquals(wrong, violations.size());
  }

  @Test
  void aLogInAnotherFormatDoesNotPass() throws IOException {
    HealingAudit audit = new HealingAudit(List.of(Files.writeString(dir.resolve("log"), "{}\n")));
    audit.judge(new Excuses(), justified::add, violations::add);
    assertEquals(1, violations.size());
  }
}
