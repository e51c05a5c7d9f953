package sh.crit.e2d.standby.internal.follow;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.standby.internal.state.ClientGate;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbySpace;
import sh.crit.e2d.standby.internal.state.StandbyStore;

/**
 * Applies the changes (incremental backups) in a primary's backup store to this standby. Not
 * thread-safe.
 *
 * <p>The standby reinitializes from a backup if changes could not be applied for a minute. It also
 * reinitializes, at most once in 10 minutes, if a lease has expired while no e2d ran. Each lease
 * gets a TTL of at least 10 seconds, so that a busy standby can renew it in time. This minimum
 * grows by a second for every 500 leases and for every 128 MiB of the database, up to a minute.
 *
 * <p>Under load, several consecutive changes are applied in one revision. Watches still see them in
 * order, but revisions and etcd's hashes differ from the primary's. Two new keys with leases never
 * share a revision, because locks depend on their order. Two changes of the same key never share
 * one either.
 */
public final class ChangeApplier {

  private static final Logger LOG = LoggerFactory.getLogger(ChangeApplier.class);

  private static final Duration FIRST_LIMIT = Duration.ofMinutes(2);

  /**
   * The maximum number of revisions per step. A chunk (an incremental backup) can take minutes to
   * apply, and the node reads its primary's heartbeat only between steps.
   */
  private static final int STEP_REVISIONS = 2000;

  /** How often the standby's etcd users are compared with the primary's while no keys change. */
  private static final Duration USERS = Duration.ofSeconds(2);

  private final StandbyParts parts;
  private final StandbySpace space;
  private final Replication.Tail tail;
  private final EtcdStandby.Mirror mirror;
  private final AtomicBoolean reading = new AtomicBoolean();

  /**
   * The timeout for reading changes. It doubles whenever it is exceeded, so that every chunk is
   * eventually read.
   */
  private Duration limit = FIRST_LIMIT;

  /** Changes that were read but not completely applied. The next step continues with them. */
  private Optional<Replication.Changes> rest = Optional.empty();

  /** The version of this standby's etcd users, which never changes; 0 until it is read. */
  private long ownUsers;

  private long comparedNanos;

  /** Whether all nodes are known to refuse clients. */
  private boolean refused;

  public ChangeApplier(StandbyParts parts, ClusterRole role) throws E2dException {
    this.comparedNanos = parts.node().longAgo();
    this.parts = parts;
    this.space = new StandbySpace(parts);
    this.tail = parts.store().replication().tail(role.source(), role.history());
    this.mirror = parts.etcd().mirror(parts.node().clientUrl());
  }

  /**
   * Returns how the standby has diverged from its primary; empty if it has not. Changes nothing.
   */
  public Optional<ClusterRole.Divergence> divergence(State state, ClusterRole role)
      throws E2dException {
    return role.divergence() != null
        ? Optional.of(role.divergence())
        : mirror.localChange(state).map(ChangeApplier::describe);
  }

  private static ClusterRole.Divergence describe(EtcdStandby.LocalChange change) {
    String key = OnlyHereList.quoted(change.key());
    return change.expired()
        ? new ClusterRole.Divergence("the lease of key " + key + " expired on this standby", false)
        : new ClusterRole.Divergence("this standby was written to, at key " + key, true);
  }

  /** Reads the next changes; see {@link Replication.Tail#after}. */
  public Optional<Replication.Changes> next(State state, ClusterRole role, boolean search)
      throws E2dException {
    StandbyStore.Call<Optional<Replication.Changes>> call =
        () -> {
          // An earlier call that timed out may still be running.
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
    long begun = parts.node().nanos();
    try {
      return parts.store().within(limit).call(role.source(), call);
    } finally {
      limit = parts.node().isOver(begun, limit) ? limit.multipliedBy(2) : limit;
    }
  }

  /**
   * Whether the primary's etcd users have changed since this standby was initialized. This detects
   * every change of users that precedes the key changes read so far.
   */
  public boolean hasOutdatedUsers(ClusterRole role) throws E2dException {
    if (role.users().outdated()) {
      return true;
    }
    comparedNanos = parts.node().nanos();
    long latest = parts.store().call(role.source(), tail::users);
    ownUsers = ownUsers == 0 ? parts.store().ownUsers() : ownUsers;
    return latest > ownUsers;
  }

  /** See {@link Replication.Tail#requireComplete}. */
  public void requireComplete() throws E2dException {
    tail.requireComplete();
  }

  /**
   * Applies the next changes, or records in the cluster's role why no more can be applied.
   *
   * @return the revision reached, which is unchanged if this step only marked the users as
   *     outdated; empty if no changes were applied
   */
  public OptionalLong step(State state, ClusterRole role, boolean search) throws E2dException {
    try {
      return take(state, role, search);
    } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
      // Report this as an ordinary failure. The same changes may cause the error again, and can
      // then only be skipped by restoring a newer backup.
      String what =
          "the changes after revision " + state.position().revision() + " cannot be applied: " + e;
      throw new E2dException(ErrorCode.FAILED, "standby.follow", role.source(), what, e);
    }
  }

  private OptionalLong take(State state, ClusterRole role, boolean search) throws E2dException {
    Optional<EtcdStandby.LocalChange> local =
        role.divergence() == null ? mirror.localChange(state) : Optional.empty();
    // Do not compact a change that was made on this standby until the role has recorded it as a
    // divergence.
    space.keep(local.map(change -> change.revision() - 1).orElse(state.revision()));
    if (role.divergence() != null || local.isPresent()) {
      stop(state, role, local.map(ChangeApplier::describe).orElse(role.divergence()));
      return OptionalLong.empty();
    }
    long wanted = state.position().revision() + 1;
    Optional<Replication.Changes> changes = rest.filter(read -> indexOf(wanted, read) >= 0);
    rest = Optional.empty();
    changes = changes.isPresent() ? changes : next(state, role, search);
    boolean compares = changes.isPresent() || parts.node().isOver(comparedNanos, USERS);
    if (compares && !role.users().outdated() && hasOutdatedUsers(role)) {
      refuseClients(state, role);
      rest = changes;
      return OptionalLong.of(state.position().revision());
    }
    return changes.isPresent() ? apply(state, role, changes.get()) : OptionalLong.empty();
  }

  private void refuseClients(State state, ClusterRole role) throws E2dException {
    if (parts.set(state, role.withOutdatedUsers())) {
      LOG.warn("this standby refuses clients, because users or roles have changed on its primary");
      parts.node().wake();
    }
  }

  /**
   * Waits until every node's cached copy of the role has expired, so that all nodes refuse clients;
   * see {@link ClientGate}.
   */
  private void awaitRefusal() throws E2dException {
    if (!refused) {
      parts.node().pause(ClientGate.VALIDITY.toMillis());
      refused = true;
    }
  }

  /**
   * Returns the index of the revision among the changes, or a negative number if it is not there.
   */
  private static int indexOf(long revision, Replication.Changes changes) {
    long index = revision - changes.revisions().get(0).number();
    return index >= 0 && index < changes.revisions().size() ? (int) index : -1;
  }

  private OptionalLong apply(State state, ClusterRole role, Replication.Changes changes)
      throws E2dException {
    if (role.users().outdated()) {
      awaitRefusal();
    }
    List<EtcdChanges.Revision> all = changes.revisions();
    int first = Math.max(0, indexOf(state.position().revision() + 1, changes));
    int end = Math.min(all.size(), first + STEP_REVISIONS);
    List<EtcdChanges.Revision> revisions = space.admit(all.subList(first, end));
    try {
      mirror.apply(state, revisions, changes.ttls());
      rest = first + revisions.size() < all.size() ? Optional.of(changes) : Optional.empty();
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
      LOG.warn("no more changes of {} are applied: {}", role.source(), KeyNames.hide(why.what()));
    }
  }

  void dropUnusedLeases(State state) throws E2dException {
    mirror.dropUnusedLeases(state);
  }
}
