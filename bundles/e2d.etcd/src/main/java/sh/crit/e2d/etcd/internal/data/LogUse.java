package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.util.List;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.etcd.internal.data.wal.Segment;

/**
 * What a member's files tell about its log.
 *
 * @param alone whether no other member needs it
 * @param entryBytes the average size of its latest entries; 0 before its first file is full
 */
public record LogUse(boolean alone, long entryBytes) {
  private static final long SEGMENT_BYTES = 64_000_000;

  /** Reads no entry. Files that cannot be read tell nothing. */
  public static LogUse of(NodeFiles files) {
    try {
      List<Segment> segments = MemberFiles.segments(new MemberFiles(files.member()).logDirectory());
      int full = segments.size() - 1;
      long entries = full < 1 ? 0 : segments.get(full).firstIndex() - segments.get(0).firstIndex();
      return new LogUse(
          DatabaseReader.read(files.database()).members().size() == 1,
          entries <= 0 ? 0 : full * SEGMENT_BYTES / entries);
    } catch (IOException | CorruptDataException e) {
      return new LogUse(false, 0);
    }
  }
}
