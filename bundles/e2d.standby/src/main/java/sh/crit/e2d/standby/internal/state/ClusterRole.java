package sh.crit.e2d.standby.internal.state;

import com.google.gson.JsonParseException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.snapshot.Replication;

/**
 * The role of a cluster that is, or was, a standby. It is stored in the cluster's own etcd.
 *
 * @param cluster the cluster's ID; a role with another ID came from a restored backup, and is
 *     ignored
 * @param source the URL of the primary's backup store that is, or was, followed
 * @param history the cluster and timeline whose backups are followed in that store
 * @param sourceTerm the Raft term in the backup from which the standby started; 0 if it is unknown
 * @param sourceSerial the serial of the source's succession record when the standby started; a
 *     record with a lower serial is stale
 * @param supersedes the failover ID in the cluster's own succession record that this role
 *     overrides, so that the record does not block writes
 * @param divergence why no more of the primary's changes are applied; null while they are applied
 * @param restoring when an in-place restore of this standby began, in milliseconds since 1970; 0
 *     for none
 * @param drainsTo the revision up to which a failover is applying changes; no {@link CatchUp} may
 *     begin until it is reached; 0 for none
 * @param takeover the failover that makes this cluster the primary; null for a standby
 * @param users how the cluster's etcd users and roles compare with those of its primary
 */
public record ClusterRole(
    String cluster,
    String source,
    Replication.History history,
    long sourceTerm,
    long sourceSerial,
    long supersedes,
    Divergence divergence,
    long restoring,
    long drainsTo,
    Failover takeover,
    Users users) {

  public ClusterRole {
    users = Objects.requireNonNullElse(users, new Users(false, false));
  }

  /**
   * The state of a standby's etcd users. Incremental backups contain only keys, so a standby keeps
   * the users of the full backup that it started from.
   *
   * @param outdated whether the primary has changed its users since that backup. This is written
   *     before any later change of a key is applied, and stays set for the life of the cluster
   * @param accepted whether the operator confirmed the last switchover with a plan that reported
   *     the outdated users
   */
  public record Users(boolean outdated, boolean accepted) {}

  /**
   * How a standby differs from its primary.
   *
   * @param written whether the standby may have writes that its primary lacks, in which case only
   *     an operator may replace its data
   */
  public record Divergence(String what, boolean written) {}

  /**
   * A failover by which this cluster takes over from its primary.
   *
   * @param leaseSeconds the TTL up to which leases are treated as expired; 0 after a planned
   *     failover
   * @param millis when the failover began, in milliseconds since 1970
   * @param revision the previous primary's last revision that this cluster has; 0 if it is not
   *     known
   * @param ownRevision the revision of this cluster after which the previous primary lacks its
   *     changes; 0 until clients are admitted
   * @param confirmed whether the previous primary has confirmed that it accepts no writes
   */
  public record Failover(
      long id, long leaseSeconds, long millis, long revision, long ownRevision, boolean confirmed) {

    Failover completed(long last, long own) {
      return new Failover(id, leaseSeconds, millis, last, own, confirmed);
    }

    public Failover asConfirmed() {
      return new Failover(id, leaseSeconds, millis, revision, ownRevision, true);
    }
  }

  /**
   * Returns the initial role of a cluster that begins to follow a store, or that takes the primary
   * role back from that store's cluster.
   */
  public static ClusterRole first(
      State state,
      String source,
      Replication.History history,
      long sourceTerm,
      long sourceSerial,
      long supersedes) {
    return new ClusterRole(
        HexId.format(state.clusterId()),
        source,
        history,
        sourceTerm,
        sourceSerial,
        supersedes,
        null,
        0,
        0,
        null,
        null);
  }

  /** The role of a cluster; empty if it was never a standby. */
  public static Optional<ClusterRole> of(State state) throws E2dException {
    if (state.role().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(Gsons.COMPACT.fromJson(state.role(), ClusterRole.class))
          .filter(role -> HexId.format(state.clusterId()).equals(role.cluster()));
    } catch (JsonParseException e) {
      String key = EtcdStandby.PREFIX + "role";
      throw new E2dException(
          ErrorCode.FAILED, "standby.role", key, "the key " + key + " was not written by e2d", e);
    }
  }

  public String text() {
    return Gsons.COMPACT.toJson(this);
  }

  public boolean isStandby() {
    return takeover == null;
  }

  public boolean refusesClients() {
    return isStandby() && users.outdated();
  }

  public boolean isPrimary() {
    return takeover != null && takeover.ownRevision() != 0;
  }

  public ClusterRole with(Failover next) {
    return new ClusterRole(
        cluster, source, history, sourceTerm, sourceSerial, supersedes, null, 0, 0, next, users);
  }

  public ClusterRole with(Divergence found) {
    return new ClusterRole(
        cluster,
        source,
        history,
        sourceTerm,
        sourceSerial,
        supersedes,
        found,
        restoring,
        drainsTo,
        takeover,
        users);
  }

  public ClusterRole withOutdatedUsers() {
    return with(new Users(true, users.accepted()));
  }

  public ClusterRole with(Users next) {
    return new ClusterRole(
        cluster,
        source,
        history,
        sourceTerm,
        sourceSerial,
        supersedes,
        divergence,
        restoring,
        drainsTo,
        takeover,
        next);
  }

  ClusterRole superseding(long id) {
    return new ClusterRole(
        cluster,
        source,
        history,
        sourceTerm,
        sourceSerial,
        id,
        divergence,
        restoring,
        drainsTo,
        takeover,
        users);
  }

  public ClusterRole restoringAt(Instant now) {
    return new ClusterRole(
        cluster,
        source,
        history,
        sourceTerm,
        sourceSerial,
        supersedes,
        divergence,
        now.toEpochMilli(),
        drainsTo,
        takeover,
        users);
  }

  public ClusterRole drainingTo(long revision) {
    return new ClusterRole(
        cluster,
        source,
        history,
        sourceTerm,
        sourceSerial,
        supersedes,
        divergence,
        restoring,
        revision,
        takeover,
        users);
  }
}
