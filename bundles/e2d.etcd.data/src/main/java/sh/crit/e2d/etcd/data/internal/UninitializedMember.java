package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/**
 * Inspects a member directory that has no write-ahead log. At its first start, etcd creates the
 * directories and an empty database, then prepares the log under a temporary name, and joins a
 * cluster only after the log has its final name. If etcd stopped before that, the directory holds
 * no data. Any other content means that the member's log was lost, or that the files are of unknown
 * origin.
 */
final class UninitializedMember {
  /**
   * The names that may exist without a log: etcd's directories, and the files in which e2d records
   * which database it trusts.
   */
  private static final Set<String> MADE_FIRST =
      Set.of("wal", "wal.tmp", "snap", "trusted", "trusted.new");

  private final MemberFiles files;

  UninitializedMember(MemberFiles files) {
    this.files = files;
  }

  DataDescriptor describe() throws IOException, CorruptDataException {
    List<String> strange = unexpectedFiles();
    if (!strange.isEmpty()) {
      return DataDescriptor.unknown(
          files.logDirectory() + ": has no log, but contains " + String.join(", ", strange));
    }
    checkDatabase();
    checkUnfinishedLog();
    return DataDescriptor.absent();
  }

  private List<String> unexpectedFiles() throws IOException {
    List<String> strange = new ArrayList<>();
    files.names().stream().filter(name -> !MADE_FIRST.contains(name)).forEach(strange::add);
    MemberFiles.list(files.logDirectory()).forEach(file -> strange.add("wal/" + name(file)));
    MemberFiles.list(files.unfinishedLog()).stream()
        .filter(file -> Segment.of(file).filter(Segment::isFirst).isEmpty())
        .forEach(file -> strange.add("wal.tmp/" + name(file)));
    MemberFiles.list(files.snapshots()).stream()
        .filter(file -> !file.equals(files.database()))
        .forEach(file -> strange.add("snap/" + name(file)));
    return strange;
  }

  private void checkDatabase() throws IOException, CorruptDataException {
    Path database = files.database();
    if (MemberFiles.exists(database) && !DatabaseReader.read(database).isPristine()) {
      throw new CorruptDataException(
          files.logDirectory(), "the log is missing, and " + database + " holds data");
    }
  }

  /**
   * Checks that the log under the temporary name has no entries. etcd may leave half-written
   * records there, but never Raft entries.
   */
  private void checkUnfinishedLog() throws IOException, CorruptDataException {
    List<Segment> segments = MemberFiles.segments(files.unfinishedLog());
    if (!segments.isEmpty() && holdsEntries(segments)) {
      throw new CorruptDataException(
          files.unfinishedLog(), "contains log entries, which an unfinished log never has");
    }
  }

  private static boolean holdsEntries(List<Segment> segments) throws IOException {
    try {
      LogSummary log = LogReader.read(segments, entry -> false);
      return log.lastIndex() > 0;
    } catch (CorruptDataException e) {
      return false;
    }
  }

  private static String name(Path file) {
    return MemberFiles.name(file);
  }
}
