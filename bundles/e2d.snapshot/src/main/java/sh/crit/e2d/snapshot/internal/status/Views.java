package sh.crit.e2d.snapshot.internal.status;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.snapshot.BackupProblems;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.SuspectChanges;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.spi.storage.Store;

/** Converts backup store entries to the views that commands and monitoring show. */
public final class Views {
  private Views() {}

  public static BackupView of(Store store, Entry entry) {
    Report report = entry.report();
    String encryption = report.seal().map(Views::word).orElse("none");
    return of(store, entry, word(report.compression()), encryption);
  }

  /** Describes a backup, with a warning if the incremental backups after it may be wrong. */
  public static BackupView listed(Store store, Listing listing, Entry entry) {
    return withProblem(of(store, entry), SuspectChanges.after(listing, entry));
  }

  /** Describes a file that is not a backup. The compression and encryption fields are empty. */
  public static BackupView ofFile(Store store, Entry file) {
    return of(store, file, "", "");
  }

  private static BackupView of(Store store, Entry entry, String compression, String encryption) {
    Origin origin = entry.origin();
    return new BackupView(
        entry.id(),
        store.url(entry.object()),
        entry.time().toString(),
        origin.revision(),
        entry.databaseBytes().orElse(0),
        entry.stored().bytes(),
        entry.stored().sha256(),
        compression,
        encryption,
        entry.report().keyId().orElse(""),
        origin.clusterId() == 0 ? "" : HexId.format(origin.clusterId()),
        origin.etcdVersion(),
        entry.verified().map(Instant::toString).orElse(""),
        entry
            .testRestored()
            .filter(test -> test.passed() && !entry.isContradicted())
            .map(d -> d.time().toString())
            .orElse(""),
        entry.newerVersion().orElse(problem(entry)),
        origin.node(),
        origin.timeline().diverged());
  }

  private static String problem(Entry entry) {
    return entry
        .testRestored()
        .filter(test -> !test.passed())
        .map(test -> BackupProblems.TEST_FAILED + test.failure())
        .filter(failure -> entry.problem().isEmpty() || failure.endsWith(entry.problem()))
        .orElse(entry.problem());
  }

  /** Describes a backup together with its incremental backups up to the given revision. */
  public static BackupView upTo(long revision, BackupView backup) {
    return with(backup, revision, backup.problem());
  }

  /** Returns a copy of the view, with a problem appended to any that it already has. */
  public static BackupView withProblem(BackupView backup, String problem) {
    String before = backup.problem().isEmpty() ? "" : backup.problem() + "; it also ";
    return with(backup, backup.revision(), before + problem);
  }

  public static BackupView withProblem(BackupView backup, Optional<String> problem) {
    return problem.map(text -> withProblem(backup, text)).orElse(backup);
  }

  private static BackupView with(BackupView backup, long revision, String problem) {
    return new BackupView(
        backup.id(),
        backup.url(),
        backup.time(),
        revision,
        backup.size(),
        backup.storedSize(),
        backup.sha256(),
        backup.compression(),
        backup.encryption(),
        backup.keyId(),
        backup.clusterId(),
        backup.etcdVersion(),
        backup.verified(),
        backup.drilled(),
        problem,
        backup.node(),
        backup.diverged());
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
