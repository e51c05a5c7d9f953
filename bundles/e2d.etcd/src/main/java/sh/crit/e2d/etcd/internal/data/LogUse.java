package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.util.List;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.etcd.internal.data.wal.Segment;

/** What a member's files tell about its log, without reading an entry. */
public final class LogUse {
  private static final long SEGMENT_BYTES = 64_000_000;

  private LogUse() {}

  /** Whether it is known that no other member needs it. No etcd may run on the files. */
  public static boolean isAlone(NodeFiles files) {
    try {
      return DatabaseReader.read(files.database()).members().size() == 1;
    } catch (IOException | CorruptDataException e) {
      return false;
    }
  }

  /**
   * Returns the average size of its entries; 0 before its first file is full, or if it is unknown.
   */
  public static long entryBytes(NodeFiles files) {
    try {
      List<Segment> segments = MemberFiles.segments(new MemberFiles(files.member()).logDirectory());
      int full = segments.size() - 1;
      long entries = full < 1 ? 0 : segments.get(full).firstIndex() - segments.get(0).firstIndex();
      return entries <= 0 ? 0 : full * SEGMENT_BYTES / entries;
    } catch (IOException e) {
      return 0;
    }
  }
}
