package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdExit.Reason;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements.Crashes;
import sh.crit.e2d.internal.cluster.Measurements.Progress;

class CrashCounterTest {
  private static final Progress SERVING = new Progress(1, 0, 0, true, true, 0, 0, 0);

  private final CrashCounter counter = new CrashCounter();
  private EtcdProcessState state;
  private long now;

  private Crashes restartAfter(Reason reason, String line) {
    Optional<EtcdExit> exit = Optional.of(new EtcdExit(reason, -1, line));
    counter.next(now, new EtcdProcessState(false, 0, false, now, exit), Progress.NONE);
    now += 1000;
    state = new EtcdProcessState(true, now, false, now, exit);
    return counter.next(now, state, Progress.NONE);
  }

  @Test
  void namesTheCauseOfTheLastCrash() {
    assertEquals(Crashes.NONE, restartAfter(Reason.STOPPED, ""));
    counter.killedForMemory(now);
    assertEquals(new Crashes(1, true, ""), restartAfter(Reason.KILLED, ""));
    assertEquals(
        new Crashes(2, false, "it was killed by a signal"), restartAfter(Reason.KILLED, ""));
    assertEquals("it exited with \"panic: x\"", restartAfter(Reason.CRASHED, "panic: x").cause());
    assertEquals("its disk is full", restartAfter(Reason.DISK_FULL, "").cause());
    assertEquals(
        "its disk is read-only", restartAfter(Reason.PERMISSION, "read-only file system").cause());
    assertEquals(Crashes.NONE, restartAfter(Reason.REMOVED, ""));
  }

  @Test
  void forgetsOnlyAfterAMinuteOfServing() {
    restartAfter(Reason.KILLED, "");
    assertEquals(1, counter.next(900_000, state, Progress.NONE).count());
    assertEquals(1, counter.next(950_000, state, SERVING).count());
    assertEquals(Crashes.NONE, counter.next(960_000, state, SERVING));
  }
}
