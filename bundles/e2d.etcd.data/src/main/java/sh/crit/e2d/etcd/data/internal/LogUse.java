package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.internal.files.NodeFiles;

/** Estimates how a member uses its write-ahead log, without reading any log entry. */
public final class LogUse {
  private static final long SEGMENT_BYTES = 64_000_000;

  private LogUse() {}

  /**
   * Whether the member is known to be the only one in its cluster, so that no other member needs
   * its log entries. etcd must not be running on these files.
   */
  public static boolean isAlone(NodeFiles files) {
    try {
      return DatabaseReader.read(files.database()).members().size() == 1;
    } catch (IOException | CorruptDataException e) {
      return false;
    }
  }

  /**
   * Estimates the size of a log entry: the size of a WAL file divided by the median number of
   * entries per file. The median is used because the index jumps after a restore or a join. Returns
   * 0 before the first file is full, or if the size is unknown.
   */
  public static long entryBytes(NodeFiles files) {
    try {
      List<Segment> segments = MemberFiles.segments(new MemberFiles(files.member()).logDirectory());
      long[] entries =
          IntStream.range(1, segments.size())
              .mapToLong(i -> segments.get(i).firstIndex() - segments.get(i - 1).firstIndex())
              .filter(count -> count > 0)
              .sorted()
              .toArray();
      return entries.length == 0 ? 0 : SEGMENT_BYTES / entries[(entries.length - 1) / 2];
    } catch (IOException e) {
      return 0;
    }
  }
}
