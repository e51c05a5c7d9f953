package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.etcd.internal.data.wal.LogEntry;
import sh.crit.e2d.etcd.internal.data.wal.LogReader;
import sh.crit.e2d.etcd.internal.data.wal.LogSnapshot;
import sh.crit.e2d.etcd.internal.data.wal.LogSummary;
import sh.crit.e2d.etcd.internal.data.wal.MalformedMessageException;
import sh.crit.e2d.etcd.internal.data.wal.Segment;
import sh.crit.e2d.etcd.internal.data.wal.SnapshotFile;

/**
 * Describes member data from its log, snapshots and database, by the rules that etcd follows at a
 * start.
 */
final class DirectoryInspector {
  private final Path member;
  private final MemberFiles files;

  /**
   * Reads nothing yet.
   *
   * @param member etcd's member directory, which need not exist
   */
  DirectoryInspector(Path member) {
    this.member = member;
    this.files = new MemberFiles(member);
  }

  DataDescriptor inspect() {
    try {
      if (!MemberFiles.isDirectory(member)) {
        return DataDescriptor.absent();
      }
      List<Segment> segments = MemberFiles.segments(files.logDirectory());
      return segments.isEmpty() ? new UninitializedMember(files).describe() : describe(segments);
    } catch (CorruptDataException e) {
      return DataDescriptor.corrupt(e.getMessage());
    } catch (IOException e) {
      return DataDescriptor.unknown("cannot be read: " + reason(e));
    }
  }

  private DataDescriptor describe(List<Segment> segments) throws IOException, CorruptDataException {
    LogSummary log = LogReader.read(segments, MembershipReplay::concernedBy);
    Optional<LogSnapshot> snapshot = files.newestSnapshot(log);
    DatabaseMetadata database = database(segments.get(0), snapshot);
    Set<Long> real = new HashSet<>(Set.of(log.memberId()));
    database.members().forEach(listed -> real.add(listed.id()));
    // Later membership changes must be in the log.
    if (snapshot.isPresent() && segments.get(0).firstIndex() <= snapshot.get().index() + 1) {
      Path file = files.snapshots().resolve(SnapshotFile.name(snapshot.get()));
      database = database.of(SnapshotMembers.read(file));
      database.members().forEach(listed -> real.add(listed.id()));
    }
    MembershipReplay membership = membership(database, log, real);
    return new DataDescriptor(
        DataDescriptor.State.INTACT,
        log.clusterId(),
        log.memberId(),
        membership.find(log.memberId()).map(Member::name).orElse(""),
        Math.max(log.term(), database.term()),
        log.lastTerm(),
        log.lastIndex(),
        database.revision(),
        membership.sorted(),
        "");
  }

  /**
   * Replays the whole remaining log, including what the database should already have: etcd before
   * 3.5.20 does not store there what members publish. Applied entries were committed, even if a
   * power failure lost the log's record of that.
   */
  private MembershipReplay membership(DatabaseMetadata database, LogSummary log, Set<Long> real)
      throws CorruptDataException {
    MembershipReplay membership = new MembershipReplay(database);
    replay(membership, log, 0, database.consistentIndex());
    membership.dropUnknown(real);
    replay(membership, log, database.consistentIndex(), log.commit());
    membership.dropDoubles(real);
    return membership;
  }

  private void replay(MembershipReplay membership, LogSummary log, long after, long upTo)
      throws CorruptDataException {
    for (LogEntry entry : log.kept()) {
      if (entry.index() > after && entry.index() <= upTo) {
        try {
          membership.apply(entry);
        } catch (MalformedMessageException e) {
          throw new CorruptDataException(
              files.logDirectory(), "entry " + entry.index() + ": " + e.getMessage());
        }
      }
    }
  }

  /**
   * Finds the database on which etcd would start. A snapshot that was received but not yet moved
   * into place lies beside the old database and takes precedence. If neither exists, only a log
   * that is complete from its first entry can replace the database, and etcd allows that only
   * before the first snapshot.
   */
  private DatabaseMetadata database(Segment first, Optional<LogSnapshot> snapshot)
      throws IOException, CorruptDataException {
    Path path = files.database();
    DatabaseMetadata current =
        MemberFiles.exists(path) ? DatabaseReader.read(path) : DatabaseMetadata.EMPTY;
    if (snapshot.isPresent() && current.consistentIndex() < snapshot.get().index()) {
      Path received = files.snapshots().resolve(SnapshotFile.databaseName(snapshot.get()));
      if (!MemberFiles.exists(path) || !MemberFiles.exists(received)) {
        throw gap(path, current, snapshot.get().index());
      }
      return DatabaseReader.read(received);
    }
    if (current.consistentIndex() + 1 < first.firstIndex()) {
      throw gap(path, current, first.firstIndex() - 1);
    }
    return current;
  }

  private static CorruptDataException gap(Path path, DatabaseMetadata current, long needed) {
    return new CorruptDataException(
        path,
        current.equals(DatabaseMetadata.EMPTY)
            ? "is missing or empty, and etcd cannot rebuild what was applied up to entry " + needed
            : "was applied up to entry "
                + current.consistentIndex()
                + ", and what follows up to "
                + needed
                + " is missing");
  }

  /** File system exceptions have only the path as their message. */
  private static String reason(IOException e) {
    String kind = e.getClass().getSimpleName().replaceAll("Exception$", "");
    if (e instanceof FileSystemException f) {
      String why = f.getReason() == null ? kind : f.getReason();
      return f.getFile() + ": " + why;
    }
    return e.getMessage() == null ? kind : e.getMessage();
  }
}
