package sh.crit.e2d.standby.internal.follow;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.etcd.client.EtcdStandby.State;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.standby.internal.state.ClusterRole;
import sh.crit.e2d.standby.internal.state.StandbyParts;

/**
 * Gives a standby its primary's etcd users by reinitializing the standby from a full backup.
 * Incremental backups do not contain users.
 */
public record NewUsers(StandbyParts parts, ClusterRole role) {
  private static final Logger LOG = LoggerFactory.getLogger(NewUsers.class);

  /** How up to date the users in the primary's newest full backup are. */
  public enum Backup {
    NO_NEWER_USERS,
    /** The backup's users are newer than the standby's, but older than the primary's. */
    NEWER_USERS,
    CURRENT_USERS
  }

  public Backup backup() throws E2dException {
    Replication.Users stored = parts.store().users(role.source());
    // A backup that does not record the version of its users is treated as current, unless the
    // store records a later version.
    if (stored.latest() != 0 && stored.backedUp() <= parts.store().ownUsers()) {
      return Backup.NO_NEWER_USERS;
    }
    return stored.backedUp() < stored.latest() ? Backup.NEWER_USERS : Backup.CURRENT_USERS;
  }

  /**
   * Begins the restore, but only from a backup that contains all of the standby's data.
   *
   * @throws E2dException PRECONDITION_FAILED if the restore is not possible now
   */
  public void startOver(State state) throws E2dException {
    long position = state.position().revision();
    Backups.Offer offer = FollowedBackups.newest(parts, role.source());
    Optional<String> objection = objection(position, offer);
    if (objection.isPresent()) {
      throw StandbyParts.refused(objection.get());
    }
    PreparedOperation restore =
        parts.node().restore(offer.id(), () -> parts.restores().reserve(state));
    LOG.warn("this standby is reinitializing from {}, to get the primary's users", role.source());
    Auditing.run(
        "reinitialize the standby from backup " + offer.id(),
        "the primary's users have changed",
        restore.action());
  }

  private Optional<String> objection(long position, Backups.Offer offer) throws E2dException {
    if (offer.revision() < position || !FollowedBackups.continues(parts, role, offer)) {
      return Optional.of("the primary's newest backup lacks data that this standby has");
    }
    return FollowedBackups.hasJumped(parts, role, position, offer)
        ? Optional.of(StandbyDuties.JUMPED)
        : Optional.empty();
  }
}
