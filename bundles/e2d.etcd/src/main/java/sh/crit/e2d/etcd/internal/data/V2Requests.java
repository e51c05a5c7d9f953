package sh.crit.e2d.etcd.internal.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.etcd.internal.data.wal.LogEntry;
import sh.crit.e2d.etcd.internal.data.wal.LogReader;
import sh.crit.e2d.etcd.internal.data.wal.LogSnapshot;
import sh.crit.e2d.etcd.internal.data.wal.LogSummary;
import sh.crit.e2d.etcd.internal.data.wal.MalformedMessageException;
import sh.crit.e2d.etcd.internal.data.wal.MessageReader;
import sh.crit.e2d.etcd.internal.data.wal.Segment;

/**
 * Finds requests of the v2 API in the part of a log that etcd reads at a start. From 3.6 on it
 * refuses them, unless they only tell about a member or the cluster's version. 3.4 writes one each
 * time that somebody asks for its /health.
 */
public final class V2Requests {
  private static final Pattern METHOD = Pattern.compile("[A-Z]{3,8}");
  private static final Pattern ALLOWED =
      Pattern.compile("PUT /0/(?:members/[0-9a-f]{1,16}/attributes|version)");

  private V2Requests() {}

  /**
   * Reads the whole log. No etcd may run on it.
   *
   * @throws IOException if it cannot be read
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
      // etcd reports it better.
      return false;
    }
  }

  private static boolean isRefused(LogEntry entry) {
    if (entry.type() != LogEntry.NORMAL) {
      return false;
    }
    try {
      return request(entry).length > 0 && !isAllowed(entry);
    } catch (MalformedMessageException e) {
      return false;
    }
  }

  /** Whether it is a request of the v2 API that only tells about a member or the version. */
  static boolean isAllowed(LogEntry entry) throws MalformedMessageException {
    byte[] request = request(entry);
    return ALLOWED.matcher(text(field(request, 2)) + " " + text(field(request, 3))).matches();
  }

  /** The request of the v2 API, bare or wrapped; nothing for other entries. */
  private static byte[] request(LogEntry entry) throws MalformedMessageException {
    byte[] second = field(entry.data(), 2);
    return METHOD.matcher(text(second)).matches() ? entry.data() : second;
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** The content of a field; nothing if the message does not have it. */
  private static byte[] field(byte[] message, int wanted) throws MalformedMessageException {
    MessageReader reader = new MessageReader(message);
    for (int field = reader.next(); field != 0; field = reader.next()) {
      if (field == wanted) {
        return reader.bytes();
      }
    }
    return new byte[0];
  }
}
