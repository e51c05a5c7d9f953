package sh.crit.e2d.core.internal.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.operation.PastOperationView;

class OperationLogTest {
  private final OperationLog log = new OperationLog(InstantSource.fixed(Instant.EPOCH));

  @Test
  void anOperationIsListedFromItsBeginningAndThenWithItsOutcome() throws E2dException {
    List<String> meanwhile = log.record("pause", () -> List.of(log.newestFirst().get(0).outcome()));
    E2dException refusal = new E2dException(ErrorCode.NO_QUORUM, "order", "", "no quorum");
    assertThrows(
        E2dException.class,
        () ->
            log.record(
                "remove n3",
                () -> {
                  throw refusal;
                }));

    assertEquals(List.of(""), meanwhile);
    assertEquals(
        List.of(
            new PastOperationView("1970-01-01T00:00:00Z", "remove n3", "no quorum"),
            new PastOperationView("1970-01-01T00:00:00Z", "pause", "done")),
        log.newestFirst());
  }

  @Test
  void onlyTheLastOnesAreKept() throws E2dException {
    for (int i = 0; i < 100; i++) {
      log.record("order " + i, List::of);
    }

    assertEquals(20, log.newestFirst().size());
    assertEquals("order 99", log.newestFirst().get(0).order());
  }
}
