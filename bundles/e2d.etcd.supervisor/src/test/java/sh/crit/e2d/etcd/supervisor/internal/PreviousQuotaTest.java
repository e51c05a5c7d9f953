package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PreviousQuotaTest {
  private static final String QUOTA = "--quota-backend-bytes=";

  private static List<String> flags(String quota) {
    return quota == null ? List.of("--a=1") : List.of("--a=1", QUOTA + quota);
  }

  /** Sizes in bytes; nothing stands for a missing flag, with which etcd takes 2 GiB. */
  @ParameterizedTest
  @CsvSource({
    "100, 900, 200, 900", // lowered below the database
    "100, 900, 50, 100", // lowered, and there is space
    "100, , 200, ", // the first quota, below the database
    ", 9000000000, 3000000000, 9000000000", // the line was deleted
    "100, -1, 200, -1", // there was none
    "900, 100, 950, 900", // raised, though not enough
    "100, 100, 200, 100", // a database that is full
  })
  void isKeptWhereALowerOneWouldStopAllWrites(
      String now, String previous, long database, String kept) {
    assertEquals(
        flags(kept), PreviousQuota.keep(flags(now), Optional.of(flags(previous)), database));
  }

  @Test
  void withoutARecordTheConfigurationCounts() {
    assertEquals(flags("100"), PreviousQuota.keep(flags("100"), Optional.empty(), 200));
  }
}
