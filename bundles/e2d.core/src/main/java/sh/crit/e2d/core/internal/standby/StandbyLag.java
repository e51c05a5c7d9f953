package sh.crit.e2d.core.internal.standby;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import sh.crit.e2d.api.service.StandbyView;
import sh.crit.e2d.core.internal.standby.Succession.Stage;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;

/** How far a standby is behind, and why, from what its node has last read. Any thread. */
final class StandbyLag {

  private static final Duration TOO_FAR = Duration.ofMinutes(1);

  /** A store or an etcd may fail for a moment. */
  private static final Duration PASSING = Duration.ofSeconds(5);

  /** By then a primary has noticed a new standby, and writes heartbeats. */
  private static final Duration NOTICED = Duration.ofSeconds(20);

  private static final int MOST_AHEAD = 256;

  private final StandbyNode node;
  private Optional<ClusterRole> role = Optional.empty();
  private EtcdStandby.Position position = EtcdStandby.Position.NONE;
  private Heartbeat heartbeat = Heartbeat.NONE;
  private Succession record = Succession.NONE;

  /** Heartbeats with revisions that are not applied yet, oldest first. */
  private final Queue<Heartbeat> ahead = new ArrayDeque<>();

  private long proven;
  private long clusterId;
  private String failure = "";
  private long failingNanos;
  private long begunNanos;

  StandbyLag(StandbyNode node) {
    this.node = node;
  }

  synchronized void observe(
      State state, ClusterRole now, Heartbeat last, Optional<Succession> read) {
    if (clusterId != state.clusterId()) {
      clusterId = state.clusterId();
      proven = 0;
      ahead.clear();
      begunNanos = node.nanos();
      record = Succession.NONE;
    }
    role = Optional.of(now);
    position = state.position();
    if (!last.equals(heartbeat) && last.millis() != 0 && ahead.size() < MOST_AHEAD) {
      ahead.add(last);
    }
    while (!ahead.isEmpty() && ahead.peek().revision() <= position.revision()) {
      proven = ahead.remove().millis();
    }
    heartbeat = last;
    record = read.orElse(record);
  }

  /**
   * A time up to which a standby has all that its primary has acknowledged.
   *
   * @param proven whether a heartbeat says so; otherwise it is when the last change was recorded,
   *     which is too late after a failure of the store
   */
  record Complete(Instant time, boolean proven) {}

  synchronized Complete complete(State state, Heartbeat last) {
    long known = state.clusterId() == clusterId ? proven : 0;
    known = Math.max(known, last.revision() <= state.position().revision() ? last.millis() : 0);
    return new Complete(
        Instant.ofEpochMilli(known != 0 ? known : state.position().millis()), known != 0);
  }

  /** Notes why the last turn failed; empty if it did not. */
  synchronized void failing(String why) {
    failingNanos = failure.isEmpty() ? node.nanos() : failingNanos;
    failure = why;
  }

  synchronized boolean isFailing() {
    return !failure.isEmpty()
        && node.nanos() - failingNanos >= heartbeat.patience(PASSING).toNanos();
  }

  /** The last heartbeat that this node has read. */
  synchronized Heartbeat heartbeat() {
    return heartbeat;
  }

  synchronized StandbyView view() {
    if (role.isEmpty()) {
      String problem = isFailing() ? "this standby applies no changes: " + failure : "";
      return new StandbyView(
          StandbyView.Role.STANDBY, node.follow(), 0, 0, 0, "standby, starting", problem);
    }
    long revisions = Math.max(0, heartbeat.revision() - position.revision());
    long millis = Math.max(0, node.now().toEpochMilli() - Math.max(proven, position.millis()));
    String source = role.get().source();
    String behind = String.format(Locale.ROOT, "%d revisions and %.1f s", revisions, millis / 1e3);
    return new StandbyView(
        StandbyView.Role.STANDBY,
        source,
        position.revision(),
        revisions,
        millis / 1e3,
        "standby of %s at its revision %d, %s behind"
            .formatted(source, position.revision(), behind),
        problem(role.get(), Duration.ofMillis(millis)));
  }

  private String problem(ClusterRole of, Duration behind) {
    if (of.divergence() != null) {
      return "this standby applies no changes: "
          + of.divergence().what()
          + "; e2d follow starts it over";
    }
    if (record.stops(0) && record.stage() != Stage.REQUESTED && !record.isBy(clusterId)) {
      return "%s has taken over from this standby's primary; e2d follow follows it"
          .formatted(record.other());
    }
    boolean far = behind.compareTo(heartbeat.patience(TOO_FAR)) > 0;
    if (isFailing() || (far && !failure.isEmpty())) {
      return "this standby may miss changes: " + failure;
    }
    if (heartbeat.millis() != 0 && heartbeat.deltaMillis() == 0) {
      return "the primary stores no changes between its backups: set snapshot.deltaInterval there";
    }
    if (far && node.nanos() - begunNanos > NOTICED.toNanos()) {
      return heartbeat.isFresh(node.now())
          ? "this standby is more than a minute behind, although its primary lives"
          : "the primary has not been heard for more than a minute: it is down or cut from "
              + of.source()
              + "; e2d takeover shows what would be lost";
    }
    boolean configured = node.follow().isEmpty() || node.follow().equals(of.source());
    return configured || of.supersedes() != 0
        ? ""
        : "follow names another store than this standby follows; e2d follow changes over to it";
  }
}
