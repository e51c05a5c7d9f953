package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;
import sh.crit.e2d.internal.etcd.restore.SpooledChanges;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Records changes from a member's database file instead of from a watch, and appends them to a
 * chain. A chain is the sequence of changes that are stored after one full backup.
 */
public record FileRecorder(Recorder.Sources sources, MemberRemains member) {

  /**
   * Whether the member's changes at the last revision of a chain differ from the stored ones.
   * Returns false if that revision is compacted, because it cannot be compared.
   */
  public boolean contradicts(Catalog catalog, Chain chain) throws E2dException {
    Optional<Revision> stored = sources.chunks().last(catalog.store(), chain);
    return stored.isPresent()
        && !stored.get().changes().equals(read(chain.reach()).changes())
        && compacted() < chain.reach();
  }

  /**
   * Stores the changes that the chain of a backup lacks, and reads them back.
   *
   * @return false if that chain cannot be continued
   * @throws E2dException PRECONDITION_FAILED if another node has extended the chain meanwhile
   */
  public boolean append(Catalog catalog, Entry base) throws E2dException {
    if (sources.chunks().hasOtherFormThan(base)) {
      return false;
    }
    Chain chain = sources.chains().follow(catalog, base);
    if (chain.broken().isPresent()) {
      return false;
    }
    MemberRemains.Applied end = member.applied();
    Optional<OwnMember.Position> position =
        Optional.of(new OwnMember.Position(end.term(), end.index(), end.revision()));
    ChainRecording recording = new ChainRecording(chain, Optional.empty(), position);
    ChainRecording.RecentTimes times = new ChainRecording.RecentTimes();
    while (recording.reach() < end.revision()) {
      Revision next = read(recording.from());
      if (next.changes().isEmpty()) {
        return false;
      }
      recording.take(next, times);
      noteLeases(next, recording);
      if (recording.isFull() || next.number() == end.revision()) {
        // Check for a compaction after reading, because a running etcd may compact during the read.
        if (compacted() > recording.stored()) {
          return false;
        }
        recording.flushVerified(catalog, sources, position);
      }
    }
    return true;
  }

  private long compacted() throws E2dException {
    return member.records().extent().compacted();
  }

  private Revision read(long revision) throws E2dException {
    try (SpooledChanges.Builder changes =
        SpooledChanges.Builder.forRepair(sources.chunks().spool())) {
      member
          .records()
          .oldestFirst(
              revision,
              revision,
              (record, value) -> {
                changes.add(
                    record.deletion()
                        ? new Delete(record.key())
                        : new Put(
                            record.key(),
                            value.read(),
                            record.lease(),
                            record.created(),
                            record.version()));
                return true;
              });
      return new Revision(revision, member.applied().written(), changes.build());
    }
  }

  private void noteLeases(Revision revision, ChainRecording recording) throws E2dException {
    for (Change change : revision.changes()) {
      if (change instanceof Put put && put.lease() != 0 && !recording.knows(put.lease())) {
        recording.lease(put.lease(), member.grantedTtl(put.lease()));
      }
    }
  }
}
