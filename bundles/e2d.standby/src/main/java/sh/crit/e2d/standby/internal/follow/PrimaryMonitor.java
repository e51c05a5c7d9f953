package sh.crit.e2d.standby.internal.follow;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.standby.internal.failover.PrimaryQuestion;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyNode;

/**
 * Tracks the primary's heartbeats on a node of a standby. A primary is alive if its heartbeat
 * changes. The timestamp in a heartbeat does not prove that, because it comes from another
 * machine's clock. Thread-safe.
 */
public final class PrimaryMonitor {

  /**
   * How recent a heartbeat must be to show that the primary is alive. A primary writes one every
   * two seconds, and a node polls every second.
   */
  private static final Duration LATELY = Duration.ofSeconds(5);

  /** If two reads are further apart than this, it is not known when the heartbeat changed. */
  private static final Duration CLOSELY = Duration.ofSeconds(10);

  /**
   * How long the primary is considered lost after it has failed to answer. An operator who reads a
   * failover plan and then confirms it should not have to wait for the primary again.
   */
  private static final Duration QUESTION_STANDS = Duration.ofMinutes(5);

  private final StandbyNode node;
  private Optional<Heartbeat> last = Optional.empty();
  private long readNanos;
  private long changedNanos;
  private boolean blind;

  /**
   * The time of the last read before the heartbeat changed. The primary was alive after this time.
   */
  private OptionalLong lastSeenNanos = OptionalLong.empty();

  /** The time on the primary's clock at about {@code lastSeenNanos}. */
  private long lastSeenMillis;

  private OptionalLong unansweredNanos = OptionalLong.empty();

  PrimaryMonitor(StandbyNode node) {
    this.node = node;
    this.changedNanos = node.nanos();
  }

  /** Records a heartbeat that was just read. */
  synchronized void see(Heartbeat read) {
    if (last.filter(read::equals).isEmpty()) {
      if (last.isPresent() && read.exists() && isWithin(readNanos, CLOSELY)) {
        lastSeenNanos = OptionalLong.of(readNanos);
        lastSeenMillis = read.millis();
      }
      last = Optional.of(read);
      changedNanos = node.nanos();
      unansweredNanos = OptionalLong.empty();
    }
    readNanos = node.nanos();
    blind = false;
  }

  /** Records that the backup store has failed, so the primary may have been unable to answer. */
  public synchronized void storeFailed() {
    blind = true;
    unansweredNanos = OptionalLong.empty();
  }

  /** Whether the last read of the store failed. */
  public synchronized boolean hasStoreFailed() {
    return blind;
  }

  public synchronized Heartbeat last() {
    return last.orElse(Heartbeat.NONE);
  }

  /**
   * Whether the primary has just sent a heartbeat. If not, only a {@link PrimaryQuestion} can show
   * whether it is alive.
   */
  public synchronized boolean lives() {
    return lastSeenNanos.isPresent() && isWithin(lastSeenNanos.getAsLong(), LATELY);
  }

  /** Returns how long the heartbeat has been unchanged, as a lower bound. */
  public synchronized Duration silence() {
    return Duration.ofNanos(node.nanos() - changedNanos);
  }

  /** Records that the primary was asked, and did not answer in time. */
  public synchronized void unanswered() {
    unansweredNanos = OptionalLong.of(node.nanos());
  }

  public synchronized boolean isLost() {
    return unansweredNanos.isPresent() && isWithin(unansweredNanos.getAsLong(), QUESTION_STANDS);
  }

  /**
   * Estimates the current time on the primary's clock. Until the heartbeat has been seen to change,
   * returns the time on this node's clock.
   */
  synchronized long primaryMillis() {
    return lastSeenNanos.isPresent()
        ? lastSeenMillis + TimeUnit.NANOSECONDS.toMillis(node.nanos() - lastSeenNanos.getAsLong())
        : node.now().toEpochMilli();
  }

  private boolean isWithin(long sinceNanos, Duration time) {
    return node.nanos() - sinceNanos < time.toNanos();
  }
}
