package sh.crit.e2d.etcd.data.internal;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSnapshot;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Finds v2 API requests in the part of the write-ahead log that etcd reads at startup. etcd 3.6 and
 * later refuse them, unless they only publish a member's attributes or the cluster version.
 *
 * <p>etcd 3.4 logs such a request whenever /health is called. So before an upgrade to 3.6, e2d
 * makes the old etcd write a Raft snapshot, because etcd replays only the entries after it.
 */
public final class V2Requests {
  private static final Pattern METHOD = Pattern.compile("[A-Z]{3,8}");
  private static final Pattern ALLOWED =
      Pattern.compile("PUT /0/(?:members/[0-9a-f]{1,16}/attributes|version)");

  private V2Requests() {}

  /**
   * Whether the log has requests after the newest snapshot that etcd 3.6 would refuse. Reads the
   * whole log; etcd must not be running.
   *
   * @throws IOException if the log cannot be read
   */
  public static boolean remain(NodeFiles files) throws IOException {
    MemberFiles member = new MemberFiles(files.member());
    List<Segment> segments = MemberFiles.segments(member.logDirectory());
    if (segments.isEmpty()) {
      return false;
    }
    try {
      LogSummary log = LogReader.read(segments, V2Requests::isRefused);
      long read = member.newestSnapshot(log).map(LogSnapshot::index).orElse(0L);
      return log.kept().stream().anyMatch(entry -> entry.index() > read);
    } catch (CorruptDataException e) {
      // Leave it to etcd to report the damage, because its message is better.
      return false;
    }
  }

  static boolean isRefused(LogEntry entry) {
    if (entry.type() != LogEntry.NORMAL) {
      return false;
    }
    try {
      return request(entry).length > 0 && !isAllowed(entry);
    } catch (MalformedMessageException e) {
      return false;
    }
  }

  /**
   * Whether the entry is a request of the v2 API that only publishes a member's attributes or the
   * cluster version.
   */
  static boolean isAllowed(LogEntry entry) throws MalformedMessageException {
    MessageFields request = new MessageFields(request(entry));
    return ALLOWED.matcher(request.text(2) + " " + request.text(3)).matches();
  }

  /**
   * Returns the v2 request in an entry, whether it is stored directly or wrapped in an {@code
   * InternalRaftRequest}; empty for other entries.
   */
  static byte[] request(LogEntry entry) throws MalformedMessageException {
    MessageFields fields = new MessageFields(entry.data());
    return METHOD.matcher(fields.text(2)).matches() ? entry.data() : fields.bytes(2);
  }
}
