package sh.crit.e2d.snapshot.internal.make;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Origin;

/**
 * Finds the revision that a cluster had before a recovery raised it. The raised revision would
 * otherwise hide that the recovery has discarded stored writes.
 */
final class RecoveredRevision {
  private RecoveredRevision() {}

  /**
   * Returns the revision up to which a cluster shares the history of its last backup: the current
   * revision, or the one before a recovery. Returns 0 if this is unknown because another node ran
   * the recovery.
   */
  static long since(Optional<Entry> last, Origin now, NodeFiles files) {
    Origin before = last.map(Entry::origin).orElse(now);
    long recoveries = Math.round((double) (now.term() - before.term()) / RestoreTime.TERM_BUMP);
    long unknown = recoveries > 0 ? 0 : now.revision();
    try {
      List<String> noted = Files.readAllLines(files.recoveredRevision());
      boolean since = noted.size() == 2 && Long.parseLong(noted.get(1)) > before.index();
      return since && recoveries <= 1 ? Long.parseLong(noted.get(0)) : unknown;
    } catch (IOException | NumberFormatException e) {
      return unknown;
    }
  }
}
