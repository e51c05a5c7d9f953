package sh.crit.e2d.core.internal.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.core.internal.engine.Engine;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.owner.HistoryQuestion;
import sh.crit.e2d.core.internal.operation.maintenance.CorruptionAlarm;
import sh.crit.e2d.core.internal.operation.maintenance.DefragOrder;
import sh.crit.e2d.core.internal.operation.maintenance.Defragmentation;
import sh.crit.e2d.core.internal.operation.maintenance.OnlineDefragmentation;
import sh.crit.e2d.core.internal.operation.maintenance.SpaceMaintenance;
import sh.crit.e2d.core.internal.operation.member.ForgetOrder;
import sh.crit.e2d.core.internal.operation.member.MemberOrders;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.core.internal.operation.member.NodeOrders;
import sh.crit.e2d.core.internal.operation.restart.EtcdOrders;
import sh.crit.e2d.core.internal.operation.restart.PodSetReader;
import sh.crit.e2d.core.internal.operation.restart.PodUpdates;
import sh.crit.e2d.core.internal.operation.restart.RestartTurn;
import sh.crit.e2d.core.internal.operation.restart.RollingChange;
import sh.crit.e2d.core.internal.operation.restore.QuorumQuestion;
import sh.crit.e2d.core.internal.operation.restore.RecoverOrder;
import sh.crit.e2d.core.internal.operation.restore.RestoreOrder;
import sh.crit.e2d.core.internal.operation.restore.StoreOrder;
import sh.crit.e2d.core.internal.operation.restore.UndeleteOrder;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.operation.Order;
import sh.crit.e2d.internal.operation.OrderView;
import sh.crit.e2d.internal.operation.PastOrderView;
import sh.crit.e2d.internal.operation.PreparedOrder;
import sh.crit.e2d.internal.operation.Undeletions;
import sh.crit.e2d.internal.standby.StandbyOrders;

/**
 * Receives the operator's orders. Each call makes a new plan, and carries it out if it is the plan
 * that the operator confirmed. Keeps no plan between two calls.
 */
public final class OrderService {

  private final Confirmations confirmations;
  private final PreOrderBackup backup;
  private final NodeOrders node;
  private final MemberOrders members;
  private final EtcdOrders etcd;
  private final RecoverOrder recovery;
  private final QuorumQuestion quorum;
  private final ForgetOrder forget;
  private final StoreOrder store;
  private final RestoreOrder restore;
  private final RestartTurn turn;
  private final Gossip.Subscription history;
  private final Defragmentation defragmentation;
  private final DefragOrder defrag;
  private final SpaceMaintenance space;
  private final CorruptionAlarm corruption;
  private final Optional<StandbyOrders> standby;
  private final UndeleteOrder undelete;
  private final PodUpdates updates;

  public OrderService(
      EngineParts parts,
      Engine engine,
      StandbyOrders standby,
      Supplier<Optional<Undeletions>> undeletions,
      PodSetReader pods) {
    this(parts, engine, OrderWait.REAL, Optional.of(standby), undeletions, pods);
  }

  /** With another way to wait and without standbys, for simulators. */
  public OrderService(EngineParts parts, Engine engine, OrderWait wait) {
    this(parts, engine, wait, PodSetReader.none());
  }

  /** The same for a node that may be a pod. */
  public OrderService(EngineParts parts, Engine engine, OrderWait wait, PodSetReader pods) {
    this(parts, engine, wait, Optional.empty(), Optional::empty, pods);
  }

  private OrderService(
      EngineParts parts,
      Engine engine,
      OrderWait wait,
      Optional<StandbyOrders> standby,
      Supplier<Optional<Undeletions>> undeletions,
      PodSetReader pods) {
    this.standby = standby;
    NodeControl control = new NodeControl(parts, engine, wait);
    this.confirmations = new Confirmations(parts.scheduler()::wallClock);
    this.backup = new PreOrderBackup(parts.preChangeBackup(), control);
    this.node = new NodeOrders(control);
    this.members = new MemberOrders(control);
    this.turn = new RestartTurn(control, engine.turn(), pods);
    this.history = HistoryQuestion.answer(parts);
    this.updates = new PodUpdates(parts, control, turn, pods);
    RollingChange rolling = new RollingChange(parts, control, turn);
    this.etcd = new EtcdOrders(parts, control, rolling);
    OnlineDefragmentation online = new OnlineDefragmentation(control, rolling, turn);
    this.defragmentation = new Defragmentation(control, rolling, parts.process().program(), online);
    this.defrag = new DefragOrder(parts, control, defragmentation, online);
    this.space = new SpaceMaintenance(parts, control, defragmentation);
    this.corruption = new CorruptionAlarm(control, engine);
    this.recovery = new RecoverOrder(parts, control);
    this.quorum = new QuorumQuestion(control);
    this.store = new StoreOrder(control);
    this.forget = new ForgetOrder(control);
    this.restore = new RestoreOrder(parts, control);
    this.undelete = new UndeleteOrder(control, this::isStandby, undeletions);
  }

  /** What defragments without an order. It takes turns with the orders. */
  public SpaceMaintenance space() {
    return space;
  }

  /** What disarms etcd's alarm CORRUPT without an order. */
  public CorruptionAlarm corruption() {
    return corruption;
  }

  /** What replaces outdated pods. It takes turns with the orders too. */
  public PodUpdates updates() {
    return updates;
  }

  /** Prepares the cluster for the end of this node's etcd. */
  public void beforeStop() {
    updates.beforeStop();
    members.handOverBeforeStop();
  }

  /** Ends a defragmentation, so that the node can stop soon, and answers other nodes no more. */
  public void close() {
    defrag.close();
    turn.close();
    history.close();
    updates.close();
    defragmentation.close();
  }

  /** Plans to replace the cluster's data by a backup of the store that it follows. */
  public PreparedOrder restoreFollowed(String backup, PreparedOrder.Action last)
      throws E2dException {
    return restore.prepare(backup, last);
  }

  private StandbyOrders standby() throws E2dException {
    return standby.orElseThrow(() -> NodeControl.refused("this node knows no standbys"));
  }

  private boolean isStandby() {
    return standby.filter(StandbyOrders::isStandby).isPresent();
  }

  private PreparedOrder resume() throws E2dException {
    Optional<PreparedOrder> adoption = etcd.adoption();
    return adoption.isPresent() ? adoption.get() : node.resume();
  }

  private PreparedOrder takeover(Order.Takeover order) throws E2dException {
    Optional<PreparedOrder> ofStore = store.prepare();
    return ofStore.isPresent() ? ofStore.get() : standby().takeover(order.force());
  }

  private PreparedOrder restore(Order.Restore order) throws E2dException {
    if (isStandby()) {
      throw NodeControl.refused(
          "this cluster is a standby, which replicates its"
              + " primary; run e2d follow to resynchronize it");
    }
    return restore.prepare(order.backup());
  }

  /** Like {@link sh.crit.e2d.internal.node.NodeService#newerBackups}. */
  public List<String> newerBackups(String backup) throws E2dException {
    return restore.newerBackups(backup);
  }

  /** Like {@link sh.crit.e2d.internal.node.NodeService#order}. */
  public OrderView order(Order order, Consumer<String> progress) throws E2dException {
    PreparedOrder prepared =
        order.kind() == Order.Kind.RECOVER
            ? afterAsking(order, progress)
            : prepare(order, progress);
    return confirmations.decide(order, prepared, () -> carriedOut(order, prepared, progress));
  }

  /** The question takes half a minute, so the plan is checked before and after it. */
  private PreparedOrder afterAsking(Order order, Consumer<String> progress) throws E2dException {
    prepare(order, progress);
    String answer = quorum.ask(progress);
    PreparedOrder plan = prepare(order, progress);
    List<String> effects = new ArrayList<>(plan.effects());
    effects.add(answer);
    return new PreparedOrder(plan.basis(), effects, plan.action(), plan.grave());
  }

  /** Like {@link sh.crit.e2d.internal.node.NodeService#pastOrders}. */
  public List<PastOrderView> past() {
    return confirmations.past();
  }

  /**
   * Restarts etcd with the current configuration. It needs no confirmation, because the operator
   * has changed the configuration on purpose.
   */
  public OrderView applyConfiguration() throws E2dException {
    Order order = etcd.forConfiguration().order();
    OrderView plan = order(order, progress -> {});
    return plan.done() ? plan : order(order.confirmed(plan.planId()), progress -> {});
  }

  /** A backup may take minutes, so the plan is checked again after it. */
  private List<String> carriedOut(Order order, PreparedOrder prepared, Consumer<String> progress)
      throws E2dException {
    if (!backup.isDue(order)) {
      return prepared.action().run();
    }
    List<String> done = new ArrayList<>();
    done.add(backup.make(order, progress));
    PreparedOrder now = prepare(order, progress);
    if (!now.basis().equals(prepared.basis())) {
      throw Confirmations.changed(
          order,
          "the situation changed while the backup was being taken."
              + " Nothing else was done; check the plan again");
    }
    done.addAll(now.action().run());
    return done;
  }

  private PreparedOrder prepare(Order order, Consumer<String> progress) throws E2dException {
    return backup.announced(order, plain(order, progress));
  }

  private PreparedOrder plain(Order order, Consumer<String> progress) throws E2dException {
    Order.Intent intent = order.intent();
    return switch (order.kind()) {
      case PAUSE -> node.pause();
      case RESUME -> resume();
      case LEAVE -> node.leave();
      case BOOTSTRAP -> node.bootstrap();
      case RECOVER -> etcd.ifStartable(recovery.prepare((Order.Recover) intent));
      case FORGET -> forget.prepare((Order.Forget) intent);
      case REMOVE -> members.remove((Order.Remove) intent);
      case MOVE_LEADER -> members.moveLeader((Order.MoveLeader) intent);
      case RESTORE -> restore((Order.Restore) intent);
      case TAKEOVER -> etcd.ifStartable(takeover((Order.Takeover) intent));
      case FOLLOW -> standby().follow(((Order.Follow) intent).url().orElse(""));
      case RESTART -> etcd.restart((Order.Restart) intent);
      case UPGRADE -> etcd.upgrade((Order.Upgrade) intent, order.withoutBackup(), progress);
      case DEFRAG -> defrag.prepare((Order.Defrag) intent, progress);
      case UNDELETE ->
          undelete.prepare((Order.Undelete) intent, !order.confirmation().isEmpty(), progress);
    };
  }
}
