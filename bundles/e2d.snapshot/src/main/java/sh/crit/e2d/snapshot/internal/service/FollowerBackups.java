package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.chain.StoredReach;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.recording.RecordingCheck;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.rules.BackupPolicy;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;

/**
 * Makes backups on a follower's node if none arrive in its backup store. This happens if the
 * leader's node writes to a different directory, or to a broken one.
 *
 * <p>This class measures how long no backup has arrived, and ignores the backups' timestamps.
 * Otherwise a node whose clock is ahead would consider all backups too old, and delete them
 * according to that clock.
 *
 * <p>Calls must not overlap.
 */
public final class FollowerBackups {

  private final BackupScheduler scheduler;
  private final BackupStatus status;
  private final OwnMember member;
  private final Optional<RecordingCheck> check;
  private final BackupSettings settings;
  private final Timing timing;

  /** The ID of the newest backup at the last check; empty before the first check. */
  private Optional<String> last = Optional.empty();

  /**
   * The revision of the newest backup at the last check. If snapshot.interval is auto, this
   * includes the incremental backups that follow it.
   */
  private long reached;

  /** When the store last received a new backup or revision, or was last seen to be up to date. */
  private Duration since = Duration.ZERO;

  /** Whether the store and the cluster answered at the last check. */
  private boolean ready;

  public FollowerBackups(
      BackupScheduler scheduler,
      BackupStatus status,
      OwnMember member,
      Optional<RecordingCheck> check,
      BackupSettings settings,
      Timing timing) {
    this.check = check;
    this.scheduler = scheduler;
    this.status = status;
    this.member = member;
    this.settings = settings;
    this.timing = timing;
  }

  /**
   * Makes a backup if the last one is late.
   *
   * @param listing what is in the store now
   */
  void backUpIfLate(Listing listing) throws E2dException {
    boolean again = ready;
    // Require a quorum, because a member without one may belong to a replaced cluster.
    ready = member.catchUp();
    if (!ready || !isLate(listing)) {
      status.recordResult(Topic.FOLLOWER, "");
    } else if (again) {
      Duration begin = timing.elapsed();
      BackupView made = scheduler.stepIn(BackupCause.LEADER_LATE);
      last = Optional.of(made.id());
      reached = made.revision();
      since = begin;
    }
  }

  /**
   * Skips the next chance to make a backup. Whatever held up this node may have held up the
   * leader's node too, which should get to act first.
   */
  void skipTurn() {
    ready = false;
    status.recordResult(Topic.FOLLOWER, "");
  }

  private boolean isLate(Listing listing) throws E2dException {
    EtcdCluster.MemberStatus now = member.status();
    Optional<Entry> newest = listing.verifiedOf(now.clusterId());
    String id = newest.map(Entry::id).orElse("");
    long before = reached;
    reached = newest.map(this::reach).orElse(0L);
    boolean all = newest.isPresent() && reached == now.revision();
    boolean follows = (all || reached > before) && !lacksAuth(newest.orElseThrow());
    if (all && follows && settings.auto()) {
      status.confirmed(timing.instant());
    }
    if (follows || !last.equals(Optional.of(id))) {
      last = Optional.of(id);
      since = timing.elapsed();
      return false;
    }
    // Do not wait for the backup interval if the store is an empty directory: it may be on this
    // node's own disk, where the leader's node stores nothing.
    Duration promised =
        newest.isEmpty() && settings.isFolder() ? Duration.ZERO : settings.interval();
    Duration took = newest.map(Entry::duration).orElse(Duration.ZERO);
    return BackupPolicy.followerStepsIn(
        BackupCause.LEADER_LATE, timing.elapsed().minus(since), promised, took);
  }

  /**
   * Returns the revision that a backup reaches together with its incremental backups. Uses the last
   * result of the recording check, so that the store is not queried again.
   */
  private long reach(Entry backup) {
    return check
        .filter(any -> settings.auto())
        .map(RecordingCheck::stored)
        .filter(stored -> stored.backup().filter(e -> e.id().equals(backup.id())).isPresent())
        .map(StoredReach::revision)
        .orElse(backup.origin().revision());
  }

  /**
   * Whether etcd's users or roles have changed since a backup. False if the backup has no recorded
   * auth version, because that alone must not cause backups on this node.
   */
  private boolean lacksAuth(Entry backup) {
    return backup.origin().authVersion() != 0
        && backup.origin().lacksAuth(member.authVersion(settings.database()));
  }
}
