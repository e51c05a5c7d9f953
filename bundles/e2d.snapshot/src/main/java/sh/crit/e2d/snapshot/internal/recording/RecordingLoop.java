package sh.crit.e2d.snapshot.internal.recording;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.StoreWatchdog;

/** Repeatedly runs the recorder, which stores etcd's changes, even after a run has thrown. */
public final class RecordingLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RecordingLoop.class);
  private static final Duration AFTER_MISTAKE = Duration.ofSeconds(5);

  /**
   * The interval of the check for lost leadership. It is shorter than the time for which a member
   * that is leaving the cluster keeps serving after it has lost the leadership.
   */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final Recorder recorder;
  private final Duration interval;
  private final StoreWatchdog watchdog;
  private final BooleanSupplier leads;
  private final Timing timing;
  private final Loop loop;
  private final Loop handover = new Loop("the handover of the recording", Loop.BRIEF, LOG::error);

  /** Whether the recorder's last run threw an exception. */
  private volatile boolean broken;

  /**
   * @param watchdog the watchdog through which the recorder opens the store
   */
  public RecordingLoop(
      Recorder recorder,
      Duration interval,
      StoreWatchdog watchdog,
      BooleanSupplier leads,
      Timing timing) {
    this.recorder = recorder;
    this.interval = interval;
    this.watchdog = watchdog;
    this.leads = leads;
    this.timing = timing;
    this.loop = new Loop("the recording of changes", Loop.LASTING.plus(interval), LOG::error);
  }

  public void start() {
    loop.repeatOn(
        timing::after, recorder.shortPause(), () -> watchdog.watch(this::turn), AFTER_MISTAKE);
    handover.repeatOn(timing::after, POLL_INTERVAL, this::handOver, POLL_INTERVAL);
  }

  /**
   * Makes a node that has lost the leadership store its pending changes immediately. Otherwise the
   * new leader's etcd would have to send them again to its own recorder, which delays writes.
   */
  private Duration handOver() {
    long stored = recorder.reach().stored();
    if (stored > 0 && recorder.readsFollower() && !leads.getAsBoolean()) {
      recorder.flush(stored + 1);
    }
    return POLL_INTERVAL;
  }

  private Duration turn() {
    boolean leading = leads.getAsBoolean();
    boolean recovers = broken && leading;
    broken = true;
    if (recovers) {
      recorder.recover();
    }
    Duration pause = recorder.turn(leading);
    broken = false;
    return pause;
  }

  /** Returns the last revision that the recorder has stored; 0 if it does not record. */
  long recorded() {
    return recorder.reach().stored();
  }

  /** Restarts the recorder with a new etcd watch, and interrupts it if it hangs on the store. */
  public void restart() {
    recorder.restart();
    watchdog.interruptIfUnresponsive(RecordingCheck.STUCK.plus(interval));
  }

  /** Must be called only after the recorder's last run has finished. */
  @Override
  public void close() {
    loop.close();
    handover.close();
    recorder.end();
  }
}
