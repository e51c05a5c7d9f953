package sh.crit.e2d.standby.internal.failover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.standby.internal.follow.ChangeApplier;
import sh.crit.e2d.standby.internal.follow.StandbyLag;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Heartbeat;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/** Determines whether a standby may take over, and how. Each plan needs a new instance. */
public final class FailoverOperation {

  static final String FORCE = "e2d takeover --force";

  /**
   * The timeout with which a forced failover reads the primary's backup store if that store has
   * just failed. It is short, so that the failover does not wait for the store again.
   */
  private static final Duration FAILING_STORE = Duration.ofMillis(500);

  private final StandbyParts parts;
  private final StandbyNode node;
  private final StandbyLag lag;
  private final State state;
  private final ClusterRole role;
  private final boolean force;

  /** The reasons to refuse the failover unless it is forced. */
  private final List<String> doubts = new ArrayList<>();

  private Optional<Succession> record = Optional.empty();
  private Optional<ChangeApplier> applier = Optional.empty();
  private Heartbeat heartbeat;
  private boolean lives;
  private boolean outdatedUsers;

  public FailoverOperation(
      StandbyParts parts, StandbyLag lag, State state, ClusterRole role, boolean force) {
    this.parts = parts;
    this.node = parts.node();
    this.lag = lag;
    this.state = state;
    this.role = role;
    this.force = force;
  }

  public PreparedOperation prepare() throws E2dException {
    FailoverPlan plan = plan();
    List<String> effects = new FailoverEffects(parts, lag, plan).lines(requireWritable(node));
    PreparedOperation.Action run =
        plan.isPlanned() && plan.outdatedUsers()
            ? new SwitchoverWithNewUsers(parts, lag, role)
            : new FailoverRun(parts, lag, plan);
    return PreparedOperation.of(plan.basis(), effects, run);
  }

  FailoverPlan plan() throws E2dException {
    parts.restores().requireNoRestore(role);
    requireWritable(node);
    lag.observe(state, role, Optional.empty());
    checkDataAndStore();
    node.inactive()
        .forEach(name ->
            doubts.add("node " + name + " is paused, and stays read-only until e2d resume"));
    if (record.isPresent()) {
      requireFree(record.get(), state, force);
    }
    checkPrimaryAlive();
    if (!force && !doubts.isEmpty()) {
      throw StandbyParts.refused(doubts.get(0) + "; " + FORCE + " shows what would be lost");
    }
    return new FailoverPlan(
        state,
        role,
        force,
        record.isPresent(),
        applier,
        heartbeat,
        lives,
        outdatedUsers,
        List.copyOf(doubts));
  }

  /**
   * Refuses the failover, even with force, if this cluster would reject writes. Otherwise the
   * primary would be fenced, and neither cluster would accept writes.
   */
  static MemberStatus requireWritable(StandbyNode node) throws E2dException {
    MemberStatus own = node.status();
    Optional<String> obstacle = StandbySpace.obstacle(own);
    if (obstacle.isPresent()) {
      throw StandbyParts.refused("this cluster would reject writes, because " + obstacle.get());
    }
    return own;
  }

  /**
   * Refuses the failover if the succession record in the primary's backup store shows another
   * failover. Force overrides only a pending switchover request, because the requesting standby has
   * not accepted any write yet.
   */
  static void requireFree(Succession found, State state, boolean force) throws E2dException {
    if (found.stage() == Stage.PRIMARY || (force && found.stage() == Stage.REQUESTED)) {
      return;
    }
    if (found.isBy(state.clusterId())) {
      throw StandbyParts.refused("this cluster is already taking over");
    }
    throw StandbyParts.refused(
        found.stage() == Stage.REQUESTED
            ? found.other() + " is taking over at the moment"
            : found.other() + " is the primary now; run e2d follow to follow it");
  }

  /**
   * Checks whether the primary is alive. A forced failover does not wait for the primary to answer.
   */
  private void checkPrimaryAlive() {
    try {
      boolean asks = !force && doubts.isEmpty();
      lives =
          asks ? new PrimaryQuestion(parts, lag, role).isAnswered() : lag.primaryMonitor().lives();
    } catch (E2dException e) {
      doubts.add("it is not known whether the primary is running: " + e.getMessage());
    }
    heartbeat = lag.primaryMonitor().last();
    if (lives && heartbeat.deltaMillis() == 0) {
      doubts.add("the primary stores no changes between its backups");
    } else if (lives && !force && doubts.isEmpty() && lag.isStuck()) {
      doubts.add(
          "this standby is stuck %s behind, because %s"
              .formatted(lag.behind(), new Handover(parts, lag, role).hindrance()));
    }
  }

  private void checkDataAndStore() {
    outdatedUsers = role.users().outdated();
    Optional.ofNullable(role.divergence()).ifPresent(found -> doubts.add(found.what()));
    try {
      StandbyParts first =
          force && lag.primaryMonitor().hasStoreFailed() ? parts.within(FAILING_STORE) : parts;
      record = Optional.of(first.store().read(role.source()).record());
      lag.recordHeartbeat(parts.store().heartbeat(role.source(), role.history().clusterId()));
      applier = Optional.of(new ChangeApplier(parts, role));
      if (doubts.isEmpty()) {
        applier.get().divergence(state, role).ifPresent(found -> doubts.add(found.what()));
      }
      applier.get().next(state, role, true);
      outdatedUsers = applier.get().hasOutdatedUsers(role);
    } catch (E2dException e) {
      doubts.add(e.getMessage());
      if (applier.isEmpty()) {
        lag.primaryMonitor().storeFailed();
      }
    }
  }
}
