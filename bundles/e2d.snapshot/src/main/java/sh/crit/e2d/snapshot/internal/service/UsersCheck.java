package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.UsersNote;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.BackupQueue;
import sh.crit.e2d.snapshot.internal.schedule.Timing;

/**
 * Brings the next full backup forward when users or roles have changed, because only full backups
 * contain them. With a fixed interval, it does so at most once per interval, and notes each change
 * in the store, so that a restore before the next backup asks the operator. One call at a time.
 */
public final class UsersCheck {
  private static final Logger LOG = LoggerFactory.getLogger(UsersCheck.class);

  private final BackupSettings settings;
  private final Catalog.Opening store;
  private final OwnMember member;
  private final BackupQueue queue;
  private final Timing timing;
  private long handledVersion;
  private Optional<Duration> lastRequest = Optional.empty();

  public UsersCheck(
      BackupSettings settings,
      Catalog.Opening store,
      OwnMember member,
      BackupQueue queue,
      Timing timing) {
    this.settings = settings;
    this.store = store;
    this.member = member;
    this.queue = queue;
    this.timing = timing;
  }

  void run() {
    long version = member.authVersion(settings.database());
    if (version == 0 || version == handledVersion) {
      return;
    }
    try {
      if (settings.auto()) {
        queue.request(BackupCause.USERS_CHANGED);
      } else if (Origin.UNKNOWN.lacksAuth(version)) {
        compareWithStore(member.origin().withAuth(version));
      }
      handledVersion = version;
    } catch (E2dException e) {
      LOG.debug("the change of users is not noted yet; the next check tries again", e);
    }
  }

  private void compareWithStore(Origin now) throws E2dException {
    try (Catalog catalog = store.open()) {
      Listing listing = catalog.listing();
      Optional<Origin> last = listing.headOf(now.clusterId()).map(Entry::origin);
      if (last.isEmpty()) {
        // The first backup may be under way with the previous users.
        queue.request(BackupCause.USERS_CHANGED);
      } else if (last.get().lacksAuth(now.authVersion())) {
        requestOncePerInterval();
        UsersNote.beforeBackup(catalog, listing, now.on(last.get().timeline()));
      }
    }
  }

  private void requestOncePerInterval() {
    Duration now = timing.elapsed();
    if (lastRequest.filter(then -> now.minus(then).compareTo(settings.interval()) < 0).isEmpty()) {
      lastRequest = Optional.of(now);
      queue.request(BackupCause.USERS_CHANGED);
    }
  }
}
