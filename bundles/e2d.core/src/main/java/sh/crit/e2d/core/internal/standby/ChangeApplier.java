package sh.crit.e2d.core.internal.standby;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.EtcdStandby;
import sh.crit.e2d.spi.etcd.EtcdStandby.State;
import sh.crit.e2d.spi.snapshot.Replication;

/** Brings the changes of one primary from its store into this cluster. One thread at a time. */
final class ChangeApplier {

  private static final Logger LOG = LoggerFactory.getLogger(ChangeApplier.class);

  private final StandbyParts parts;
  private final Replication.Tail tail;
  private final EtcdStandby.Mirror mirror;
  private final AtomicBoolean reading = new AtomicBoolean();

  ChangeApplier(StandbyParts parts, ClusterRole role) throws E2dException {
    this.parts = parts;
    this.tail = parts.store().replication().tail(role.source(), role.history());
    this.mirror = parts.etcd().mirror(parts.node().clientUrl());
  }

  /** Why the standby is not what its primary was; empty if it is. Changes nothing. */
  Optional<ClusterRole.Divergence> divergence(State state, ClusterRole role) throws E2dException {
    return role.divergence() != null
        ? Optional.of(role.divergence())
        : mirror.localChange(state).map(ChangeApplier::describe);
  }

  private static ClusterRole.Divergence describe(EtcdStandby.LocalChange change) {
    String key = OnlyHereList.quoted(change.key());
    return change.expired()
        ? new ClusterRole.Divergence("the lease of key " + key + " ran out on this standby", false)
        : new ClusterRole.Divergence("this standby was written to, at key " + key, true);
  }

  /** The next changes, as {@link Replication.Tail#after}. */
  Optional<Replication.Changes> next(State state, ClusterRole role, boolean search)
      throws E2dException {
    StandbyStore.Call<Optional<Replication.Changes>> call =
        () -> {
          // A call that has taken too long may still be under way.
          if (!reading.compareAndSet(false, true)) {
            throw new E2dException(
                ErrorCode.UNREACHABLE, "standby.follow", "", role.source() + " does not answer");
          }
          try {
            return tail.after(state.position().revision(), search);
          } finally {
            reading.set(false);
          }
        };
    return parts.store().call(role.source(), call);
  }

  /**
   * Applies the next changes, or records in the role why that ends.
   *
   * @return the revision that they lead to; empty if there were none
   */
  OptionalLong step(State state, ClusterRole role, boolean search) throws E2dException {
    Optional<ClusterRole.Divergence> found = divergence(state, role);
    if (found.isPresent()) {
      stop(state, role, found.get());
      return OptionalLong.empty();
    }
    Optional<Replication.Changes> changes = next(state, role, search);
    if (changes.isEmpty()) {
      return OptionalLong.empty();
    }
    List<EtcdChanges.Revision> revisions = changes.get().revisions();
    try {
      mirror.apply(state, revisions, changes.get().ttls());
      return OptionalLong.of(revisions.get(revisions.size() - 1).number());
    } catch (E2dException e) {
      if (e.code() != ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
      ClusterRole.Divergence misfit = new ClusterRole.Divergence(e.getMessage(), false);
      stop(state, role, divergence(parts.state(), role).orElse(misfit));
      return OptionalLong.empty();
    }
  }

  private void stop(State state, ClusterRole role, ClusterRole.Divergence why) throws E2dException {
    if (role.divergence() == null && parts.set(state, role.with(why))) {
      LOG.warn("no more changes of {} are applied: {}", role.source(), why.what());
    }
  }

  void dropUnusedLeases(State state) throws E2dException {
    mirror.dropUnusedLeases(state);
  }
}
