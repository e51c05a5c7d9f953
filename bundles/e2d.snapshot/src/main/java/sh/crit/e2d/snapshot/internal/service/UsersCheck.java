package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.UsersNote;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.recording.BackupDuty;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.BackupQueue;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Reacts to changes of etcd's users or roles, which incremental backups do not contain. It records
 * such a change in the backup store, so that a restore before the next full backup asks the
 * operator first. It also requests that full backup early, at most once per backup interval if the
 * interval is fixed.
 *
 * <p>Normally only the leader's node does this. If the change has locked e2d out of etcd, no node
 * knows the leader or can take a backup, so every node records the change.
 */
public final class UsersCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UsersCheck.class);
  private static final Duration TICK = Duration.ofSeconds(10);

  private final BackupSettings settings;
  private final Catalog.Opening store;
  private final OwnMember member;
  private final EtcdRestore files;
  private final BackupDuty duty;
  private final BooleanSupplier isOnDuty;
  private final BackupQueue queue;
  private final Timing timing;
  private final Loop loop = new Loop("the check of users and roles", Loop.UNLIMITED, LOG::error);
  private long handledAsLeader;
  private long handledAsFollower;
  private Optional<Duration> lastRequest = Optional.empty();

  public UsersCheck(
      BackupSettings settings,
      Catalog.Opening store,
      OwnMember member,
      EtcdRestore files,
      BackupDuty duty,
      BooleanSupplier isOnDuty,
      BackupQueue queue,
      Timing timing) {
    this.settings = settings;
    this.store = store;
    this.member = member;
    this.files = files;
    this.duty = duty;
    this.isOnDuty = isOnDuty;
    this.queue = queue;
    this.timing = timing;
  }

  public void start() {
    loop.repeatOn(timing::after, TICK, this::tick, TICK);
  }

  @Override
  public void close() {
    loop.close();
  }

  private Duration tick() {
    if (isOnDuty.getAsBoolean()) {
      check();
    }
    return TICK;
  }

  private void check() {
    long version = member.authVersion(settings.database());
    if (version == 0 || version == handledAsLeader) {
      return;
    }
    boolean hasUsers = Origin.UNKNOWN.lacksAuth(version);
    try {
      if (duty.leads()) {
        if (settings.auto()) {
          // This request only makes the periodic check run sooner. That check decides whether a
          // backup is due.
          queue.request(BackupCause.USERS_CHANGED);
        }
        if (hasUsers) {
          compareWithStore(version, !settings.auto());
        }
        handledAsLeader = version;
      } else if (version != handledAsFollower) {
        if (hasUsers && !member.catchUp()) {
          compareWithStore(version, false);
        }
        handledAsFollower = version;
      }
    } catch (E2dException e) {
      LOG.debug("the change of users is not noted yet; the next check tries again", e);
    }
  }

  private void compareWithStore(long version, boolean requestsBackup) throws E2dException {
    long cluster = clusterId();
    try (Catalog catalog = store.open()) {
      Listing listing = catalog.listing();
      Optional<Entry> last = listing.headOf(cluster);
      if (last.filter(backup -> !backup.origin().lacksAuth(version)).isPresent()) {
        return;
      }
      if (requestsBackup) {
        requestBackup(last.isPresent());
      }
      Optional<Entry> restored =
          listing
              .best()
              .filter(best -> last.equals(Optional.of(best)) && !listing.viewpoint().disowns(best));
      if (restored.isPresent()) {
        UsersNote.beforeBackup(catalog, listing, restored.get().origin().withAuth(version));
      }
    }
  }

  private long clusterId() throws E2dException {
    try {
      return member.status().clusterId();
    } catch (E2dException e) {
      try (MemberRemains data = files.remains().orElseThrow(() -> e)) {
        return data.applied().clusterId();
      }
    }
  }

  /**
   * @param extra whether the cluster already has a backup, in which case requests are rate-limited.
   *     The first backup is exempt, because one that is in progress may still have the previous
   *     users
   */
  private void requestBackup(boolean extra) {
    if (extra) {
      Duration now = timing.elapsed();
      if (lastRequest
          .filter(then -> now.minus(then).compareTo(settings.interval()) < 0)
          .isPresent()) {
        return;
      }
      lastRequest = Optional.of(now);
    }
    queue.request(BackupCause.USERS_CHANGED);
  }
}
