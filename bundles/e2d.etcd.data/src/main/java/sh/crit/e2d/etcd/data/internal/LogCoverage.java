package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.Segment;

/**
 * Compares a member's write-ahead log with its database, to detect that etcd ran with its log in
 * another directory ({@code --wal-dir}).
 */
public final class LogCoverage {
  private LogCoverage() {}

  /**
   * Whether the database has applied entries that the log lacks. Reads the whole log. Returns false
   * for unreadable data, which {@code DirectoryInspector} reports in more detail.
   */
  public static boolean isBehindDatabase(Path member) {
    MemberFiles files = new MemberFiles(member);
    try {
      List<Segment> segments = MemberFiles.segments(files.logDirectory());
      long logged = segments.isEmpty() ? 0 : LogReader.read(segments, entry -> false).lastIndex();
      return DatabaseReader.read(files.database()).consistentIndex() > logged;
    } catch (IOException | CorruptDataException e) {
      return false;
    }
  }
}
