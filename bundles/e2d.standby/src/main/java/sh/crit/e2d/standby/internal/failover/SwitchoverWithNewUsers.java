package sh.crit.e2d.standby.internal.failover;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.standby.internal.follow.NewUsers;
import sh.crit.e2d.standby.internal.follow.StandbyLag;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyParts;

/**
 * A switchover to a standby whose etcd users are outdated. The standby first reinitializes from a
 * backup with newer users, while the primary still accepts writes. It does so only once, because
 * the switchover would otherwise never finish if the primary's users kept changing.
 *
 * @param previous the standby's role when the switchover was planned
 */
record SwitchoverWithNewUsers(StandbyParts parts, StandbyLag lag, ClusterRole previous)
    implements PreparedOperation.Action {
  private static final Logger LOG = LoggerFactory.getLogger(SwitchoverWithNewUsers.class);
  private static final Duration RESTORE = Duration.ofMinutes(30);
  private static final long LOOK_MILLIS = 2000;

  @Override
  public List<String> run() throws E2dException {
    beginRestore();
    State state = awaitNewCluster();
    FailoverPlan plan =
        new FailoverOperation(parts, lag, state, ClusterRole.of(state).orElseThrow(), false).plan();
    if (!plan.isPlanned()) {
      throw stillStandby("the primary no longer answers");
    }
    return new FailoverRun(parts, lag, plan).run();
  }

  /** Begins the restore, and returns as soon as this node or the leader's node has begun it. */
  private void beginRestore() throws E2dException {
    String obstacle = "";
    for (long begun = parts.node().nanos(); !parts.node().isOver(begun, Handover.CATCH_UP); ) {
      try {
        if (tryRestore()) {
          return;
        }
        obstacle = "the primary has no full backup with its new users; run e2d snapshot there";
      } catch (E2dException e) {
        if (e.code() == ErrorCode.CANCELLED) {
          throw e;
        }
        if (!parts.node().runs()) {
          return;
        }
        obstacle = e.getMessage();
      }
      parts.node().pause(LOOK_MILLIS);
    }
    throw stillStandby(obstacle);
  }

  private boolean tryRestore() throws E2dException {
    State state = parts.state();
    Optional<ClusterRole> role = ClusterRole.of(state).filter(this::isPrevious);
    if (role.isEmpty() || parts.restores().isRestoring(role.get())) {
      return true;
    }
    NewUsers users = new NewUsers(parts, role.get());
    if (users.backup() == NewUsers.Backup.NO_NEWER_USERS) {
      return false;
    }
    users.startOver(state);
    return true;
  }

  private boolean isPrevious(ClusterRole role) {
    return role.cluster().equals(previous.cluster());
  }

  private State awaitNewCluster() throws E2dException {
    for (long begun = parts.node().nanos(); !parts.node().isOver(begun, RESTORE); ) {
      Optional<State> state = state();
      Optional<ClusterRole> role = state.isEmpty() ? Optional.empty() : ClusterRole.of(state.get());
      if (role.filter(now -> !isPrevious(now) && now.isStandby()).isPresent()) {
        return state.orElseThrow();
      }
      if (role.filter(now -> !parts.restores().isRestoring(now)).isPresent()) {
        throw stillStandby("it was not reinitialized; see e2d status");
      }
      parts.node().pause(LOOK_MILLIS);
    }
    throw stillStandby("it is still reinitializing");
  }

  private Optional<State> state() {
    try {
      return Optional.of(parts.state());
    } catch (E2dException e) {
      LOG.debug("the restored standby does not serve yet", e);
      return Optional.empty();
    }
  }

  private E2dException stillStandby(String why) {
    return new E2dException(
        ErrorCode.FAILED,
        "standby.takeover",
        previous.source(),
        "the switchover is cancelled, and this cluster is still a standby, because " + why);
  }
}
