package sh.crit.e2d.standby.internal;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.state.ClientGate;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.Promotion;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * Keeps this node's etcd read-only or writable, as the cluster's role (standby or primary)
 * requires. On a standby, it also keeps the leases alive. Once the cluster has a role, this class
 * never waits for a backup store. Not thread-safe.
 */
final class RoleKeeper {

  private static final Logger LOG = LoggerFactory.getLogger(RoleKeeper.class);
  private static final Duration SOON = Duration.ofMillis(200);
  private static final Duration OFTEN = Duration.ofSeconds(1);
  private static final Duration SELDOM = Duration.ofSeconds(30);

  /**
   * The delay before etcd restarts read-only after a failover has fenced it (blocked its writes).
   * The fence itself takes effect at once. The restart closes watches, which would never get
   * another change, and gives clients a clear error.
   */
  private static final Duration BEFORE_RESTART = Duration.ofSeconds(5);

  /**
   * The delay before etcd restarts, so that the other nodes can read the new role first. After the
   * restart, their reads would have to wait for a leader election.
   */
  private static final long OTHERS_READ_MILLIS = 200;

  private final StandbyParts parts;
  private final StandbyNode node;
  private final ClientGate gate;
  private Optional<EtcdStandby.Leases> leases = Optional.empty();
  private OptionalLong succeeded = OptionalLong.empty();
  private boolean checked;

  RoleKeeper(StandbyParts parts, ClientGate gate) {
    this.gate = gate;
    this.parts = parts;
    this.node = parts.node();
  }

  /**
   * Runs one iteration, and returns the delay before the next.
   *
   * @param woken whether etcd has started, or another node has changed something
   */
  Duration turn(boolean woken) throws E2dException {
    StandbyMemory.Content known = parts.memory().get();
    checked &= !woken;
    if (checked && known.equals(StandbyMemory.Content.NONE) && !node.isReadOnly()) {
      return SELDOM;
    }
    if (!node.runs()) {
      close();
      return OFTEN;
    }
    long begun = node.nanos();
    State state = parts.state();
    checked = true;
    Optional<ClusterRole> role = ClusterRole.of(state);
    gate.note(role, begun);
    if (role.isEmpty() && known.origin() != null) {
      keepLeases();
      begin(state, known.origin());
      return Duration.ZERO;
    }
    if (role.filter(r -> !r.isStandby() && !r.isPrimary()).isPresent()) {
      new Promotion(parts).complete(state, role.get());
      return Duration.ZERO;
    }
    parts.memory().adopt(role);
    return align(state);
  }

  private Duration align(State state) throws E2dException {
    StandbyMemory.Content known = parts.memory().get();
    boolean isFinal = known.isStopped() && known.seen().stage() == Stage.SUCCEEDED;
    succeeded = isFinal ? OptionalLong.of(succeeded.orElse(node.nanos())) : OptionalLong.empty();
    boolean due = isFinal && node.isOver(succeeded.getAsLong(), BEFORE_RESTART);
    boolean stopped = known.isStopped() || !state.fences().isEmpty();
    boolean readOnly = known.standby() || due || (stopped && node.isReadOnly());
    if (!known.standby()) {
      close();
    }
    if (readOnly != node.isReadOnly()) {
      node.pause(OTHERS_READ_MILLIS);
      return node.restart() ? SOON : OFTEN;
    }
    if (known.standby()) {
      keepLeases();
    }
    return known.standby() || stopped ? OFTEN : SELDOM;
  }

  private void keepLeases() throws E2dException {
    if (leases.isEmpty()) {
      leases = Optional.of(parts.etcd().leases(node.clientUrl()));
    }
    leases.get().keep();
  }

  /** Writes the initial role of a standby that was just restored. */
  private void begin(State state, StandbyMemory.Origin origin) throws E2dException {
    StandbySpace.requireSpaceToBegin(parts, state.revision());
    String source =
        FollowedBackups.source(parts)
            .orElseThrow(
                () -> StandbyParts.refused("this standby does not know its primary: set follow"));
    StandbyStore store = parts.store();
    ClusterRole role =
        ClusterRole.first(
            state,
            source,
            store.call(source, () -> store.replication().history(source, origin.backup())),
            store.call(source, () -> store.replication().term(source, origin.backup())),
            store.read(source).record().serial(),
            parts.memory().get().seen().id());
    if (store.users(source).latest() > store.ownUsers()) {
      role = role.withOutdatedUsers();
    }
    if (parts
        .etcd()
        .setRole(node.clientUrl(), state, role.text(), Optional.of(origin.position()))) {
      LOG.info("this cluster follows {} from revision {}", source, origin.position().revision());
      node.wake();
    }
  }

  /** Stops renewing the leases, so that they expire. */
  void close() {
    leases.ifPresent(EtcdStandby.Leases::close);
    leases = Optional.empty();
  }
}
