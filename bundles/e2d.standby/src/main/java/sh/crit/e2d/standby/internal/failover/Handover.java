package sh.crit.e2d.standby.internal.failover;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.standby.internal.follow.ChangeApplier;
import sh.crit.e2d.standby.internal.follow.StandbyDuties;
import sh.crit.e2d.standby.internal.follow.StandbyLag;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;

/**
 * Waits during a switchover: first for the standby to catch up while the primary accepts writes,
 * then for the primary's last changes. The nodes' background loops do the actual work.
 *
 * <p>Once the primary has stopped accepting writes, the standby has 20 seconds to apply the last
 * changes, or up to a minute if they keep arriving. Both limits are extended by twice the primary's
 * deltaInterval. If the standby misses the limit, the primary accepts writes again.
 */
record Handover(StandbyParts parts, StandbyLag lag, ClusterRole role) {

  /**
   * How long the command waits for the standby to catch up. The command then gives up, while the
   * standby keeps catching up. Otherwise the primary could stop hours later, when nobody is there
   * to redirect its clients.
   */
  static final Duration CATCH_UP = Duration.ofMinutes(2);

  private static final Logger LOG = LoggerFactory.getLogger(Handover.class);
  private static final String NOT_APPLIED = "this standby is not applying changes: ";
  private static final Duration UNRESPONSIVE = Duration.ofSeconds(10);
  private static final Duration DECIDED = Duration.ofMinutes(2);
  private static final long LOOK_MILLIS = 50;
  private static final int LOOKS_PER_READ = 10;

  /**
   * Waits until so few changes are left that the primary may stop accepting writes while they are
   * applied.
   */
  void catchUp() throws E2dException {
    long begun = parts.node().nanos();
    while (!lag.isNear()) {
      if (lag.isStuck() || parts.node().isOver(begun, CATCH_UP)) {
        throw StandbyParts.refused(
            "this standby is %s behind, because %s; run e2d takeover again when e2d status shows a lag of a few seconds"
                .formatted(lag.behind(), hindrance()));
      }
      parts.node().pause(LOOK_MILLIS * LOOKS_PER_READ);
      lag.observe(parts.state(), role, Optional.empty());
      lag.recordHeartbeat(parts.store().heartbeat(role.source(), role.history().clusterId()));
      if (lag.primaryMonitor().silence().compareTo(UNRESPONSIVE) > 0) {
        throw StandbyParts.refused(
            "the primary no longer sends heartbeats, and "
                + hindrance()
                + "; run e2d takeover again for a new plan");
      }
    }
  }

  /**
   * Waits until the nodes have completed the switchover request, and throws if they have withdrawn
   * it.
   */
  void await(long id) throws E2dException {
    long begun = parts.node().nanos();
    Duration timeout = lag.primaryMonitor().last().timeout(DECIDED);
    boolean stopped = false;
    for (int look = 1;
        !parts.node().isOver(begun, timeout) && parts.memory().get().standby();
        look++) {
      parts.node().pause(LOOK_MILLIS);
      stopped |= lag.primaryMonitor().last().fence() == id;
      if (look % LOOKS_PER_READ == 0 && isWithdrawn(id)) {
        String unresponsive =
            "the primary did not hand over; if it is down, run e2d takeover again for a new plan";
        throw new E2dException(
            ErrorCode.FAILED,
            "standby.takeover",
            role.source(),
            "the failover is cancelled, and this cluster is still a standby, because "
                + (stopped ? hindrance() : ownFault().or(this::blocked).orElse(unresponsive)));
      }
    }
  }

  private boolean isWithdrawn(long id) {
    try {
      return parts.store().read(role.source()).record().withdrawn().contains(id);
    } catch (E2dException e) {
      LOG.debug("the record cannot be read now", e);
      return false;
    }
  }

  /** Explains why the changes of a running primary do not arrive, and which cluster is at fault. */
  String hindrance() {
    return ownFault().orElseGet(this::whereTheChangesAre);
  }

  private Optional<String> ownFault() {
    try {
      Optional<ClusterRole> current = ClusterRole.of(parts.state());
      Optional<String> diverged =
          current.map(ClusterRole::divergence).map(ClusterRole.Divergence::what);
      boolean users =
          current.filter(now -> now.users().outdated() && !now.users().accepted()).isPresent();
      return StandbySpace.obstacle(parts.node().status())
          .or(() -> diverged.map(why -> NOT_APPLIED + why))
          .or(() -> Optional.of(StandbyDuties.USERS_CHANGED).filter(any -> users));
    } catch (E2dException e) {
      return Optional.of("this standby's etcd fails: " + e.getMessage());
    }
  }

  private Optional<String> blocked() {
    return lag.blocked().map(why -> NOT_APPLIED + why);
  }

  private String whereTheChangesAre() {
    try {
      State state = parts.state();
      long position = state.position().revision();
      boolean stored = new ChangeApplier(parts, role).next(state, role, true).isPresent();
      return stored || position >= lag.primaryMonitor().last().revision()
          ? blocked().orElse("this standby has not applied the primary's changes in time")
          : "the primary has not stored its changes after revision %d; see e2d status there"
              .formatted(position);
    } catch (E2dException e) {
      return "the changes cannot be read from the primary's store: " + e.getMessage();
    }
  }
}
