package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Comparator;
import java.util.Optional;
import sh.crit.e2d.internal.snapshot.BackupProblems;

/**
 * Warns about incremental backups (changes) that may have been recorded from a member while its
 * data differed from the majority's. The operator may still choose to restore them, because most of
 * them are correct, and they may be the only copy of those writes.
 *
 * <p>A plain put takes its value from the request, so it is correct even on a damaged leader. A
 * change can be wrong or missing wherever etcd consults its own data. This applies to a transaction
 * that compares a damaged key, and to a put with ignore_value or ignore_lease. It applies to a
 * delete, or a lease's expiry or revocation, if the member lacks a key or has an extra one. It also
 * applies when the recording catches up by reading the damaged database.
 *
 * <p>Such changes cannot be distinguished from the others. All changes are therefore marked as
 * suspect, from the last backup at which the member agreed with the majority to the next good
 * backup. The exception is a backup since which another member has been the leader, without an
 * election.
 */
public final class SuspectChanges {
  private SuspectChanges() {}

  /** Returns a warning if the changes between a backup and the next good backup are suspect. */
  public static Optional<String> after(Listing listing, Entry base) {
    if (!base.hasSuspectChanges()) {
      return Optional.empty();
    }
    String end =
        listing.entries().stream()
            .filter(e -> e.sameTimeline(base) && e.problem().isEmpty())
            .map(SuspectChanges::revision)
            .filter(next -> next > revision(base))
            .min(Comparator.naturalOrder())
            .map(next -> "to " + next)
            .orElse("on");
    return Optional.of(warning(base, end));
  }

  /**
   * Returns the earliest backup whose suspect changes would be applied by a restore from {@code
   * base} up to revision {@code last}.
   */
  public static Optional<Entry> firstUsed(Listing listing, Entry base, long last) {
    return listing.entries().stream()
        .filter(e -> e.hasSuspectChanges() && revision(e) < last)
        .filter(
            e -> e.id().equals(base.id()) || (e.sameTimeline(base) && revision(e) > revision(base)))
        .min(Comparator.comparingLong(SuspectChanges::revision));
  }

  /** Returns the warning for the changes from the given backup up to a revision. */
  public static String upTo(Entry first, long last) {
    return warning(first, "to " + last);
  }

  private static long revision(Entry backup) {
    return backup.origin().revision();
  }

  private static String warning(Entry backup, String end) {
    return BackupProblems.SUSPECT_CHANGES
        + "those from revision %s %s may come from member %s, whose data differed"
            .formatted(revision(backup) + 1, end, backup.agreement().suspect());
  }
}
