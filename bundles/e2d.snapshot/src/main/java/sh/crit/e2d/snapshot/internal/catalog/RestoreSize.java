package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Collection;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * How much work a restore has to do, and how long a typical machine takes for it. The assumed
 * speeds only have to be right in relation to each other, because a {@link RestorePace} scales them
 * by what a restore test measured.
 *
 * @param databaseBytes the size of the backup's database
 * @param chunks the number of objects with incremental backups (changes)
 * @param changeBytes the stored size of those objects
 */
public record RestoreSize(long databaseBytes, long chunks, long changeBytes, long revisions) {
  /** Returns the size of a restore of a full backup and the chunks that lead to the revision. */
  public static RestoreSize of(Entry base, Collection<StoredObject> chunks, long revision) {
    return new RestoreSize(
        base.databaseBytes().orElse(base.stored().bytes()),
        chunks.size(),
        chunks.stream().mapToLong(StoredObject::size).sum(),
        Math.max(0, revision - base.origin().revision()));
  }

  /** Estimates the size of a restore that applies only the first {@code count} revisions. */
  public RestoreSize first(long count) {
    double share = revisions == 0 ? 0 : (double) Math.max(0, count) / revisions;
    return new RestoreSize(
        databaseBytes,
        (long) Math.ceil(chunks * share),
        (long) (changeBytes * share),
        Math.max(0, count));
  }

  /** Whether the restore is so short that a better time estimate is not worth a store request. */
  public boolean isSmall() {
    return databaseBytes + changeBytes < 16 << 20 && chunks < 100;
  }

  long usualMillis(Phase phase) {
    return switch (phase) {
      case CHECKING -> 2 * chunks + changeBytes / 100_000 + revisions / 1000;
      case DOWNLOADING -> 100 + databaseBytes / 200_000;
      case APPLYING ->
          chunks == 0 ? 0 : 200 + (databaseBytes + changeBytes) / 300_000 + revisions / 200;
      case CREATING -> RestoreMeter.usualCreation(databaseBytes + changeBytes).toMillis();
    };
  }

  /** Returns the time for reading and applying the changes. */
  long usualChangesMillis() {
    return usualMillis(Phase.CHECKING) + usualMillis(Phase.APPLYING);
  }

  /** Returns the time for making the data directory and starting etcd, which reads all keys. */
  long usualStartMillis() {
    return usualMillis(Phase.CREATING) + 500 + databaseBytes / 500_000 + revisions / 500;
  }
}
