package sh.crit.e2d.internal.node;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.node.NodeStatusView.Report;
import sh.crit.e2d.internal.node.NodeStatusView.SnapshotView;
import sh.crit.e2d.internal.notice.Notice;

/**
 * The part of a {@link NodeStatusView} that concerns one of two backup stores. The components have
 * the same meaning as there.
 *
 * @param name the store's URL without its query
 */
public record StoreStatus(
    String name,
    Optional<SnapshotView> lastSnapshot,
    BackupHealth backups,
    Optional<Long> rpoSeconds,
    Optional<CompanionView> companion,
    List<Notice> codedWarnings,
    List<Report> reports) {
  /** Returns a copy with this state of the backups. */
  public StoreStatus with(BackupHealth health, Optional<Long> rpo) {
    return new StoreStatus(name, lastSnapshot, health, rpo, companion, codedWarnings, reports);
  }
}
