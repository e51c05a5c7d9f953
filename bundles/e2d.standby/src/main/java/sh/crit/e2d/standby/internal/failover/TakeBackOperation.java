package sh.crit.e2d.standby.internal.failover;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.standby.internal.follow.FollowOperation;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyNode;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;
import sh.crit.e2d.standby.internal.state.StandbyStore;
import sh.crit.e2d.standby.internal.state.Succession;
import sh.crit.e2d.standby.internal.state.Succession.Stage;

/**
 * Plans and carries out the operator's decision to make a fenced cluster (one whose writes a
 * failover has blocked) the primary again.
 *
 * <p>The operation is refused for 90 seconds after {@code e2d follow}, and while the database is at
 * its quota.
 */
public final class TakeBackOperation {

  private static final int ATTEMPTS = 5;

  private final StandbyParts parts;
  private final StandbyStore store;
  private final boolean force;
  private final List<String> doubts = new ArrayList<>();

  public TakeBackOperation(StandbyParts parts, boolean force) {
    this.parts = parts;
    this.store = parts.store();
    this.force = force;
  }

  public PreparedOperation prepare(State state) throws E2dException {
    Optional<StandbyStore.Read> own = read(parts.node().ownStore());
    own.ifPresent(read -> parts.memory().see(read.record()));
    StandbyMemory.Content known = parts.memory().get();
    if (!known.isStopped() && state.fences().isEmpty()) {
      throw StandbyParts.refused("this cluster is not a standby, and already accepts writes");
    }
    Succession record = known.seen();
    requireNoRestore(record);
    boolean succeeded = known.isStopped() && record.stage() != Stage.REQUESTED;
    if (succeeded && StandbySpace.isAtQuota(parts.node().status())) {
      throw StandbyParts.refused(
          "this cluster's database is full, so it would reject writes; " + StandbySpace.RAISE);
    }
    String source = succeeded ? record.successor() : "";
    Succession theirs =
        (succeeded ? read(source) : Optional.<StandbyStore.Read>empty())
            .map(StandbyStore.Read::record)
            .orElse(Succession.NONE);
    requireFree(theirs, state);
    // Keep the revision at which the two clusters diverged: the other cluster still lacks this
    // cluster's later changes.
    Optional<ClusterRole> before = ClusterRole.of(state);
    long shared =
        FollowOperation.since(record, before)
            .orElse(before.map(r -> r.takeover().ownRevision()).orElse(1L));
    ClusterRole role = ClusterRole.first(state, source, null, 0, theirs.serial(), record.id());
    return PreparedOperation.of(
        role.cluster() + " " + record.id() + " " + record.stage() + " " + doubts.size(),
        effects(record, known.isStopped()),
        () -> run(own, role, shared));
  }

  /**
   * Refuses the operation while {@code e2d follow} is in progress, because that command's restore
   * would discard writes that the cluster acknowledges in the meantime.
   */
  private void requireNoRestore(Succession record) throws E2dException {
    if (parts.restores().isRestoring(record)) {
      throw StandbyParts.refused(
          "this cluster has just received a command to follow; try again shortly");
    }
  }

  private void requireFree(Succession theirs, State state) throws E2dException {
    if (theirs.stage() != Stage.REQUESTED
        && !theirs.cluster().isEmpty()
        && !theirs.isBy(state.clusterId())) {
      throw StandbyParts.refused(
          theirs.other() + " is the primary now; to follow it: e2d follow " + theirs.successor());
    }
    if (!force && !doubts.isEmpty()) {
      throw StandbyParts.refused(
          doubts.get(0) + "; " + FailoverOperation.FORCE + " proceeds anyway");
    }
  }

  private Optional<StandbyStore.Read> read(String url) {
    try {
      return Optional.of(store.read(url));
    } catch (E2dException e) {
      doubts.add(e.getMessage());
      return Optional.empty();
    }
  }

  private List<String> effects(Succession record, boolean isKnown) {
    List<String> effects = new ArrayList<>();
    if (!isKnown) {
      effects.add("the store does not say which cluster has taken over: keep that cluster stopped");
    } else if (record.stage() == Stage.REQUESTED) {
      effects.add("the failover to " + record.other() + " is cancelled");
    } else {
      effects.add(
          "all writes that %s has acknowledged are lost here; e2d follow on that cluster lists them. To lose nothing, run e2d follow here first"
              .formatted(record.other()));
      effects.add("that cluster accepts writes until it reads its store");
      effects.add("its clients have seen higher revisions than this cluster has: restart them");
    }
    doubts.forEach(doubt -> effects.add("ignored because of --force: " + doubt));
    effects.add("this cluster accepts writes again, with its current data");
    return effects;
  }

  /**
   * Makes the cluster the primary again. The succession record is written before the fences are
   * lifted, because otherwise the other nodes would read it and fence the cluster again.
   */
  private List<String> run(Optional<StandbyStore.Read> own, ClusterRole role, long shared)
      throws E2dException {
    StandbyNode node = parts.node();
    State state = parts.state();
    if (own.isPresent()) {
      Set<Long> ids = new HashSet<>(state.fences());
      ids.add(role.supersedes());
      Succession next = own.get().record().asPrimary(role.cluster(), ids).followedAt(node.now());
      parts.memory().see(store.replace(own.get(), next));
    }
    ClusterRole.Failover failover =
        new ClusterRole.Failover(node.newId(), 0, node.now().toEpochMilli(), 0, shared, false);
    for (int attempt = 1; !set(role.with(failover), attempt == ATTEMPTS); attempt++) {
      node.pause(100);
    }
    node.wake();
    return FailoverRun.outcome(parts);
  }

  private boolean set(ClusterRole role, boolean last) throws E2dException {
    try {
      State state = parts.state();
      for (long fence : state.fences()) {
        parts.etcd().lift(parts.node().clientUrl(), fence);
      }
      return parts.set(state, role) || last;
    } catch (E2dException e) {
      if (last) {
        throw e;
      }
      return false;
    }
  }
}
