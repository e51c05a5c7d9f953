package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.internal.standby.Standbys;
import sh.crit.e2d.standby.internal.failover.FailoverOperation;
import sh.crit.e2d.standby.internal.failover.TakeBackOperation;
import sh.crit.e2d.standby.internal.follow.FollowOperation;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.follow.StandbyDuties;
import sh.crit.e2d.standby.internal.primary.PrimaryDuties;
import sh.crit.e2d.standby.internal.state.ClientGate;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;
import sh.crit.e2d.standby.internal.state.Succession;

/**
 * The standby logic of a node: the loops that poll etcd and the backup stores, the takeover and
 * follow operations, and the decision whether etcd starts read-only. It has no threads of its own,
 * so that a simulator can run it.
 */
final class Standby {

  private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Duration WITHOUT_STORE = Duration.ofSeconds(30);

  /**
   * How long the start of etcd waits for the OSGi bundle that reads backup stores. That bundle
   * starts after the core bundle.
   */
  private static final Duration START_BUNDLE = Duration.ofMinutes(1);

  /**
   * How long the start of etcd retries reading the backup store after {@code START_BUNDLE}. The
   * store's plugin or the network may come up even later.
   */
  private static final Duration START_CHECK = Duration.ofSeconds(10);

  private final StandbyParts parts;
  private final StandbyNode node;
  private final ClientGate gate;
  private final RoleKeeper keeper;
  private final StandbyDuties following;
  private final PrimaryDuties leading;

  Standby(StandbyParts parts) {
    this.parts = parts;
    this.node = parts.node();
    this.gate = new ClientGate(parts);
    this.keeper = new RoleKeeper(parts, gate);
    this.following = new StandbyDuties(parts);
    this.leading = new PrimaryDuties(parts);
  }

  /** Runs one iteration of the loop that polls etcd, and returns the delay before the next. */
  Duration keepRole(boolean woken) {
    try {
      return keeper.turn(woken);
    } catch (E2dException e) {
      LOG.debug("the cluster's role is not known now", e);
      if (parts.memory().get().origin() != null) {
        following.lag().failing(e.getMessage());
      }
      return RETRY;
    }
  }

  /**
   * Runs one iteration of the loop that polls the stores, and returns the delay before the next.
   */
  Duration watchStore(boolean woken) {
    try {
      if (!parts.memory().get().standby()) {
        return node.ownStore().isEmpty() ? WITHOUT_STORE : leading.turn(woken);
      }
      if (!node.runs()) {
        return RETRY;
      }
      State state = parts.state();
      Optional<ClusterRole> role = ClusterRole.of(state);
      if (role.isEmpty()) {
        following.lag().starting();
        return RETRY;
      }
      return role.get().isStandby() ? following.turn(state, role.get(), woken) : RETRY;
    } catch (E2dException e) {
      LOG.debug("a turn with the store has failed", e);
      return RETRY;
    }
  }

  /** Whether {@link #isReadOnlyAtStart} must be called before etcd may start. */
  boolean guardsStart() {
    StandbyMemory.Content known = parts.memory().get();
    return known.standby() || known.isStopped() || known.seen().hasStandby(node.now());
  }

  /** Records the backup that this node is about to start from. */
  void restoring(String backup, Path database, Optional<Instant> asOf) throws E2dException {
    if (!Standbys.isFollowed(backup)) {
      leading.restoring();
      parts.memory().begin(Optional.empty());
      return;
    }
    if (isStandby() && parts.memory().get().origin() == null) {
      // Start the cooldown between catch-up restores here. Every node takes part in reinitializing
      // a standby, so the cooldown survives a leader change.
      following.catchUp().startCooldown();
    }
    long millis = asOf.map(Instant::toEpochMilli).orElse(0L);
    EtcdStandby.Position position =
        new EtcdStandby.Position(parts.etcd().revision(database), millis);
    parts
        .memory()
        .begin(Optional.of(new StandbyMemory.Origin(FollowedBackups.plain(backup), position)));
  }

  /**
   * Decides whether etcd starts read-only. A primary with standbys first reads its backup store,
   * because a standby may have taken over while the primary was down. If the store cannot be read,
   * etcd starts writable.
   *
   * @param others the client URLs of the cluster that this node joins
   * @param current whether the node has just checked its role
   */
  boolean isReadOnlyAtStart(EtcdLaunch.Mode mode, List<String> others, boolean current)
      throws E2dException {
    if (mode == EtcdLaunch.Mode.BOOTSTRAP) {
      parts.memory().begin(Optional.empty());
    } else if (mode == EtcdLaunch.Mode.JOIN) {
      join(others);
    } else if (!current
        && !node.follow().isEmpty()
        && parts.memory().get().equals(StandbyMemory.Content.NONE)) {
      parts.memory().markRoleUnknown();
    } else if (!current && !parts.memory().get().standby() && guardsStart()) {
      awaitRecord();
    }
    StandbyMemory.Content known = parts.memory().get();
    return known.standby() || known.isStopped();
  }

  /**
   * Adopts the role of the cluster that this node joins. If no role can be read but the cluster is
   * likely to be a standby, the node stays read-only, because a newly restored standby has no role
   * yet.
   */
  private void join(List<String> others) throws E2dException {
    Optional<ClusterRole> role = Optional.empty();
    try {
      role = ClusterRole.of(parts.etcd().read(others));
    } catch (E2dException e) {
      LOG.debug("the role of the cluster to join is not known", e);
    }
    boolean likely =
        !node.follow().isEmpty()
            || parts.memory().get().seen().stage() == Succession.Stage.FOLLOWING;
    if (role.isEmpty() && likely) {
      parts.memory().markRoleUnknown();
    } else {
      parts.memory().adopt(role);
    }
  }

  private void awaitRecord() throws E2dException {
    long begun = node.nanos();
    while (needsRecord()
        && parts.store().service().get().isEmpty()
        && !node.isOver(begun, START_BUNDLE)) {
      node.pause(100);
    }
    begun = node.nanos();
    while (needsRecord()) {
      try {
        Duration left = START_CHECK.minusNanos(node.nanos() - begun);
        parts.memory().see(parts.store().within(left).read(node.ownStore()).record());
        return;
      } catch (E2dException e) {
        if (e.code() == ErrorCode.CANCELLED) {
          throw e;
        }
        if (node.isOver(begun, START_CHECK.minus(RETRY.multipliedBy(2)))) {
          LOG.warn("etcd starts although a standby may have taken over: {}", e.getMessage());
          return;
        }
        node.pause(RETRY.toMillis());
      }
    }
  }

  private boolean needsRecord() {
    return !node.ownStore().isEmpty() && !parts.memory().get().isStopped();
  }

  /** Plans {@link Order.Kind#TAKEOVER}. */
  PreparedOperation failover(boolean force) throws E2dException {
    if (node.ownStore().isEmpty() && !parts.memory().get().standby()) {
      throw StandbyParts.refused("this cluster is not a standby");
    }
    if (!node.runs()) {
      throw StandbyParts.refused("etcd is not running on this node; see e2d status");
    }
    State state = stateWithQuorum();
    Optional<ClusterRole> role = ClusterRole.of(state);
    if (role.filter(ClusterRole::isStandby).isPresent()) {
      return new FailoverOperation(parts, following.lag(), state, role.get(), force).prepare();
    }
    if (role.isPresent() ? !role.get().isPrimary() : parts.memory().get().standby()) {
      throw StandbyParts.refused(
          StandbySpace.obstacle(node.status())
              .orElse("this cluster is changing its role; try again shortly"));
    }
    return new TakeBackOperation(parts, force).prepare(state);
  }

  private State stateWithQuorum() throws E2dException {
    try {
      return parts.state();
    } catch (E2dException e) {
      String why =
          "this cluster would not be able to accept writes (%s); see e2d status; nothing was changed";
      throw new E2dException(
          e.code(), "standby.takeover", e.subject(), why.formatted(e.getMessage()), e);
    }
  }

  /** Plans {@link Order.Kind#FOLLOW}. */
  PreparedOperation follow(String url) throws E2dException {
    if (node.ownStore().isEmpty()) {
      throw StandbyParts.refused("a standby needs its own backup store: set snapshot.file");
    }
    if (!node.runs()) {
      throw StandbyParts.refused("etcd is not running on this node; see e2d status");
    }
    return new FollowOperation(parts).prepare(url);
  }

  boolean isStandby() {
    return parts.memory().get().standby();
  }

  /** See {@link ClientGate#admitsClients}. */
  boolean admitsClients() {
    return gate.admitsClients();
  }

  Optional<StandbyView> view() {
    return isStandby() ? Optional.of(following.lag().view(gate.isClosed())) : leading.view();
  }

  /** Stops renewing the leases. Called after the loops have stopped. */
  void close() {
    keeper.close();
  }
}
