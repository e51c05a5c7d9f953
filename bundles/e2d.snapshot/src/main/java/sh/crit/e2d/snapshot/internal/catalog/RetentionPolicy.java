package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which backups are kept. Each period is measured back from the current time. Of each hour
 * or day, the last backup is kept.
 *
 * <p>In addition, the setting keep.changes retains the last good backup before its period begins,
 * and each later backup that has incremental backups. Backups dated in the future are kept as if
 * they were recent, but do not count towards {@code atLeast}.
 *
 * @param all how long every backup is kept
 * @param hourly how long one backup per hour is kept
 * @param daily how long one backup per day is kept
 * @param atLeast how many of the latest verified backups are kept, however old
 */
public record RetentionPolicy(Duration all, Duration hourly, Duration daily, int atLeast) {
  private static final Duration ORPHAN_AGE = Duration.ofDays(1);

  public RetentionPolicy {
    if (all.isNegative() || hourly.isNegative() || daily.isNegative()) {
      throw new IllegalArgumentException("the time to keep backups cannot be negative");
    }
    if (atLeast < 1) {
      throw new IllegalArgumentException("at least one backup must be kept, not " + atLeast);
    }
  }

  /**
   * Returns the backups to delete, latest first. Returns none while the latest backup is not
   * verified, because the earlier ones may still be needed.
   */
  public List<Entry> superfluous(Listing listing, Instant now) {
    Optional<Entry> newest = listing.best();
    // Backups dated in the future are left out here, so that they displace no other backup. They
    // are still kept, as recent ones.
    List<Entry> past =
        listing.entries().stream().filter(e -> !WrongTimes.isAhead(e.time(), now)).toList();
    if (newest.flatMap(Entry::verified).isEmpty()
        || past.isEmpty()
        || past.get(0).verified().isEmpty()) {
      return List.of();
    }
    Set<String> kept = new HashSet<>();
    kept.add(newest.get().id());
    // Keep the newest backup whose data a majority of the members agreed with. All later ones may
    // yet turn out to come from a member whose data differs.
    listing.bestFirst().stream()
        .filter(e -> e.sameTimeline(newest.get()) && !e.agreement().agreed().isEmpty())
        .findFirst()
        .ifPresent(e -> kept.add(e.id()));
    past.stream()
        .filter(e -> e.verified().isPresent())
        .sorted(Entry.LATEST_FIRST)
        .limit(atLeast)
        .forEach(e -> kept.add(e.id()));
    keepLastOfEach(listing, hourly, ChronoUnit.HOURS, now, kept);
    keepLastOfEach(listing, daily, ChronoUnit.DAYS, now, kept);
    return listing.entries().stream()
        .filter(e -> e.isDescribed() && e.newerVersion().isEmpty())
        .filter(e -> !kept.contains(e.id()) && !within(all, e, now))
        .toList();
  }

  /**
   * Returns this policy without the period in which every backup is kept, for a store that is full.
   */
  public RetentionPolicy thinned() {
    return new RetentionPolicy(Duration.ZERO, hourly, daily, atLeast);
  }

  private record Span(boolean verified, Instant begin) {}

  /**
   * Keeps the last backup of each hour or day. Each timeline is handled separately, so that a new
   * timeline's backups do not displace the old one's.
   */
  private static void keepLastOfEach(
      Listing listing, Duration age, ChronoUnit unit, Instant now, Set<String> kept) {
    Map<Span, List<Entry>> lasts = new HashMap<>();
    for (Entry entry : listing.entries().stream().sorted(Entry.LATEST_FIRST).toList()) {
      Span span = new Span(entry.verified().isPresent(), entry.time().truncatedTo(unit));
      List<Entry> later = lasts.computeIfAbsent(span, any -> new ArrayList<>());
      if (within(age, entry, now) && later.stream().noneMatch(entry::sameTimeline)) {
        later.add(entry);
        kept.add(entry.id());
      }
    }
  }

  /** Whether a backup is at most this old. A backup dated in the future counts as recent. */
  private static boolean within(Duration age, Entry entry, Instant now) {
    return !entry.time().isBefore(now.minus(age));
  }

  /** Whether an incomplete object is so old that its writer must have given up. */
  public static boolean abandoned(Instant modified, Instant now) {
    return modified.isBefore(now.minus(ORPHAN_AGE));
  }
}
