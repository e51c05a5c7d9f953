package sh.crit.e2d.snapshot.internal.rescue;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import sh.crit.e2d.api.service.DoctorView.Result;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.spi.storage.StoreDiagnostics.Billing;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Estimates how much data full backups upload, and how much storage is still billed for deleted
 * backups.
 *
 * @param auto whether snapshot.interval is auto, so that the amount of changes decides how often a
 *     backup is made
 * @param perDay the number of full backups per day
 * @param bytes the size of the newest backup; 0 if there is none
 */
record BackupCost(boolean auto, double perDay, long bytes) {
  private static final String CHECK = "cost";
  private static final Duration DAY = Duration.ofDays(1);
  private static final double EXPENSIVE_BYTES = 1L << 40;

  /**
   * More deleted backups than this on the bill cause a warning regardless of their size, because a
   * store is usually checked while the database is still empty.
   */
  private static final long EXPENSIVE_COPIES = 1000;

  /**
   * The daily upload volume that causes a warning. A 36 MiB backup reaches it at the default
   * interval.
   */
  private static final double MUCH_PER_DAY = 10L << 30;

  /**
   * With fewer backups a day than this, {@code auto} is not suggested, because a busy cluster takes
   * several a day with {@code auto} too.
   */
  private static final double MANY_PER_DAY = 12;

  static BackupCost of(boolean auto, Duration interval, List<StoredObject> backups, Instant now) {
    long bytes =
        backups.stream()
            .max(Comparator.comparing(StoredObject::modified))
            .map(StoredObject::size)
            .orElse(0L);
    if (auto) {
      long recent = backups.stream().filter(o -> o.modified().isAfter(now.minus(DAY))).count();
      return new BackupCost(true, (double) Math.max(1, recent), bytes);
    }
    return new BackupCost(
        false, interval.isZero() ? 0 : (double) DAY.toMillis() / interval.toMillis(), bytes);
  }

  /** Suggests {@code auto} if it would upload much less than backups at the fixed interval do. */
  void checkUploads(CheckFindings findings) {
    if (!auto && perDay >= MANY_PER_DAY && perDay * bytes >= MUCH_PER_DAY) {
      findings.add(
          "uploads",
          Result.WARNING,
          "full backups of %s upload up to %s a day"
              .formatted(HumanText.size(bytes), HumanText.size((long) (perDay * bytes))),
          "set snapshot.interval to auto, unless a script needs a recent object at snapshot.file");
    }
  }

  /**
   * Adds a warning if the billing of deleted backups is expensive. Each backup counts twice,
   * because it is also copied to snapshot.file.
   */
  void check(Billing billing, CheckFindings findings) {
    long copies = Math.round(2 * perDay * billing.time().toSeconds() / DAY.toSeconds());
    double total = (double) copies * bytes;
    boolean tooFrequent = !auto && copies > EXPENSIVE_COPIES;
    if (tooFrequent || total > EXPENSIVE_BYTES) {
      String size =
          bytes == 0 ? "" : ", or " + HumanText.size((long) total) + " at their current size";
      findings.add(
          CHECK,
          Result.WARNING,
          "with %s of %s, a busy cluster pays for %s%s"
              .formatted(
                  StoreCheck.days(billing.time()),
                  billing.setting(),
                  HumanText.count(copies, "deleted backup"),
                  size),
          auto
              ? "shorten that time, or set snapshot.interval to a long duration"
              : "set snapshot.interval to auto");
    }
  }
}
