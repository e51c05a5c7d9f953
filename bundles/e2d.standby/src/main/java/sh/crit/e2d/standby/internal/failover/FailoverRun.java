package sh.crit.e2d.standby.internal.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.standby.internal.follow.ChangeApplier;
import sh.crit.e2d.standby.internal.follow.StandbyLag;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Promotion;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/** Carries out a failover that the operator has confirmed. */
final class FailoverRun implements PreparedOperation.Action {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverRun.class);

  /**
   * How long the operation waits for the outcome. The nodes continue the failover even after the
   * operation has returned.
   */
  private static final Duration OUTCOME = Duration.ofMinutes(2);

  /** How long a failing step is retried. */
  private static final Duration RETRIES = Duration.ofSeconds(30);

  /**
   * The errors that are not retried: the primary's changes are missing, are damaged, or do not
   * match this standby's keys.
   */
  private static final Set<ErrorCode> HOPELESS =
      Set.of(ErrorCode.COMPACTED, ErrorCode.SNAPSHOT_DAMAGED, ErrorCode.PRECONDITION_FAILED);

  private static final long LOOK_MILLIS = 50;
  private static final long RETRY_MILLIS = 500;

  private final StandbyParts parts;
  private final StandbyLag lag;
  private final FailoverPlan plan;
  private final StandbyNode node;
  private final ClusterRole role;

  FailoverRun(StandbyParts parts, StandbyLag lag, FailoverPlan plan) {
    this.parts = parts;
    this.lag = lag;
    this.plan = plan;
    this.node = parts.node();
    this.role = plan.role();
  }

  @Override
  public List<String> run() throws E2dException {
    return plan.isPlanned() ? planned() : unplanned();
  }

  /**
   * Tests that the cluster accepts writes by rewriting its role in etcd. Only a write reveals
   * whether the other members reject writes. The written role also records whether the confirmed
   * plan accepts that this standby's etcd users are outdated.
   */
  private void proveWritable() throws E2dException {
    FailoverOperation.requireWritable(node);
    State now = parts.state();
    Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
    try {
      if (standby.isPresent()) {
        ClusterRole.Users users = standby.get().users();
        boolean accepted = plan.isPlanned() && plan.outdatedUsers();
        parts.set(now, standby.get().with(new ClusterRole.Users(users.outdated(), accepted)));
      }
    } catch (E2dException e) {
      throw StandbyParts.refused("this standby's etcd rejects writes: " + e.getMessage());
    }
  }

  /**
   * Records this cluster as the successor in the succession record in the primary's backup store.
   * Throws if another cluster is already taking over, or has done so.
   */
  private Succession claim(Stage stage, long revision) throws E2dException {
    proveWritable();
    StandbyStore.Read read = parts.store().read(role.source());
    requireFree(read.record());
    parts.restores().requireNoRestore(ClusterRole.of(parts.state()).orElse(role));
    Succession next = read.record().at(stage, node.newId(), node.ownStore(), role.cluster());
    try {
      return parts.store().replace(read, next.upTo(revision, false).followedAt(node.now()));
    } catch (E2dException e) {
      if (e.code() == ErrorCode.PRECONDITION_FAILED) {
        requireFree(parts.store().read(role.source()).record());
        throw StandbyParts.refused("another cluster has just written to the store; try again");
      }
      throw new E2dException(
          e.code(),
          "standby.takeover",
          role.source(),
          e.getMessage() + "; the store may still have recorded the failover, so check e2d status",
          e);
    }
  }

  private void requireFree(Succession found) throws E2dException {
    FailoverOperation.requireFree(found, plan.state(), plan.force());
  }

  /** Requests a switchover. The nodes complete it automatically, even if this node fails. */
  private List<String> planned() throws E2dException {
    Handover handover = new Handover(parts, lag, role);
    handover.catchUp();
    long id = claim(Stage.REQUESTED, 0).id();
    node.wake();
    handover.await(id);
    return outcome(parts);
  }

  private List<String> unplanned() throws E2dException {
    drain();
    if (!plan.force()
        && !plan.heartbeat()
            .equals(parts.store().heartbeat(role.source(), role.history().clusterId()))) {
      throw StandbyParts.refused(
          "the primary has just answered; run e2d takeover again for a new plan");
    }
    State now = parts.state();
    long id =
        plan.storeAnswers() ? claim(Stage.SUCCEEDED, now.position().revision()).id() : node.newId();
    for (long begun = node.nanos(); !promote(id, node.isOver(begun, RETRIES)); ) {
      node.pause(LOOK_MILLIS);
    }
    return outcome(parts);
  }

  /**
   * Tries to promote the cluster, and returns whether it has stopped being a standby. Once it has,
   * its etcd members may restart at any time.
   */
  private boolean promote(long id, boolean last) throws E2dException {
    try {
      State now = parts.state();
      Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
      if (standby.isPresent()) {
        Duration age = Promotion.leaseAge(lag.age(lag.complete(now, plan.heartbeat())));
        new Promotion(parts).begin(now, standby.get(), id, age);
      }
      return standby.isEmpty();
    } catch (E2dException e) {
      if (last || e.code() == ErrorCode.PRECONDITION_FAILED || e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      return !parts.memory().get().standby();
    }
  }

  /**
   * Applies all changes in the primary's backup store, and retries as long as there is progress.
   * Only a forced failover may leave changes unapplied.
   */
  private void drain() throws E2dException {
    long moved = node.nanos();
    for (boolean more = plan.applier().isPresent(); more; ) {
      try {
        more = drainSome(plan.applier().get());
        moved = node.nanos();
      } catch (E2dException e) {
        if (e.code() == ErrorCode.CANCELLED) {
          throw e;
        }
        more = !HOPELESS.contains(e.code()) && !node.isOver(moved, RETRIES);
        if (more) {
          node.pause(RETRY_MILLIS);
        } else {
          skipUnappliedChanges(e.getMessage());
        }
      }
    }
  }

  /**
   * Applies one batch, and returns whether to continue. If the primary is running, this stops at
   * the revision of the plan's heartbeat, because new changes would never stop arriving.
   */
  private boolean drainSome(ChangeApplier changes) throws E2dException {
    State now = parts.state();
    Optional<ClusterRole> standby = ClusterRole.of(now).filter(ClusterRole::isStandby);
    if (standby.isEmpty()) {
      return false;
    }
    long last = plan.heartbeat().revision();
    if (Math.max(now.position().revision(), standby.get().drainsTo()) < last) {
      parts.restores().requireNoRestore(standby.get());
      parts.set(now, standby.get().drainingTo(last));
      return true;
    }
    if (changes.step(now, standby.get(), true).isEmpty()) {
      Optional<ClusterRole.Divergence> found =
          ClusterRole.of(parts.state()).map(ClusterRole::divergence);
      if (found.isPresent()) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED, "standby.takeover", "", found.get().what());
      }
      changes.requireComplete();
      return false;
    }
    return now.position().revision() < last || plan.heartbeat().equals(lag.primaryMonitor().last());
  }

  private void skipUnappliedChanges(String why) throws E2dException {
    String what = "not all changes in " + role.source() + " can be applied: " + why;
    if (!plan.force()) {
      throw StandbyParts.refused(what + "; " + FailoverOperation.FORCE + " proceeds without them");
    }
    LOG.warn("{}", KeyNames.hide(what));
  }

  private static List<String> promoted(ClusterRole role) {
    long last = role.takeover().revision();
    List<String> lines = new ArrayList<>();
    lines.add(
        "this cluster is the primary, and accepts writes"
            + (last == 0
                ? ""
                : "; it has all of the old primary's data up to its revision " + last));
    if (role.users().outdated()) {
      lines.add(
          "warning: it has outdated users and roles: repeat the old primary's last changes to them");
    }
    lines.add(
        "point the clients at this cluster; run e2d follow on the old primary to make it a standby");
    return lines;
  }

  /** Waits until this node's etcd accepts writes. */
  static List<String> outcome(StandbyParts parts) throws E2dException {
    StandbyNode node = parts.node();
    for (long begun = node.nanos(); !node.isOver(begun, OUTCOME); node.pause(LOOK_MILLIS)) {
      try {
        if (node.runs() && !node.isReadOnly()) {
          State state = parts.state();
          Optional<ClusterRole> role = ClusterRole.of(state).filter(ClusterRole::isPrimary);
          if (role.isPresent() && state.fences().isEmpty()) {

            return promoted(role.get());
          }
        }
      } catch (E2dException e) {
        LOG.debug("etcd does not serve yet", e);
      }
    }
    return List.of("the failover is not complete yet; e2d status shows what it is waiting for");
  }
}
