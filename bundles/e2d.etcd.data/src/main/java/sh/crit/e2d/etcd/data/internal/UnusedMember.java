package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.etcd.data.internal.wal.Segment;

/**
 * Proves from a member's write-ahead log that it was always the only member, and that no client
 * wrote to it. The revision cannot prove this: users, roles and leases do not change the revision,
 * and the log may be ahead of the database.
 */
final class UnusedMember {
  /**
   * The fields of etcd's {@code InternalRaftRequest} that change nothing for clients: ID,
   * compaction, alarm, header, status of authentication, cluster's version, member's attributes.
   */
  private static final Set<Integer> HOUSEKEEPING = Set.of(1, 7, 10, 100, 1013, 1300, 1301);

  private UnusedMember() {}

  /**
   * Whether the member is provably unused. Reads the whole log, which must reach back to the
   * bootstrap of an empty cluster.
   */
  static boolean isProven(MemberFiles member) throws IOException, CorruptDataException {
    List<Segment> segments = MemberFiles.segments(member.logDirectory());
    if (segments.size() != 1 || segments.get(0).sequence() != 0) {
      return false;
    }
    LogSummary log = LogReader.read(segments, UnusedMember::isUse);
    // Also rule out a restored member, whose log begins with a snapshot at an index above 0.
    return log.kept().isEmpty() && log.snapshots().stream().allMatch(each -> each.index() == 0);
  }

  private static boolean isUse(LogEntry entry) {
    if (entry.type() != LogEntry.NORMAL) {
      return entry.index() > 1;
    }
    try {
      return !V2Requests.isAllowed(entry) && !new MessageFields(entry.data()).hasOnly(HOUSEKEEPING);
    } catch (MalformedMessageException e) {
      return true;
    }
  }
}
