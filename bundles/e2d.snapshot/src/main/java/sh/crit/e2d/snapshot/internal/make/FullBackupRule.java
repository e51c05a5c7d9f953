package sh.crit.e2d.snapshot.internal.make;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.delta.Chain;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Decides with {@code snapshot.interval: auto} whether a backup and its changes still do. It goes
 * by the store, so a restart or a new leader neither causes a backup nor puts one off. One call at
 * a time.
 *
 * <p>The sizes of the backup and its changes are both measured before compression and encryption.
 * The check runs every 5 minutes, or at twice deltaInterval if that is 5 minutes or more.
 */
public final class FullBackupRule {
  /** Fewer changes are restored in a moment, however small the database is. */
  private static final long MIN_BYTES = 16 << 20;

  /** A backup from further in the future was made by a wrong clock. */
  private static final Duration CLOCKS = Duration.ofMinutes(10);

  private final BackupSettings settings;
  private final OwnMember member;
  private final InstantSource clock;
  private Expected awaited = new Expected("", 0, Instant.EPOCH);

  /** A revision that the member had at that time, and that is to follow that backup. */
  private record Expected(String backup, long revision, Instant since) {}

  FullBackupRule(BackupSettings settings, OwnMember member, InstantSource clock) {
    this.settings = settings;
    this.member = member;
    this.clock = clock;
  }

  /** The age at which a backup is renewed. It leaves room for the time until the next check. */
  public static Duration lifetime(Duration interval) {
    return Duration.ofDays(1).minus(interval.multipliedBy(2));
  }

  /**
   * Returns why a full backup is due; empty if none is.
   *
   * @param chain the cluster's newest backup with its changes
   */
  Optional<String> reason(Listing listing, Chain chain, Origin now) throws E2dException {
    Entry base = chain.base();
    if (chain.broken().isPresent() || lacksChanges(chain, now)) {
      return Optional.of("the stored changes are incomplete");
    }
    // Both sizes are those before compression and encryption.
    if (chain.bytes() >= Math.max(MIN_BYTES, base.databaseBytes().orElse(0) / 2)) {
      return Optional.of("the changes have reached half the size of the last one");
    }
    if (listing.entries().stream().filter(base::sameTimeline).noneMatch(this::isRecent)) {
      return Optional.of("the last one is a day old");
    }
    return chain.leads() && hasLostMember(base)
        ? Optional.of("a member that may have recorded changes has left")
        : Optional.empty();
  }

  /** Whether a clock that was ahead has stored the latest state. This holds for any interval. */
  boolean needsRightTime(Listing listing, Optional<Chain> newest) {
    WrongTimes times = new WrongTimes(listing, clock.instant());
    return newest
        .filter(
            c -> times.needsBackup(c.base(), c.time(c.reach()).orElse(Instant.EPOCH), c.reach()))
        .isPresent();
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
        && backup.time().isAfter(now.minus(lifetime(settings.interval())))
        && backup.time().isBefore(now.plus(CLOCKS));
  }

  /** It may have been replaced because its data differed, which this node need not have heard. */
  private boolean hasLostMember(Entry base) throws E2dException {
    Set<Long> former = new HashSet<>(base.agreement().agreed());
    former.add(base.agreement().member());
    member.members().forEach(present -> former.remove(present.id()));
    return former.stream().anyMatch(id -> id != 0);
  }
}
