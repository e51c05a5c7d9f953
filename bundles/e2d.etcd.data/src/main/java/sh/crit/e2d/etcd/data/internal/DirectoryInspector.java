package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSnapshot;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.etcd.data.internal.wal.SnapshotFile;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Describes a member's data from its write-ahead log, Raft snapshots and database, by the rules
 * that etcd follows at startup.
 */
final class DirectoryInspector {
  private final Path member;
  private final MemberFiles files;

  /**
   * Creates an inspector without reading any file.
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
    Start start = start(segments.get(0), snapshot, database);
    MembershipReplay membership = membership(start, database, log);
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

  /** The starting point for replaying membership changes: the members as of this log index. */
  private record Start(List<Member> members, long index) {}

  /**
   * Chooses where the replay of membership changes starts. Prefers the snapshot and the log to the
   * database, as etcd up to 3.5 does. Before etcd 3.5.20, the database keeps each member as it was
   * added, without its name or later address changes.
   */
  private Start start(Segment first, Optional<LogSnapshot> snapshot, DatabaseMetadata database)
      throws IOException {
    long index = snapshot.map(LogSnapshot::index).orElse(0L);
    if (first.firstIndex() <= index + 1) {
      if (index == 0) {
        return new Start(List.of(), 0);
      }
      List<Member> members =
          SnapshotMembers.read(
              files.snapshots().resolve(SnapshotFile.name(snapshot.orElseThrow())));
      if (!members.isEmpty()) {
        return new Start(members, index);
      }
    }
    return new Start(database.members(), database.consistentIndex());
  }

  /**
   * Replays the committed membership changes. Entries that etcd has applied count as committed,
   * even if the log's commit index is lower because of a power failure.
   */
  private MembershipReplay membership(Start start, DatabaseMetadata database, LogSummary log)
      throws CorruptDataException {
    Set<Long> accepted = new HashSet<>(database.removed());
    accepted.add(log.memberId());
    database.members().forEach(listed -> accepted.add(listed.id()));
    MembershipReplay membership =
        new MembershipReplay(start.members(), accepted, database.removed());
    long applied = Math.max(start.index(), database.consistentIndex());
    // Replay the applied entries, including those before the starting point in which members
    // publish their names. etcd never refuses such entries, and the database may lack the names.
    replay(
        membership,
        log,
        e -> e.index() <= applied && (e.index() > start.index() || e.type() == LogEntry.NORMAL));
    database.members().stream()
        .filter(Member::learner)
        .forEach(learner -> membership.markAsLearner(learner.id()));
    replay(membership, log, e -> e.index() > applied && e.index() <= log.commit());
    return membership;
  }

  private void replay(MembershipReplay membership, LogSummary log, Predicate<LogEntry> which)
      throws CorruptDataException {
    for (LogEntry entry : log.kept()) {
      if (which.test(entry)) {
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
   * Reads the database that etcd would start with. If the database is older than the newest
   * snapshot, etcd uses the database that the leader sent with that snapshot, which is stored next
   * to the old one until it is moved into place. etcd can rebuild a missing database only from a
   * log that is complete from its first entry, and only before the first snapshot.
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

  /** Describes an I/O error. The message of a file system exception is often only the path. */
  private static String reason(IOException e) {
    String kind = e.getClass().getSimpleName().replaceAll("Exception$", "");
    if (e instanceof FileSystemException f) {
      String why = f.getReason() == null ? kind : f.getReason();
      return f.getFile() + ": " + why;
    }
    return e.getMessage() == null ? kind : e.getMessage();
  }
}
