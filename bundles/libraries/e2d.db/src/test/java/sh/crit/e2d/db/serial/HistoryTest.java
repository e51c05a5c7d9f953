package sh.crit.e2d.db.serial;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.db.serial.History.Done;
import sh.crit.e2d.db.serial.History.Version;

/** The checker finds violations. */
class HistoryTest {
  private static Version v(String row, long number) {
    return new Version(row, number);
  }

  private static List<String> check(Done... all) {
    History history = new History();
    List.of(all).forEach(history::add);
    return history.contradictions();
  }

  @Test
  void aSerialHistoryIsFine() {
    assertEquals(
        List.of(),
        check(
            new Done("a", Set.of(v("x", 0)), Set.of(v("x", 1))),
            new Done("b", Set.of(v("x", 1), v("y", 0)), Set.of(v("y", 1))),
            new Done("c", Set.of(v("x", 1), v("y", 1)), Set.of())));
  }

  @Test
  void aLostUpdateIsFound() {
    assertEquals(
        1,
        check(
                new Done("a", Set.of(v("x", 0)), Set.of(v("x", 1))),
                new Done("b", Set.of(v("x", 0)), Set.of(v("x", 1))))
            .stream()
            .filter(words -> words.contains("was written by"))
            .count());
  }

  @Test
  void writeSkewIsFound() {
    assertEquals(
        1,
        check(
                new Done("a", Set.of(v("x", 0), v("y", 0)), Set.of(v("x", 1))),
                new Done("b", Set.of(v("x", 0), v("y", 0)), Set.of(v("y", 1))))
            .size());
  }

  @Test
  void anUnstableReadIsFound() {
    assertEquals(
        1,
        check(
                new Done("a", Set.of(v("x", 0), v("y", 0)), Set.of(v("x", 1), v("y", 1))),
                new Done("b", Set.of(v("x", 0), v("y", 1)), Set.of()))
            .size());
  }

  @Test
  void anUnknownWriteIsFound() {
    assertEquals(1, check(new Done("a", Set.of(v("x", 3)), Set.of())).size());
  }

  @Test
  void unknownOutcomesAreResolvedByTheRows() {
    History history = new History();
    history.add(new Done("a", Set.of(v("x", 0)), Set.of(v("x", 1))));
    history.add(new Done("d", Set.of(v("x", 2)), Set.of(v("x", 3))));
    history.settle(
        List.of(
            new Done("never", Set.of(v("x", 0)), Set.of(v("x", 1))),
            new Done("b", Set.of(v("x", 1)), Set.of(v("x", 2))),
            new Done("late", Set.of(v("x", 3)), Set.of(v("x", 4)))),
        Map.of("x", 3L));
    assertEquals(3, history.writers("x"));
    assertEquals(List.of(), history.contradictions());
  }
}
