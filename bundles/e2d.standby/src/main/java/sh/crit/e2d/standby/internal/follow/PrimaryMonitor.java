package sh.crit.e2d.standby.internal.follow;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.standby.internal.failover.PrimaryQuestion;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyNode;

/**
 * What a node of a standby has heard of its primary. A primary lives if its heartbeat changes. The
 * time in a heartbeat is that of another machine, and proves nothing. Safe for several threads.
 */
public final class PrimaryMonitor {

  /** A primary beats every two seconds, and a node looks every second. */
  private static final Duration LATELY = Duration.ofSeconds(5);

  /** With more time between two readings, it is not known when the heartbeat has changed. */
  private static final Duration CLOSELY = Duration.ofSeconds(10);

  /** An operator reads a plan before confirming it, and shall not wait for the primary again. */
  private static final Duration QUESTION_STANDS = Duration.ofMinutes(5);

  private final StandbyNode node;
  private Optional<Heartbeat> last = Optional.empty();
  private long readNanos;
  private long changedNanos;
  private boolean blind;

  /** A time after which the primary has written a heartbeat. */
  private OptionalLong lastSeenNanos = OptionalLong.empty();

  /** What the primary's clock showed about then. */
  private long lastSeenMillis;

  private OptionalLong unansweredNanos = OptionalLong.empty();

  PrimaryMonitor(StandbyNode node) {
    this.node = node;
    this.changedNanos = node.nanos();
  }

  /** Takes a heartbeat that was just read. */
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

  /** Notes that the store has failed, so that the primary may have been unable to answer. */
  public synchronized void storeFailed() {
    blind = true;
    unansweredNanos = OptionalLong.empty();
  }

  /** Whether the last reading of the store has failed. */
  public synchronized boolean isBlind() {
    return blind;
  }

  public synchronized Heartbeat last() {
    return last.orElse(Heartbeat.NONE);
  }

  /** Whether the primary was heard just now. If not, only a {@link PrimaryQuestion} tells more. */
  public synchronized boolean lives() {
    return lastSeenNanos.isPresent() && isWithin(lastSeenNanos.getAsLong(), LATELY);
  }

  /** For at least so long the heartbeat has been the same. */
  public synchronized Duration silence() {
    return Duration.ofNanos(node.nanos() - changedNanos);
  }

  /** Notes that the primary was asked, and has let the time to answer pass. */
  public synchronized void unanswered() {
    unansweredNanos = OptionalLong.of(node.nanos());
  }

  public synchronized boolean isLost() {
    return unansweredNanos.isPresent() && isWithin(unansweredNanos.getAsLong(), QUESTION_STANDS);
  }

  /** What the primary's clock shows now. Until it was heard, this node's clock stands in for it. */
  synchronized long primaryMillis() {
    return lastSeenNanos.isPresent()
        ? lastSeenMillis + TimeUnit.NANOSECONDS.toMillis(node.nanos() - lastSeenNanos.getAsLong())
        : node.now().toEpochMilli();
  }

  private boolean isWithin(long sinceNanos, Duration time) {
    return node.nanos() - sinceNanos < time.toNanos();
  }
}
