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
 * Finds the revision that a cluster had before a recovery from quorum loss bumped it. The bumped
 * revision would hide that the recovery has discarded writes that were backed up.
 */
final class RecoveredRevision {
  private RecoveredRevision() {}

  /**
   * Returns the revision to compare with the cluster's last backup: the current revision or, if
   * there has been a recovery since that backup, the revision before the recovery. Returns 0 if
   * that revision is unknown because another node ran the recovery.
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
