package sh.crit.e2d.core.internal.engine.step;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.cluster.EtcdProcessState;

class DataRefusalsTest {
  private final DataRefusals refusals = new DataRefusals();
  private Duration now = Duration.ofDays(1);

  private Reason end(Reason reason, long seconds, String detail) {
    return end(reason, seconds, detail, now.minusSeconds(1));
  }

  /**
   * After a run of that many seconds.
   *
   * @param answered when etcd last answered
   */
  private Reason end(Reason reason, long seconds, String detail, Duration answered) {
    refusals.judge(new EtcdProcessState(true, 1, false, now.toNanos(), Optional.empty()), 0);
    now = now.plusSeconds(seconds);
    Optional<EtcdExit> exit = Optional.of(new EtcdExit(reason, 1, detail));
    return refusals
        .judge(new EtcdProcessState(false, 0, false, now.toNanos(), exit), answered.toNanos())
        .lastExit()
        .orElseThrow()
        .reason();
  }

  @Test
  void dataIsCorruptWhenItIsRefusedAgain() {
    assertEquals(Reason.CRASHED, end(Reason.CORRUPT, 1, "walpb: crc mismatch"));
    assertEquals(Reason.CORRUPT, end(Reason.CORRUPT, 1, "walpb: crc mismatch"));
    assertEquals(Reason.CORRUPT, end(Reason.CORRUPT, 1, "walpb: crc mismatch"));
  }

  @Test
  void anotherEndOrAnAnswerBetweenThemProvesTheData() {
    end(Reason.CORRUPT, 1, "walpb: crc mismatch");
    assertEquals(Reason.KILLED, end(Reason.KILLED, 1, ""));
    assertEquals(Reason.CRASHED, end(Reason.CORRUPT, 1, "walpb: crc mismatch"));
    Duration answered = now.plusSeconds(2);
    assertEquals(Reason.CRASHED, end(Reason.CORRUPT, 3, "invalid database", answered));
    assertEquals(Reason.CORRUPT, end(Reason.CORRUPT, 1, "invalid database"));
  }

  @Test
  void aLargeDatabaseIsReadForMinutesBeforeItIsRefused() {
    assertEquals(Reason.CRASHED, end(Reason.CORRUPT, 300, "invalid database"));
    assertEquals(Reason.CORRUPT, end(Reason.CORRUPT, 300, "invalid database"));
  }

  @Test
  void aDiskMayReturnForTenMinutes() {
    String detail = "failed to read WAL, cannot be repaired: read 0.wal: input/output error";
    for (int attempt = 0; attempt < 10; attempt++) {
      assertEquals(Reason.CRASHED, end(Reason.CORRUPT, 55, detail));
    }
    assertEquals(Reason.CRASHED, end(Reason.CORRUPT, 50, "[signal SIGBUS: bus error]"));
    assertEquals(Reason.CORRUPT, end(Reason.CORRUPT, 59, detail));
  }

  @Test
  void oneRefusalThatIsSeenTwiceIsNoSecondOne() {
    Optional<EtcdExit> refusal = Optional.of(new EtcdExit(Reason.CORRUPT, 1, "crc mismatch"));
    EtcdProcessState ended = new EtcdProcessState(false, 0, false, now.toNanos(), refusal);

    assertEquals(Reason.CRASHED, refusals.judge(ended, 0).lastExit().orElseThrow().reason());
    assertEquals(Reason.CRASHED, refusals.judge(ended, 0).lastExit().orElseThrow().reason());
  }
}
