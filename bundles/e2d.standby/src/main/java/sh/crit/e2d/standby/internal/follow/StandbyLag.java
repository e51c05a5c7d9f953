package sh.crit.e2d.standby.internal.follow;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * Tracks how far a standby is behind its primary, and why, based on what this node has last read.
 * Thread-safe.
 *
 * <p>The clocks of the two clusters need not agree once this node has seen the primary's heartbeat
 * change. Until then, a wrong clock gives a wrong lag.
 */
public final class StandbyLag {

  private static final Duration TOO_FAR = Duration.ofMinutes(1);

  /** How long a failure is tolerated, because the backup store or etcd may fail briefly. */
  private static final Duration PASSING = Duration.ofSeconds(5);

  /** How long a standby may be behind without applying anything. */
  private static final Duration STUCK = Duration.ofSeconds(20);

  /**
   * A standby has nearly caught up if its lag is at most this time plus the primary's interval
   * between incremental backups.
   */
  private static final Duration NEAR = Duration.ofSeconds(8);

  /** The time within which a primary notices a new standby, and starts to write heartbeats. */
  private static final Duration NOTICED = Duration.ofSeconds(20);

  private static final int MAX_AHEAD = 256;

  private final StandbyNode node;
  private Optional<ClusterRole> role = Optional.empty();
  private EtcdStandby.Position position = EtcdStandby.Position.NONE;
  private PrimaryMonitor primaryMonitor;
  private Succession record = Succession.NONE;

  /** Heartbeats with revisions that are not applied yet, oldest first. */
  private final Queue<Heartbeat> ahead = new ArrayDeque<>();

  private long proven;
  private long ownRevision;
  private long clusterId;
  private Optional<String> blocked = Optional.empty();
  private String failure = "";
  private boolean preparing;
  private String startOverObstacle = "";
  private long failingNanos;
  private long begunNanos;
  private long movedNanos;
  private long levelNanos;

  StandbyLag(StandbyNode node) {
    this.node = node;
    this.primaryMonitor = new PrimaryMonitor(node);
  }

  public synchronized void observe(State state, ClusterRole now, Optional<Succession> read) {
    if (clusterId != state.clusterId()) {
      clusterId = state.clusterId();
      startOverObstacle = "";
      proven = 0;
      ownRevision = 0;
      ahead.clear();
      begunNanos = node.nanos();
      record = Succession.NONE;
      position = EtcdStandby.Position.NONE;
      primaryMonitor = new PrimaryMonitor(node);
    }
    role = Optional.of(now);
    if (state.position().revision() > position.revision()) {
      position = state.position();
      movedNanos = node.nanos();
      levelNanos = movedNanos;
    }
    // Any new local revision counts as progress, because a large revision of the primary is applied
    // in several steps, and only the last step advances the position.
    levelNanos = state.revision() > ownRevision ? node.nanos() : levelNanos;
    ownRevision = Math.max(ownRevision, state.revision());
    record = read.orElse(record);
    prove();
  }

  /**
   * Records that the cluster was just restored, so that the replication position from before the
   * restore is not reported.
   */
  public synchronized void starting() {
    role = Optional.empty();
  }

  /** Records a heartbeat that was just read. */
  public synchronized void recordHeartbeat(Heartbeat last) {
    levelNanos = isBehind() ? levelNanos : node.nanos();
    if (!last.equals(primaryMonitor.last()) && last.exists() && ahead.size() < MAX_AHEAD) {
      ahead.add(last);
    }
    primaryMonitor.see(last);
    prove();
  }

  private void prove() {
    while (!ahead.isEmpty() && ahead.peek().revision() <= position.revision()) {
      proven = ahead.remove().millis();
    }
  }

  public synchronized PrimaryMonitor primaryMonitor() {
    return primaryMonitor;
  }

  private boolean isBehind() {
    return primaryMonitor.last().revision() > position.revision();
  }

  /** Whether the primary is alive, and this standby has nearly caught up with it. */
  public synchronized boolean isNear() {
    Heartbeat last = primaryMonitor.last();
    boolean few = Math.abs(last.millis() - proven) <= NEAR.toMillis() + last.deltaMillis();
    return primaryMonitor.silence().compareTo(NEAR) < 0
        && (!isBehind() || (few && blocked.isEmpty()));
  }

  /** Whether this standby is behind, and has applied nothing for too long. */
  public synchronized boolean isStuck() {
    Duration timeout = primaryMonitor.last().timeout(blocked.isPresent() ? PASSING : STUCK);
    return isBehind() && node.nanos() - levelNanos >= timeout.toNanos();
  }

  /**
   * The time, by the primary's clock, up to which a standby has every write that its primary
   * acknowledged.
   *
   * @param proven whether a heartbeat confirms the time. If not, it is the time at which the last
   *     change was recorded, which is later than the true time if the backup store had failed
   */
  public record Complete(Instant time, boolean proven) {}

  public synchronized Complete complete(State state, Heartbeat last) {
    long known = state.clusterId() == clusterId ? proven : 0;
    known = Math.max(known, last.revision() <= state.position().revision() ? last.millis() : 0);
    return new Complete(
        Instant.ofEpochMilli(known != 0 ? known : state.position().millis()), known != 0);
  }

  /** Returns how long ago the given time was, by the primary's clock. */
  public synchronized Duration age(Complete complete) {
    return Duration.ofMillis(primaryMonitor.primaryMillis() - complete.time().toEpochMilli());
  }

  /** Records why the last iteration failed; empty if it did not. */
  public synchronized void failing(String why) {
    failingNanos = failure.isEmpty() ? node.nanos() : failingNanos;
    failure = why;
  }

  /**
   * Records whether the node is preparing a {@link CatchUp}, during which it reads no heartbeats.
   */
  synchronized void preparing(boolean now) {
    preparing = now;
  }

  /**
   * Records why this node cannot reinitialize the standby to get the primary's new etcd users;
   * empty if it can.
   */
  synchronized void startOverObstacle(String why) {
    startOverObstacle = why;
  }

  private boolean isFailing() {
    return !failure.isEmpty()
        && node.nanos() - failingNanos >= primaryMonitor.last().timeout(PASSING).toNanos();
  }

  /** Records why this node cannot apply the next changes; empty if it can, or does not try. */
  public synchronized void blocked(Optional<String> why) {
    blocked = why;
    failing(why.orElse(""));
  }

  public synchronized Optional<String> blocked() {
    return blocked;
  }

  private long revisions() {
    return Math.max(0, primaryMonitor.last().revision() - position.revision());
  }

  /** Returns how long neither a heartbeat nor a change has come from the primary. */
  private Duration silence() {
    return Duration.ofNanos(
        Math.min(primaryMonitor.silence().toNanos(), node.nanos() - movedNanos));
  }

  private long millis() {
    long age = primaryMonitor.primaryMillis() - Math.max(proven, position.millis());
    return Math.max(age, silence().toMillis());
  }

  /** Returns the standby's lag in human-readable form. */
  public synchronized String behind() {

    String count =
        primaryMonitor.last().exists()
            ? HumanText.count(revisions(), "revision")
            : "an unknown number of revisions";
    return String.format(Locale.ROOT, "%s and %.1f s", count, millis() / 1e3);
  }

  public synchronized StandbyView view(boolean refusesClients) {
    if (role.isEmpty()) {
      String problem = isFailing() ? "this standby is not applying changes: " + failure : "";
      return new StandbyView(
          StandbyView.Role.STANDBY,
          node.follow(),
          0,
          0,
          0,
          "standby, starting",
          problem,
          refusesClients);
    }
    long millis = millis();
    String source = role.get().source();
    return new StandbyView(
        StandbyView.Role.STANDBY,
        source,
        position.revision(),
        revisions(),
        millis / 1e3,
        "standby of %s at its revision %d, %s behind"
            .formatted(source, position.revision(), behind()),
        problem(role.get(), Duration.ofMillis(millis)),
        refusesClients);
  }

  private String problem(ClusterRole of, Duration behind) {
    String replication = replicationProblem(of, behind);
    if (!of.refusesClients()) {
      return replication;
    }
    String users =
        "this standby refuses clients, because users or roles have changed on the primary; "
            + (startOverObstacle.isEmpty()
                ? "it reinitializes from the primary's next full backup, which e2d snapshot there takes at once"
                : "it cannot reinitialize now: " + startOverObstacle);
    return replication.isEmpty() ? users : users + "; also, " + replication;
  }

  private String replicationProblem(ClusterRole of, Duration behind) {
    if (of.divergence() != null) {
      return WaitingState.STANDBY.of(of.divergence().what()).line();
    }
    if (record.stops(0) && record.stage() != Stage.REQUESTED && !record.isBy(clusterId)) {
      return "%s has taken over from this standby's primary; run e2d follow to follow the new primary"
          .formatted(record.other());
    }
    if (preparing) {
      return "this standby is far behind, and is preparing to catch up by a restore";
    }
    Heartbeat heartbeat = primaryMonitor.last();
    boolean far = behind.compareTo(heartbeat.timeout(TOO_FAR)) > 0;
    if (isFailing() || (far && !failure.isEmpty())) {
      return "this standby may miss changes: " + failure;
    }
    if (heartbeat.exists() && heartbeat.deltaMillis() == 0) {
      return "the primary stores no changes between its backups: set snapshot.deltaInterval there";
    }
    if (silence().compareTo(heartbeat.timeout(TOO_FAR)) > 0) {
      return "the primary has sent no heartbeat for more than a minute: it is down or cannot reach "
          + of.source()
          + "; e2d takeover shows what would be lost";
    }
    if (far && node.nanos() - begunNanos > NOTICED.toNanos()) {
      return primaryMonitor.silence().compareTo(NOTICED) < 0
          ? "this standby is more than a minute behind, although its primary is running"
          : "this standby is more than a minute behind, and its primary sends no heartbeat";
    }
    return lesserProblem(of);
  }

  private String lesserProblem(ClusterRole of) {

    boolean configured = node.follow().isEmpty() || node.follow().equals(of.source());
    return configured || of.supersedes() != 0
        ? ""
        : "follow is set to a different store than this standby follows; run e2d follow to switch to it";
  }
}
