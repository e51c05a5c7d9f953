package sh.crit.e2d.common.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WatchBacklogTest {
  /** Sizes are in MiB. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a burst, 2000, 1100, 100, 5000, 1, true",
    "steady large writes with compaction, 50000, 2000, 2500, 400000, 8000, true",
    "steady small writes to a large database, 90000, 8000, 7900, 400000, 400, false",
    "growth that is recorded, 5000, 2000, 100, 1000000, 1000, false",
    "millions of tiny changes without compaction, 5000, 700, 1, 5000000, 100, false",
    "a few large changes before small ones, 5000, 1000, 1000, 3, 3, false",
    "a few revisions while a backup holds free pages, 20, 3000, 2000, 0, 0, false",
    "a small database, 90000, 200, 200, 5000, 5000, false",
  })
  void estimatesTheSize(
      String name, long behind, long inUse, long backup, long known, long size, boolean large) {
    WatchBacklog backlog = new WatchBacklog(behind, inUse << 20);
    assertEquals(large, backlog.seemsTooLarge(backup << 20, known, size << 20), name);
  }
}
