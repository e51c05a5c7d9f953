package sh.crit.e2d.standby.internal.follow;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;

/**
 * Lets a standby that is far behind restore its primary's newest backup, if that is clearly quicker
 * than applying the changes. A restore interrupts the standby's clients, so in case of doubt the
 * changes are applied. Not thread-safe, except for {@link #startCooldown}.
 *
 * <p>No restore begins after an unplanned failover was confirmed, while a member is missing or
 * paused, or while a node lacks disk space. If a switchover is still waiting for the standby when
 * the restore stops the members, the switchover is cancelled and changes nothing.
 *
 * <p>A standby restores itself at most once an hour, and only while it receives its primary's
 * heartbeats, because it must stay ready to take over. If the primary is lost but its backup store
 * is intact, {@code e2d follow} does the same restore. If the store is lost during a restore, the
 * standby waits for the store, and the standby's previous data is still in {@code
 * DATADIR/e2d/aside}.
 */
public final class CatchUp {
  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  /**
   * The period over which the apply rate is measured. The faster of the last two periods is used,
   * so that one slow step does not trigger a restore.
   */
  private static final Duration PERIOD = Duration.ofSeconds(10);

  /**
   * The minimum time between restores. A standby that is always slower than its primary must still
   * serve most of the time.
   */
  private static final Duration REST = Duration.ofHours(1);

  /**
   * The minimum time savings for preparing a restore and, in the next constant, for carrying it
   * out.
   */
  private static final Duration WORTH_PREPARING = Duration.ofMinutes(2);

  private static final Duration WORTH_STOPPING = Duration.ofMinutes(1);

  /**
   * A conservative estimate of the restore speed. Preparing the restore then shows the real speed.
   */
  private static final double BYTES_PER_SECOND = 25e6;

  private static final double REVISIONS_PER_SECOND = 25e3;

  /**
   * The required free disk space, as a multiple of the database size. The old data stays on the
   * disk, and there must still be space for a later restore that is unavoidable.
   */
  private static final int FREE_COPIES = 6;

  private static final Duration NEXT_HEARTBEAT = Duration.ofSeconds(6);
  private static final long LOOK_MILLIS = 250;

  private final StandbyParts parts;
  private final StandbyNode node;
  private final StandbyLag lag;
  private volatile long restNanos;

  /** The revision at which the current period began; 0 if none has begun. */
  private long periodRevision;

  private long periodNanos;
  private Heartbeat periodHeartbeat = Heartbeat.NONE;

  /** The seconds per revision in the previous period; 0 if there was none. */
  private double lastPace;

  private String lastRefusal = "";

  CatchUp(StandbyParts parts, StandbyLag lag) {
    this.parts = parts;
    this.node = parts.node();
    this.lag = lag;
    this.restNanos = parts.node().longAgo();
  }

  /** Starts the cooldown, during which no restore is attempted. */
  public void startCooldown() {
    restNanos = node.nanos();
  }

  /** Forgets the measured rate, because this node has not been applying changes continuously. */
  void interrupted() {
    periodRevision = 0;
    lastPace = 0;
  }

  /**
   * Records that this node, the leader's, has applied changes up to a revision. Restores the newest
   * backup if that saves enough time.
   */
  void applied(State state, ClusterRole role, long revision) throws E2dException {
    double pace = measure(revision);
    if (pace == 0 || !node.isOver(restNanos, REST) || revision < role.drainsTo()) {
      return;
    }
    MemberStatus own = node.status();
    long behind = lag.primaryMonitor().last().revision() - revision;
    double guess = own.dbSize() / BYTES_PER_SECOND + behind / REVISIONS_PER_SECOND;
    if (!saves(WORTH_PREPARING, behind * pace, guess)) {
      return;
    }
    lag.preparing(true);
    try {
      requireSpace(own);
      restore(state, role, pace);
      lastRefusal = "";
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      if (!lastRefusal.equals(e.getMessage())) {
        lastRefusal = e.getMessage();
        LOG.warn("this standby catches up without a restore: {}", lastRefusal);
      }
    } finally {
      lag.preparing(false);
      interrupted();
    }
  }

  /**
   * Returns the seconds needed to apply one revision, if a period has just ended in which the
   * primary sent a heartbeat; otherwise 0.
   */
  private double measure(long revision) {
    double before = lastPace;
    if (periodRevision != 0) {
      if (revision <= periodRevision || !node.isOver(periodNanos, PERIOD)) {
        return 0;
      }
      boolean reachable = !periodHeartbeat.equals(lag.primaryMonitor().last());
      lastPace = reachable ? secondsSince(periodNanos) / (revision - periodRevision) : 0;
    }
    periodRevision = revision;
    periodHeartbeat = lag.primaryMonitor().last();
    periodNanos = node.nanos();
    return Math.min(before, lastPace);
  }

  private double secondsSince(long nanos) {
    return (node.nanos() - nanos) / 1e9;
  }

  /**
   * Whether a restore saves enough time. The restore's duration is doubled, as a margin for the
   * other nodes, which repeat this node's work.
   */
  private static boolean saves(Duration least, double applySeconds, double restoreSeconds) {
    return applySeconds - 2 * restoreSeconds > least.toSeconds();
  }

  private void requireSpace(MemberStatus own) throws E2dException {
    if (node.freeBytes() < own.dbQuota() + FREE_COPIES * own.dbSize()) {
      throw StandbyParts.refused(
          "the disk has too little free space to move the current data aside; old copies are in "
              + node.home().resolve("aside"));
    }
  }

  private void restore(State state, ClusterRole role, double pace) throws E2dException {
    long begun = node.nanos();
    Backups.Offer offer = FollowedBackups.newest(parts, role.source());
    if (!FollowedBackups.continues(parts, role, offer)) {
      throw StandbyParts.refused("the newest backup is not from the cluster that it follows");
    }
    if (FollowedBackups.hasJumped(parts, role, state.position().revision(), offer)) {
      throw StandbyParts.refused(StandbyDuties.JUMPED);
    }
    requireQuicker(offer, pace, begun);
    PreparedOperation restore =
        node.restore(
            offer.id(),
            () -> {
              requireQuicker(offer, pace, begun);
              requirePrimary(role);
              return parts.restores().reserve(state);
            });
    long behind = offer.revision() - state.position().revision();
    LOG.warn(
        "this standby would need {} s to apply {} revisions, so it catches up by a restore from {}",
        Math.round(behind * pace),
        behind,
        role.source());
    try {
      Auditing.run(
          "reinitialize the standby from backup " + offer.id(),
          "it is " + behind + " revisions behind",
          restore.action());
    } finally {
      startCooldown();
    }
  }

  /**
   * Checks again that the restore saves time. The store may have fewer revisions than the primary,
   * and other nodes apply changes meanwhile.
   */
  private void requireQuicker(Backups.Offer offer, double pace, long begun) throws E2dException {
    long skipped = offer.revision() - parts.state().position().revision();
    if (!saves(WORTH_STOPPING, skipped * pace, secondsSince(begun))) {
      throw StandbyParts.refused("restoring from the store would save too little time");
    }
  }

  /**
   * Waits for a new heartbeat from the primary, and refuses the restore if none arrives. A standby
   * whose primary is down must stay ready to take over, and may soon lose the backup store too.
   */
  private void requirePrimary(ClusterRole role) throws E2dException {
    long cluster = role.history().clusterId();
    Heartbeat before = parts.store().heartbeat(role.source(), cluster);
    for (long begun = node.nanos(); !node.isOver(begun, NEXT_HEARTBEAT); ) {
      node.pause(LOOK_MILLIS);
      Heartbeat next = parts.store().heartbeat(role.source(), cluster);
      if (next.exists() && !next.equals(before)) {
        return;
      }
    }
    throw StandbyParts.refused("its primary is no longer reachable");
  }
}
