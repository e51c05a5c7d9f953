package sh.crit.e2d.standby.internal.primary;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * Watches the cluster's own backup store on a node of a cluster that is not a standby. Each node
 * fences the cluster (blocks its writes) when the store's succession record shows a failover. The
 * leader's node writes heartbeats for standbys. Every node answers when a standby asks whether the
 * primary is alive, because etcd can accept writes while e2d on the leader's node is down.
 *
 * <p>Iterations must not run concurrently. Any thread may request the status view.
 */
public final class PrimaryDuties {

  private static final Logger LOG = LoggerFactory.getLogger(PrimaryDuties.class);
  private static final Duration POLL = Duration.ofMillis(400);
  private static final Duration BEAT = Duration.ofSeconds(2);

  /**
   * The poll intervals while there is no standby, for the leader's node and for the other nodes.
   * The leader's node notifies the others when the first standby appears.
   */
  private static final Duration LEADER_AT_REST = Duration.ofSeconds(10);

  private static final Duration AT_REST = Duration.ofMinutes(1);

  /**
   * How long fencing is delayed after a restore, so that e2d can write its restore marker key to
   * etcd. If the cluster must not accept writes, all its initial members are read-only meanwhile.
   */
  private static final Duration MARKING = Duration.ofSeconds(10);

  private final StandbyParts parts;
  private final StandbyNode node;
  private final PreviousPrimary previous;
  private long beatNanos;
  private long lookedNanos;
  private final AtomicBoolean restored = new AtomicBoolean();
  private long restoredNanos;
  private long reported;
  private long answered;
  private volatile Optional<ClusterRole> role = Optional.empty();
  private volatile boolean fenced;
  private volatile String failure = "";

  public PrimaryDuties(StandbyParts parts) {
    this.parts = parts;
    this.node = parts.node();
    this.previous = new PreviousPrimary(parts);
    this.beatNanos = parts.node().longAgo();
    this.lookedNanos = beatNanos;
    this.restoredNanos = beatNanos;
  }

  /** Records that the node starts from a backup in the cluster's own store. */
  public void restoring() {
    restored.set(true);
  }

  /**
   * Runs one iteration, and returns the delay before the next.
   *
   * @param woken whether another node has changed something
   */
  public Duration turn(boolean woken) throws E2dException {
    if (!isInvolved() && !woken && !node.leads() && !node.isOver(lookedNanos, AT_REST)) {
      return LEADER_AT_REST;
    }
    Optional<StandbyStore.Read> read = readRecord();
    if (!isInvolved() || !node.runs()) {
      return isInvolved() ? POLL : LEADER_AT_REST;
    }
    State state = parts.state();
    role = ClusterRole.of(state);
    if (role.filter(r -> !r.isPrimary()).isPresent()) {
      return POLL;
    }
    fenced = !state.fences().isEmpty();
    if (restored.getAndSet(false)) {
      restoredNanos = node.nanos();
    }
    if (node.isReadOnly() && !node.isOver(restoredNanos, MARKING)) {
      return POLL;
    }
    if (read.isPresent() && fence(state, read.get().record())) {
      return Duration.ZERO;
    }
    if (role.isPresent() && state.leads()) {
      previous.notifyOfFailover(state, role.get(), woken);
    }
    if (read.isPresent() && state.leads()) {
      write(state, read.get());
    } else if (read.isPresent() && !fenced && isAsked(read.get().record())) {
      beat(state, read.get().record());
    }
    boolean watched = parts.memory().get().seen().hasStandby(node.now());
    return !watched && !fenced ? LEADER_AT_REST : state.leads() ? POLL : BEAT;
  }

  private boolean isAsked(Succession record) {
    return record.stage() == Stage.PRIMARY
        && record.followed() != 0
        && record.followed() != answered;
  }

  private boolean isInvolved() {
    StandbyMemory.Content known = parts.memory().get();
    return known.tookOver() || fenced || known.seen().exists();
  }

  /** Reads the cluster's own succession record; empty if the store fails or the record is stale. */
  private Optional<StandbyStore.Read> readRecord() {
    Succession before = parts.memory().get().seen();
    try {
      StandbyStore.Read read = readOrRenew(before);
      lookedNanos = node.nanos();
      failure = "";
      boolean counts = parts.memory().see(read.record());
      parts.restores().observe(parts.memory().get().seen());
      if (counts && !read.record().equals(before)) {
        node.wake();
      }
      return counts || !read.record().exists() ? Optional.of(read) : Optional.empty();
    } catch (E2dException e) {
      LOG.debug("the record in the cluster's store cannot be read", e);
      failure = node.isOver(lookedNanos, LEADER_AT_REST) ? e.getMessage() : "";
      return Optional.empty();
    }
  }

  /**
   * Reads the succession record, and rewrites it if the store has lost it after this cluster took
   * the primary role back. If that takeover was interrupted, only this record makes the other
   * cluster stop accepting writes.
   */
  private StandbyStore.Read readOrRenew(Succession before) throws E2dException {
    StandbyStore.Read read = parts.store().read(node.ownStore());
    boolean tookBack =
        before.stage() == Stage.PRIMARY
            && !before.owner().isEmpty()
            && !before.withdrawn().isEmpty();
    if (read.record().exists() || !tookBack || !node.runs()) {
      return read;
    }
    parts.store().replace(read, before);
    return parts.store().read(node.ownStore());
  }

  private long supersedes() {
    return role.map(ClusterRole::supersedes).orElse(0L);
  }

  /**
   * Adds the fence that the succession record requires, or else lifts one fence that has ceased to
   * apply. Returns whether it changed a fence.
   */
  private boolean fence(State state, Succession record) throws E2dException {
    if (record.stops(supersedes()) && !state.fences().contains(record.id())) {
      parts.etcd().fence(node.clientUrl(), record.id());
      Auditing.done("fence the cluster", "a standby takes over");
      LOG.warn("this cluster no longer accepts writes, because of {}", record.other());
      node.wake();
      return true;
    }
    for (long fence : state.fences()) {
      if (record.withdrawn().contains(fence) || fence == supersedes()) {
        parts.etcd().lift(node.clientUrl(), fence);
        Auditing.done("lift the fence", "the failover no longer applies");
        LOG.info("this cluster is no longer fenced, because the failover no longer applies");
        node.wake();
        return true;
      }
    }
    return false;
  }

  private void write(State state, StandbyStore.Read read) throws E2dException {
    Succession record = read.record();
    Succession seen = parts.memory().get().seen();
    String cluster = HexId.format(state.clusterId());
    if (!record.exists() && state.fences().contains(seen.id())) {
      // Rewrite the record that the store has lost. It keeps a restored cluster, or another
      // standby, from accepting writes.
      parts.store().replace(read, seen);
      return;
    }
    boolean outdated =
        record.stage() == Stage.PRIMARY
            ? role.isPresent() && !record.owner().equals(cluster)
            : !record.stops(supersedes());
    if (outdated && !fenced) {
      Succession next = record.asPrimary(role.isPresent() ? cluster : "", Set.of(supersedes()));
      // Assume that there is a standby, because the previous primary may follow this cluster, or
      // receive a command to take over again.
      next = role.isPresent() ? next.followedAt(node.now()) : next;
      parts.memory().see(parts.store().replace(read, next));
      node.wake();
    } else if (record.isOld(node.now())) {
      parts.memory().see(parts.store().replace(read, record));
    } else if (record.hasStandby(node.now()) || fenced || isAsked(record)) {
      beat(state, record);
    }
  }

  /**
   * Writes a heartbeat if one is due. The heartbeat confirms the record's failover only if that
   * failover's fence is the only one, because another fence means that the cluster already has
   * another successor.
   */
  private void beat(State state, Succession record) throws E2dException {
    long fence = state.fences().equals(Set.of(record.id())) ? record.id() : 0;
    if (fence != reported || isAsked(record) || node.isOver(beatNanos, BEAT)) {
      long millis = node.now().toEpochMilli();
      State now = parts.state();
      // Flush the changes, because a standby that asks may be about to take over, and should not
      // wait for the next incremental backup.
      if (fence != 0 || isAsked(record)) {
        parts.store().replication().flush(now.revision());
      }
      Heartbeat heartbeat =
          new Heartbeat(
              HexId.format(now.clusterId()),
              now.revision(),
              millis,
              parts.store().replication().deltaInterval().toMillis(),
              fence);
      parts.store().beat(node.ownStore(), heartbeat);
      beatNanos = node.nanos();
      reported = fence;
      answered = record.followed();
    }
  }

  public Optional<StandbyView> view() {
    StandbyMemory.Content known = parts.memory().get();
    if (known.isStopped() || fenced) {
      return Optional.of(fencedView(known));
    }
    Optional<ClusterRole> own = role.filter(r -> r.isPrimary() && !r.source().isEmpty());
    if (own.isEmpty() && !known.seen().hasStandby(node.now())) {
      boolean ignored =
          !node.follow().isEmpty()
              && node.runs()
              && !known.tookOver()
              && known.seen().owner().isEmpty();
      return ignored
          ? Optional.of(
              primary(
                  "",
                  0,
                  "primary",
                  "follow is set, but this cluster has its own data and accepts writes; e2d follow makes it a standby"))
          : Optional.empty();
    }
    String problem =
        failure.isEmpty() ? problem() : "this cluster would not detect a failover: " + failure;
    String follower = known.seen().follower();
    String standby = follower.isEmpty() ? "a standby" : "a standby that backs up to " + follower;
    if (own.isEmpty()) {
      return Optional.of(primary(follower, 0, "primary, with " + standby, problem));
    }
    String summary =
        PreviousPrimary.summary(own.get()) + (follower.isEmpty() ? "" : "; it has " + standby);
    return Optional.of(
        primary(own.get().source(), own.get().takeover().revision(), summary, problem));
  }

  private String problem() {
    boolean recorded =
        parts.store().service().get().filter(s -> s.deltaInterval().isZero()).isEmpty();
    return recorded || role.isPresent()
        ? previous.problem()
        : "a standby gets no changes from this cluster: set snapshot.deltaInterval";
  }

  private static StandbyView primary(String store, long revision, String summary, String problem) {
    return new StandbyView(
        StandbyView.Role.PRIMARY, store, revision, 0, 0, summary, problem, false);
  }

  private static StandbyView fencedView(StandbyMemory.Content known) {
    Succession record = known.seen();
    String why =
        !known.isStopped()
            ? "another cluster has taken over"
            : switch (record.stage()) {
              case REQUESTED -> record.other() + " is taking over";
              case SUCCEEDED -> record.other() + " has taken over";
              default -> "it received a command to follow " + record.successor();
            };
    return new StandbyView(
        StandbyView.Role.FENCED,
        record.successor(),
        record.revision(),
        0,
        0,
        "fenced: " + why,
        "this cluster rejects writes, because "
            + why
            + "; e2d follow makes it a standby, and e2d takeover makes it the primary again",
        false);
  }
}
