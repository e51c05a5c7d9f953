package sh.crit.e2d.snapshot.internal.make;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.incremental.recorder.HistoryProbe;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Detects whether the cluster was rolled back to older data, by comparing the member with the last
 * backup before a new backup is made. Not thread-safe.
 */
final class RollbackCheck {
  private final HistoryProbe probe;
  private final OwnMember member;
  private Optional<Comparison> lastComparison = Optional.empty();

  /** The member's state when it was last found to be consistent with the backups. */
  private Origin continued = Origin.UNKNOWN;

  RollbackCheck(HistoryProbe probe) {
    this.probe = probe;
    this.member = probe.sources().member();
  }

  /**
   * Whether the member has different data than the backups at a backed-up revision. The member is
   * queried only once after each leader election.
   *
   * @param again whether to query the member again anyway, because the recorder of incremental
   *     backups has found a problem
   */
  boolean contradicts(
      Catalog catalog, Listing listing, BackupNeed.Last last, Origin now, boolean again)
      throws E2dException {
    boolean asks =
        last.keys() == OwnMember.Lineage.UNKNOWN
            && last.chain().isPresent()
            && (again || !goesOn(continued, now));
    OwnMember.Lineage found =
        asks ? probe.compare(catalog, listing, last.chain().get()) : last.keys();
    continued = found == OwnMember.Lineage.OTHER ? Origin.UNKNOWN : now;
    return found == OwnMember.Lineage.OTHER;
  }

  void noteBackup(Entry made) {
    continued = made.origin();
    lastComparison = Optional.of(new Comparison(made.id(), continued, OwnMember.Lineage.SAME));
  }

  /**
   * Whether etcd has run continuously between two states. A rollback needs a restart of etcd, which
   * shows in the Raft term, the Raft index or the etcd version.
   */
  private static boolean goesOn(Origin before, Origin now) {
    return now.clusterId() == before.clusterId()
        && now.term() == before.term()
        && now.index() >= before.index()
        && now.etcdVersion().equals(before.etcdVersion());
  }

  /** The result of comparing the member with a backup. */
  private record Comparison(String backup, Origin member, OwnMember.Lineage lineage) {
    boolean holds(Entry entry, Origin now) {
      return backup.equals(entry.id())
          && (lineage == OwnMember.Lineage.SAME ? goesOn(member, now) : now.equals(member));
    }
  }

  /**
   * Compares the member's keys with those of a backup at the same revision. An equal revision does
   * not prove equal data, because revisions are reused after a rollback. Hashing takes time, so the
   * last result is cached while it is valid.
   */
  OwnMember.Lineage keys(Entry backup, Origin now) {
    if (backup.origin().revision() != now.revision()) {
      return OwnMember.Lineage.UNKNOWN;
    }
    if (lastComparison.filter(c -> c.holds(backup, now)).isEmpty()) {
      OwnMember.Lineage lineage = member.lineage(backup, now.etcdVersion());
      lastComparison = Optional.of(new Comparison(backup.id(), now, lineage));
    }
    return lastComparison.get().lineage();
  }
}
