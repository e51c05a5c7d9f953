package sh.crit.e2d.testkit.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import sh.crit.e2d.testkit.cloud.LocalApi.Asked;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/**
 * The container {@code backups} of a Swift with static large objects; see {@link FakeOpenStack}.
 */
public final class FakeSwift {
  private static final String CONTAINER = "/backups";
  private static final int PAGE = 3;

  private final NavigableMap<String, Item> items = new TreeMap<>();
  private NavigableMap<String, Item> listed = items;

  /** How far the clock is ahead. */
  public volatile Duration ahead = Duration.ZERO;

  /** The most segments of a manifest; 0 for a server without the middleware. */
  public volatile int segments = 1000;

  /**
   * Whether it behaves as Ceph's gateway ({@code rgw_op.cc}, {@code rgw_rest_swift.cc}). That one
   * stores a manifest with its own length and with the hash of no content, lists these, and
   * compares If-Match with that hash. It ignores If-None-Match in writes, takes an inner manifest
   * for an ordinary segment, and cuts times off at seconds.
   */
  public volatile boolean ceph;

  /** {@code parts} is null unless it is a manifest. */
  private record Item(
      ByteBuffer data,
      List<String> parts,
      String etag,
      Instant time,
      String type,
      Map<String, String> meta) {}

  private record Part(String path, String etag, @SerializedName("size_bytes") Long size) {}

  FakeSwift() {}

  /** Returns the names of all objects, with segments. */
  public synchronized List<String> keys() {
    return List.copyOf(items.keySet());
  }

  /** Returns the content of an object. */
  public synchronized byte[] bytes(String key) {
    return content(items.get(key)).orElseThrow();
  }

  /** Deletes an object behind the back of its writer. */
  public synchronized void lose(String key) {
    items.remove(key);
  }

  /** Removes the metadata of an object, as a POST does. */
  public synchronized void post(String key) {
    items.get(key).meta().clear();
  }

  /** Keeps the list as it is now, as when the container's servers miss their updates. */
  public synchronized void freezeList() {
    listed = new TreeMap<>(items);
  }

  synchronized Told answer(Asked request, String path) {
    if (path.equals(CONTAINER)) {
      return list(request.query);
    }
    if (!path.startsWith(CONTAINER + "/")) {
      return Told.of(404, "");
    }
    String key = key(path);
    if (request.method.equals("PUT")) {
      return put(request, key);
    }
    Item item = request.method.equals("DELETE") ? items.remove(key) : items.get(key);
    if (item == null) {
      return Told.of(404, "");
    }
    return request.method.equals("DELETE") ? Told.of(204, "") : get(request, item);
  }

  private static String key(String path) {
    return path.substring(CONTAINER.length() + 1);
  }

  private Told list(Map<String, String> query) {
    List<Map<String, Object>> page = new ArrayList<>();
    for (Map.Entry<String, Item> each : listed.tailMap(query.get("marker"), false).entrySet()) {
      Item item = each.getValue();
      if (each.getKey().startsWith(query.get("prefix")) && page.size() < PAGE) {
        Map<String, Object> entry = new HashMap<>(Map.of("name", each.getKey()));
        entry.put("bytes", size(item));
        entry.put("hash", ceph ? storedTag(item) : md5(item.data().array()));
        entry.put("content_type", item.type());
        entry.put("last_modified", item.time().toString().replace("Z", ceph ? "Z" : ""));
        entry.put("slo_etag", item.parts() == null || ceph ? null : '"' + item.etag() + '"');
        page.add(entry);
      }
    }
    Told told = Told.of(200, page);
    return ceph ? told.with("X-Container-Bytes-Used-Actual", "4096") : told;
  }

  private int size(Item item) {
    return ceph ? item.data().capacity() : content(item).map(bytes -> bytes.length).orElse(0);
  }

  private String storedTag(Item item) {
    return ceph && item.parts() != null ? md5(new byte[0]) : item.etag();
  }

  private Told get(Asked request, Item item) {
    String match = request.header("If-Match").replace("\"", "");
    if (!match.isEmpty() && !match.equals(storedTag(item))) {
      return Told.of(412, "");
    }
    Optional<byte[]> content = content(item);
    if (content.isEmpty() && request.method.equals("GET")) {
      return Told.of(409, "");
    }
    byte[] bytes = content.orElse(new byte[1]);
    String range = request.header("Range").replaceAll("[^0-9]", "");
    Told told =
        range.isEmpty()
            ? new Told(200, bytes)
            : new Told(206, Arrays.copyOfRange(bytes, Integer.parseInt(range), bytes.length));
    item.meta().forEach(told::with);
    return described(
        item.parts() == null ? told : told.with("X-Static-Large-Object", "True"), item);
  }

  private Told described(Told told, Item item) {
    Instant second = item.time().plusNanos(ceph ? 0 : 999_999_999).truncatedTo(ChronoUnit.SECONDS);
    return told.with("Etag", item.parts() == null ? item.etag() : '"' + item.etag() + '"')
        .with(
            "Last-Modified",
            DateTimeFormatter.RFC_1123_DATE_TIME.format(second.atOffset(ZoneOffset.UTC)));
  }

  private Optional<byte[]> content(Item item) {
    if (item == null || item.parts() == null) {
      return Optional.ofNullable(item).map(plain -> plain.data().array());
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String part : item.parts()) {
      Optional<byte[]> bytes =
          ceph
              ? Optional.ofNullable(items.get(part)).map(segment -> segment.data().array())
              : content(items.get(part));
      if (bytes.isEmpty()) {
        return bytes;
      }
      all.writeBytes(bytes.get());
    }
    return Optional.of(all.toByteArray());
  }

  private Told put(Asked request, String key) {
    if (!ceph && request.header("If-None-Match").equals("*") && items.containsKey(key)) {
      return Told.of(412, "");
    }
    String from = URLDecoder.decode(request.header("X-Copy-From"), UTF_8);
    byte[] data = from.isEmpty() ? request.body : content(items.get(key(from))).orElse(null);
    if (data == null) {
      return Told.of(404, "");
    }
    String etag = md5(data);
    List<String> names = null;
    if (request.query.containsKey("multipart-manifest") && segments > 0) {
      List<Part> parts = List.of(new Gson().fromJson(new String(data, UTF_8), Part[].class));
      if (parts.size() > segments || !parts.stream().allMatch(this::exists)) {
        return Told.of(parts.size() > segments ? 413 : 400, "");
      }
      names = parts.stream().map(part -> key(part.path())).toList();
      etag = md5(parts.stream().map(Part::etag).collect(Collectors.joining()).getBytes(UTF_8));
    }
    if (!request.header("ETag").isEmpty() && !request.header("ETag").equals(etag)) {
      return Told.of(422, "");
    }
    String name = "X-Object-Meta-E2d-Segments";
    Map<String, String> meta = new HashMap<>(Map.of(name, request.header(name)));
    meta.values().remove("");
    Instant now = Instant.now().plus(ahead);
    Item item =
        new Item(ByteBuffer.wrap(data), names, etag, now, request.header("Content-Type"), meta);
    items.put(key, item);
    return described(Told.of(201, ""), item);
  }

  private boolean exists(Part part) {
    Item item = items.get(key(part.path()));
    return item != null
        && item.etag().equals(part.etag())
        && (part.size() == null || part.size() == size(item));
  }

  private static String md5(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
