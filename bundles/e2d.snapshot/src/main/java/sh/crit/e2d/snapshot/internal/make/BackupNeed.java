package sh.crit.e2d.snapshot.internal.make;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.rules.BackupPolicy;
import sh.crit.e2d.spi.storage.Store;

/**
 * Gathers the facts from which {@link BackupPolicy#due} decides whether a full backup is due. They
 * come from the backup store, so a restart or a new leader neither causes nor postpones a backup.
 * Not thread-safe.
 */
final class BackupNeed {
  private static final Logger LOG = LoggerFactory.getLogger(BackupNeed.class);

  /** The tolerated clock skew. A backup dated further in the future was made with a wrong clock. */
  private static final Duration CLOCKS = Duration.ofMinutes(10);

  private final BackupSettings settings;
  private final OwnMember member;
  private final InstantSource clock;
  private Expected awaited = new Expected("", 0, Instant.EPOCH);

  /**
   * A revision that the member had at the given time, and that the incremental backups after the
   * given full backup are expected to reach.
   */
  private record Expected(String backup, long revision, Instant since) {}

  BackupNeed(BackupSettings settings, OwnMember member, InstantSource clock) {
    this.settings = settings;
    this.member = member;
    this.clock = clock;
  }

  /**
   * The cluster's last usable full backup, with its incremental backups if those can be read.
   *
   * @param keys how the member's keys compare with the backup; UNKNOWN if their revisions differ
   */
  record Last(Entry backup, Optional<Chain> chain, OwnMember.Lineage keys) {}

  Optional<BackupCause> due(
      BackupCause cause, Catalog catalog, Listing listing, Optional<Last> found, Origin now)
      throws E2dException {
    if (found.isEmpty()) {
      return BackupPolicy.due(cause, Optional.empty());
    }
    Last last = found.get();
    BackupPolicy.LastBackup facts =
        new BackupPolicy.LastBackup(
            last.keys() == OwnMember.Lineage.SAME,
            last.backup().origin().index() == now.index(),
            cause == BackupCause.CHECK ? changes(listing, last, now) : Optional.empty(),
            defect(listing, last, now));
    Optional<BackupCause> due = BackupPolicy.due(cause, Optional.of(facts));
    // Whether the backup still exists is checked last, because that costs a request.
    return due.isPresent() || isThere(catalog.store(), last.backup())
        ? due
        : Optional.of(BackupCause.UNREADABLE);
  }

  private Optional<BackupPolicy.Changes> changes(Listing listing, Last last, Origin now)
      throws E2dException {
    Optional<Chain> whole =
        last.chain().filter(c -> c.reach() <= now.revision() && c.broken().isEmpty());
    if (whole.isEmpty()
        || last.keys() == OwnMember.Lineage.OTHER
        || lacksChanges(whole.get(), now)) {
      return Optional.empty();
    }
    Entry base = whole.get().base();
    return Optional.of(
        new BackupPolicy.Changes(
            whole.get().bytes(),
            base.databaseBytes().orElse(0),
            listing.entries().stream().filter(base::sameTimeline).noneMatch(this::isRecent),
            whole.get().hasChunks() && hasLostMember(base)));
  }

  private Optional<BackupCause> defect(Listing listing, Last last, Origin now) {
    Entry backup = last.backup();
    if (last.chain().filter(chain -> hasWrongTime(listing, chain)).isPresent()) {
      return Optional.of(BackupCause.WRONG_CLOCK);
    }
    if (backup.origin().lacksAuth(now.authVersion())) {
      return Optional.of(BackupCause.USERS_CHANGED);
    }
    if (backup.origin().hasOtherEtcd(now.etcdVersion())) {
      return Optional.of(BackupCause.ETCD_UPGRADED);
    }
    return backup.newerVersion().map(any -> BackupCause.UNREADABLE);
  }

  private boolean hasWrongTime(Listing listing, Chain chain) {
    Instant last = chain.time(chain.reach()).orElse(Instant.EPOCH);
    return new WrongTimes(listing, clock.instant()).needsBackup(chain.base(), last, chain.reach());
  }

  /**
   * Whether the backup can still be read from the store. A listing does not show this, because S3
   * also lists objects that a lifecycle rule has archived.
   */
  private static boolean isThere(Store store, Entry backup) throws E2dException {
    try (InputStream in = store.read(backup.object(), 0)) {
      return in.read() >= 0;
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE, ErrorCode.NOT_FOUND);
      LOG.warn("{}; taking a new backup", e.getMessage());
      return false;
    } catch (IOException e) {
      throw Failures.ofStore("snapshot.make", store.url(backup.object()), "cannot be read", e);
    }
  }

  private boolean lacksChanges(Chain chain, Origin now) {
    if (!awaited.backup().equals(chain.base().id()) || chain.reach() >= awaited.revision()) {
      awaited = new Expected(chain.base().id(), now.revision(), clock.instant());
    }
    Duration timeout = settings.interval().dividedBy(2).plus(settings.deltaInterval());
    return Duration.between(awaited.since(), clock.instant()).abs().compareTo(timeout) > 0;
  }

  private boolean isRecent(Entry backup) {
    Instant now = clock.instant();
    return backup.verified().isPresent()
        && backup.time().isAfter(now.minus(BackupPolicy.lifetime(settings.interval())))
        && backup.time().isBefore(now.plus(CLOCKS));
  }

  /**
   * Whether a member that made or confirmed the backup has left the cluster. The backup is then in
   * doubt, because that member may have been replaced for having different data, without this node
   * knowing.
   */
  private boolean hasLostMember(Entry base) throws E2dException {
    Set<Long> previous = new HashSet<>(base.agreement().agreed());
    previous.add(base.agreement().member());
    member.members().forEach(present -> previous.remove(present.id()));
    return previous.stream().anyMatch(id -> id != 0);
  }
}
