package sh.crit.e2d.standby.internal.primary;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * After a failover, notifies the previous primary through that primary's backup store. Also detects
 * from that store whether another cluster is the valid successor instead of this one. Not
 * thread-safe, except that any thread may call {@code problem()}.
 */
final class PreviousPrimary {

  private static final Logger LOG = LoggerFactory.getLogger(PreviousPrimary.class);
  private static final Duration OFTEN = Duration.ofSeconds(2);
  private static final Duration SELDOM = Duration.ofMinutes(1);

  /**
   * The timeout for the previous primary's store. That store may have been lost with its cluster,
   * and must not delay the work with this cluster's own store.
   */
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /**
   * How long after a failover this cluster yields to a competing successor, even if the previous
   * primary has confirmed the failover. Two successors are possible if a store ignores write
   * conditions. After this time, the store may belong to an unrelated cluster.
   */
  private static final Duration RECENT = Duration.ofMinutes(10);

  private final StandbyParts parts;
  private long lookedNanos;

  /**
   * The serial with which this node rewrote the previous primary's succession record. The next
   * field is the ID of the failover for which it did so.
   */
  private long rewritten;

  private long rewrittenFor;
  private volatile String problem = "";

  PreviousPrimary(StandbyParts parts) {
    this.parts = parts;
    this.lookedNanos = parts.node().longAgo();
  }

  String problem() {
    return problem;
  }

  static String summary(ClusterRole role) {
    return "primary since %s, replacing the cluster of %s, which %s"
        .formatted(
            Instant.ofEpochMilli(role.takeover().millis()).truncatedTo(ChronoUnit.SECONDS),
            role.source(),
            role.takeover().confirmed() ? "has stopped" : "has not confirmed that it has stopped");
  }

  /** Checks and updates the previous primary's store, if that is due. */
  void notifyOfFailover(State state, ClusterRole role, boolean woken) {
    long age = parts.node().now().toEpochMilli() - role.takeover().millis();
    boolean recent = Math.abs(age) < RECENT.toMillis();
    Duration pause = recent || !problem.isEmpty() ? OFTEN : SELDOM;
    if (role.source().isEmpty()
        || parts.memory().get().seen().stops(role.supersedes())
        || !(woken || parts.node().isOver(lookedNanos, pause))) {
      return;
    }
    try {
      Duration limit = problem.isEmpty() ? LIMIT : parts.store().limit();
      notifyOfFailover(state, role, parts.store().within(limit), recent);
      problem = "";
    } catch (E2dException e) {
      LOG.debug("the store of the former primary cannot be used", e);
      problem =
          role.takeover().confirmed()
              ? ""
              : "the old primary may not know about the failover, so keep it stopped: "
                  + e.getMessage();
    }
    lookedNanos = parts.node().nanos();
  }

  private void notifyOfFailover(State state, ClusterRole role, StandbyStore store, boolean recent)
      throws E2dException {
    ClusterRole.Failover failover = role.takeover();
    StandbyStore.Read read = store.read(role.source());
    Succession record = read.record();
    boolean mine = record.isBy(state.clusterId());
    boolean open = record.stage() == Stage.PRIMARY || record.stage() == Stage.REQUESTED;
    if (record.withdrawn().contains(failover.id()) && !mine) {
      yieldTo(role, role.source(), record.owner());
    } else if (!open && !mine && !record.cluster().isEmpty()) {
      if (record.serial() >= role.sourceSerial() && (recent || !failover.confirmed())) {
        yieldTo(role, record.successor(), record.cluster());
      }
    } else if (failover.confirmed()) {
      LOG.trace("the old primary has stopped");
    } else if (open
        || (record.stage() == Stage.SUCCEEDED && record.revision() < failover.revision())) {
      Succession next =
          record.at(Stage.SUCCEEDED, failover.id(), parts.node().ownStore(), role.cluster());
      store.replace(read, next.upTo(failover.revision(), failover.leaseSeconds() == 0));
    } else if (hasStopped(read, failover, store)) {
      parts.set(state, role.with(failover.asConfirmed()));
    }
  }

  /**
   * Whether the previous primary has stopped accepting writes. A store may return stale data, so
   * data from before this failover is ignored.
   */
  private boolean hasStopped(
      StandbyStore.Read read, ClusterRole.Failover failover, StandbyStore store)
      throws E2dException {
    Succession record = read.record();
    boolean following = record.stage() == Stage.FOLLOWING;
    if (record.id() != failover.id()) {
      if (rewrittenFor != failover.id()) {
        rewritten = store.replace(read, record).serial();
        rewrittenFor = failover.id();
      }
      if (following ? record.serial() <= rewritten : record.serial() < rewritten) {
        return false;
      }
    }
    return following || store.heartbeat(read.url()).fence() == record.id();
  }

  /**
   * Yields to another successor by fencing this cluster (blocking its writes). Writes the cluster's
   * own succession record, or fences etcd directly if the cluster's store does not answer.
   */
  private void yieldTo(ClusterRole role, String store, String cluster) throws E2dException {
    long id = role.takeover().id();
    try {
      StandbyStore.Read own = parts.store().within(LIMIT).read(parts.node().ownStore());
      Succession record = own.record();
      if (!record.stops(role.supersedes())) {
        record =
            parts
                .store()
                .replace(own, record.at(Stage.SUCCEEDED, id, store, cluster).upTo(0, false));
        LOG.error("this cluster no longer accepts writes: the cluster of {} is the primary", store);
      }
      parts.memory().see(record);
      parts.node().wake();
    } catch (E2dException e) {
      parts.etcd().fence(parts.node().clientUrl(), id);
      throw e;
    }
  }
}
