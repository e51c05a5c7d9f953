package sh.crit.e2d.etcd.data.internal;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.LogEntry;
import sh.crit.e2d.etcd.data.internal.wal.LogReader;
import sh.crit.e2d.etcd.data.internal.wal.LogSnapshot;
import sh.crit.e2d.etcd.data.internal.wal.LogSummary;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.etcd.data.internal.wal.Segment;
import sh.crit.e2d.etcd.data.internal.wal.SnapshotFile;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.keyspace.KeyNames;

/**
 * Finds keys, users and roles of the v2 API, which prevent etcd 3.6 and later from starting. They
 * are stored in the last Raft snapshot and in the log after it, never in the database. {@code
 * etcdutl check v2store} is not used, because it also objects to deleted keys and to mere reads.
 */
public final class V2Keys {
  /**
   * Matches the paths in the v2 store that prevent etcd from starting. etcd ignores names that
   * begin with an underscore.
   */
  private static final Pattern COUNTED = Pattern.compile("/(?:1|2/[^/]+)/[^/_][^/]*");

  private static final Pattern PARENT = Pattern.compile("/1|/2(?:/[^/]+)?");

  // The field numbers of etcd's protobuf message Request.
  private static final int METHOD = 2;
  private static final int PATH = 3;
  private static final int EXPIRATION = 9;
  private static final int TIME = 15;

  /** The v2 paths found so far, each with its expiry in nanoseconds since 1970, or 0 for never. */
  private final Map<String, Long> nodes = new TreeMap<>();

  private V2Keys() {}

  /** Returns the name of one v2 key, user or role, if any exists. etcd may be running. */
  public static Optional<String> any(NodeFiles files) throws IOException, CorruptDataException {
    MemberFiles member = new MemberFiles(files.member());
    List<Segment> segments = MemberFiles.segments(member.logDirectory());
    if (segments.isEmpty()) {
      return Optional.empty();
    }
    LogSummary log = LogReader.read(segments, V2Requests::isRefused);
    Optional<LogSnapshot> snapshot = member.newestSnapshot(log);
    V2Keys keys = new V2Keys();
    try {
      if (snapshot.isPresent()) {
        keys.read(member.snapshots().resolve(SnapshotFile.name(snapshot.get())));
      }
      for (LogEntry entry : log.kept()) {
        if (entry.index() > snapshot.map(LogSnapshot::index).orElse(0L)) {
          keys.apply(new MessageFields(V2Requests.request(entry)));
        }
      }
    } catch (MalformedMessageException | IllegalStateException | DateTimeException e) {
      throw new CorruptDataException(files.member(), e.getMessage());
    }
    return keys.nodes.keySet().stream()
        .findFirst()
        .map(path -> KeyNames.text(path.substring(2).getBytes(StandardCharsets.UTF_8)));
  }

  private void read(Path snapshot) throws IOException {
    try (JsonReader json =
        new JsonReader(
            new InputStreamReader(SnapshotFile.content(snapshot), StandardCharsets.UTF_8))) {
      if (SnapshotMembers.enter(json, "Root")) {
        readNode(json, "");
      }
    }
  }

  private void readNode(JsonReader json, String path) throws IOException {
    json.beginObject();
    while (json.hasNext()) {
      String field = json.nextName();
      if (field.equals("ExpireTime") && COUNTED.matcher(path).matches()) {
        long seconds = OffsetDateTime.parse(json.nextString()).toEpochSecond();
        nodes.put(path, TimeUnit.SECONDS.toNanos(Math.max(0, seconds)));
      } else if (field.equals("Children")
          && json.peek() == JsonToken.BEGIN_OBJECT
          && (path.isEmpty() || PARENT.matcher(path).matches())) {
        json.beginObject();
        while (json.hasNext()) {
          readNode(json, path + "/" + json.nextName());
        }
        json.endObject();
      } else {
        json.skipValue();
      }
    }
    json.endObject();
  }

  /**
   * Applies a v2 request, assuming that it succeeded. Parent directories that the request creates
   * remain after their keys are deleted.
   */
  private void apply(MessageFields request) throws MalformedMessageException {
    String method = request.text(METHOD);
    String path = request.text(PATH) + (method.equals("POST") ? "/0" : "");
    Matcher top = COUNTED.matcher(path);
    if (method.equals("SYNC")) {
      long now = request.number(TIME);
      nodes.values().removeIf(end -> end != 0 && end <= now);
    } else if (method.equals("DELETE")) {
      nodes.remove(path);
    } else if (!method.equals("QGET") && top.lookingAt()) {
      nodes.put(
          top.group(),
          top.end() == path.length()
              ? request.number(EXPIRATION)
              : nodes.getOrDefault(top.group(), 0L));
    }
  }
}
