package sh.crit.e2d.etcd.restore.internal;

import com.google.protobuf.CodedOutputStream;
import io.etcd.jetcd.api.AlarmMember;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.AlarmRequest.AlarmAction;
import io.etcd.jetcd.api.AlarmType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.ClusterVersion;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.AuthReader;
import sh.crit.e2d.etcd.data.internal.DatabaseMetadata;
import sh.crit.e2d.etcd.data.internal.DatabaseReader;
import sh.crit.e2d.etcd.data.internal.LiveFile;
import sh.crit.e2d.etcd.data.internal.MemberFiles;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.etcd.data.internal.wal.RequestAppender;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.restore.MemberRemains.Applied;

/**
 * The committed entries of a member's Raft log that are not yet applied to its database, and the
 * log position that the database has reached. Entries that the log does not show as committed are
 * left out, because a leader may have replaced them. If the member is the only voter, all its
 * entries count as committed.
 */
public final class Backlog {
  /** Fields of etcd's message InternalRaftRequest. */
  private static final int ALARM = 10;

  private static final int HEADER = 100;

  /**
   * The request fields for membership and version changes. Such requests are skipped, because the
   * temporary etcd that applies the backlog forms a different cluster.
   */
  private static final int[] OF_CLUSTER = {1300, 1301, 1302, 9900};

  private final Path database;
  private final Applied applied;
  private final List<LogEntry> entries;

  private Backlog(Path database, Applied applied, List<LogEntry> entries) {
    this.database = database;
    this.applied = applied;
    this.entries = entries;
  }

  /** Reads the backlog from etcd's member directory; empty if the directory has no log. */
  public static Optional<Backlog> read(Path member)
      throws IOException, CorruptDataException, E2dException {
    MemberFiles files = new MemberFiles(member);
    List<Segment> segments = MemberFiles.segments(files.logDirectory());
    Path path = files.database();
    if (segments.isEmpty()) {
      return Optional.empty();
    }
    DatabaseMetadata database = metadata(path);
    long index = database.consistentIndex();
    int begun = (int) segments.stream().filter(s -> s.firstIndex() <= index).count();
    LogSummary log =
        LogReader.read(
            segments.subList(Math.max(0, begun - 1), segments.size()), e -> e.index() > index);
    Applied applied =
        new Applied(
            log.clusterId(),
            log.memberId(),
            database.removed().contains(log.memberId())
                || database.members().stream().anyMatch(m -> m.id() == log.memberId()),
            database.term() == 0 ? log.lastTerm() : database.term(),
            index,
            database.revision(),
            AuthReader.version(path),
            ClusterVersion.of(path),
            Files.getLastModifiedTime(path).toInstant());
    return Optional.of(new Backlog(path, applied, committed(database, log)));
  }

  private static List<LogEntry> committed(DatabaseMetadata database, LogSummary log) {
    long index = database.consistentIndex();
    List<LogEntry> entries = new ArrayList<>();
    long commit = isAlone(database, log) ? log.lastIndex() : log.commit();
    for (LogEntry entry : log.kept()) {
      // Stop at a gap in the indexes. A gap means that the member has received a snapshot from the
      // leader, but has not installed it.
      if (entry.index() <= commit && entry.index() == index + entries.size() + 1) {
        entries.add(entry);
      }
    }
    return entries;
  }

  private static boolean isAlone(DatabaseMetadata database, LogSummary log) {
    List<Long> voters =
        database.members().stream().filter(m -> !m.learner()).map(Member::id).toList();
    return voters.equals(List.of(log.memberId()))
        && log.kept().stream().allMatch(entry -> entry.type() == LogEntry.NORMAL);
  }

  private static DatabaseMetadata metadata(Path path) throws IOException {
    return LiveFile.read(path, (file, bytes) -> new DatabaseReader(path).read(file.root()));
  }

  /**
   * Returns the index of the last entry that was applied to the database of an etcd that may be
   * running.
   */
  public static long appliedIndex(Path database) throws IOException {
    return metadata(database).consistentIndex();
  }

  public Applied applied() {
    return applied;
  }

  /**
   * Returns the state of a database copy that has this backlog applied. The term and index refer to
   * the original member's log.
   */
  public Applied appliedIn(Path copy) throws IOException, E2dException {
    LogEntry last = entries.get(entries.size() - 1);
    return new Applied(
        applied.clusterId(),
        applied.memberId(),
        applied.admitted(),
        last.term(),
        last.index(),
        metadata(copy).revision(),
        AuthReader.version(copy),
        applied.clusterVersion(),
        applied.written());
  }

  public boolean hasRequests() throws CorruptDataException {
    return !requests().isEmpty();
  }

  private List<byte[]> requests() throws CorruptDataException {
    List<byte[]> requests = new ArrayList<>();
    for (LogEntry entry : entries) {
      try {
        if (entry.type() == LogEntry.NORMAL && concernsData(new MessageFields(entry.data()))) {
          requests.add(entry.data());
        }
      } catch (MalformedMessageException e) {
        throw new CorruptDataException(database, "entry " + entry.index() + ": " + e.getMessage());
      }
    }
    return requests;
  }

  private static boolean concernsData(MessageFields request) throws MalformedMessageException {
    for (int field : OF_CLUSTER) {
      if (!request.repeated(field).isEmpty()) {
        return false;
      }
    }
    return !request.repeated(HEADER).isEmpty();
  }

  /**
   * Appends the backlog's requests to the log of a member that was restored from the database.
   *
   * @return the index that the restored member's database reaches when it has applied them all
   */
  public long appendTo(Path member) throws IOException, CorruptDataException {
    List<byte[]> all = new ArrayList<>();
    // Raise the alarms again: a restore drops them, and etcd would then accept writes that it had
    // refused.
    for (byte[] raised : alarms()) {
      all.add(alarm(AlarmAction.ACTIVATE, AlarmMember.parseFrom(raised)));
    }
    all.addAll(requests());
    // Raise and disarm a dummy alarm, because etcd saves its applied index only with a change, and
    // the last request may change nothing.
    AlarmMember nobody =
        AlarmMember.newBuilder().setMemberID(1).setAlarm(AlarmType.NOSPACE).build();
    all.add(alarm(AlarmAction.ACTIVATE, nobody));
    all.add(alarm(AlarmAction.DEACTIVATE, nobody));
    // Add one more entry, because etcd 3.4 saves the applied index only with a snapshot, and takes
    // no snapshot for a single entry.
    all.add(alarm(AlarmAction.DEACTIVATE, nobody));
    List<Segment> segments = MemberFiles.segments(new MemberFiles(member).logDirectory());
    return RequestAppender.append(LogReader.read(segments, entry -> false), all) - 1;
  }

  private List<byte[]> alarms() throws IOException, CorruptDataException {
    List<byte[]> alarms = new ArrayList<>();
    try (BoltFile file = BoltFile.open(database)) {
      Optional<BoltBucket> bucket = file.root().bucket("alarm");
      if (bucket.isPresent()) {
        bucket.get().forEach((key, value) -> alarms.add(key));
      }
    }
    return alarms;
  }

  private static byte[] alarm(AlarmAction action, AlarmMember alarm) throws IOException {
    ByteArrayOutputStream message = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(message);
    out.writeMessage(
        ALARM,
        AlarmRequest.newBuilder()
            .setAction(action)
            .setMemberID(alarm.getMemberID())
            .setAlarmValue(alarm.getAlarmValue())
            .build());
    out.writeByteArray(HEADER, new byte[0]);
    out.flush();
    return message.toByteArray();
  }
}
