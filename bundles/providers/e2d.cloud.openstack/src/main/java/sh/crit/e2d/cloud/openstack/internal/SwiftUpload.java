package sh.crit.e2d.cloud.openstack.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.storage.ChunkedUpload;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Uploads an object to Swift. An object of up to 12 MiB is written in one request. A larger one
 * becomes a static large object: its segments are written under .segments/, followed by the
 * manifest that lists them.
 *
 * <p>A later backup deletes the segments of an interrupted upload once they are a day old.
 */
final class SwiftUpload implements ChunkedUpload.Chunks {
  private static final Logger LOG = LoggerFactory.getLogger(SwiftUpload.class);
  private static final String MANIFEST = "?multipart-manifest=put";
  private static final Gson GSON = new Gson();

  private final SwiftStore store;
  private final String key;
  private final int perManifest;
  private final BooleanSupplier sweepIsDue;
  private final String id = UUID.randomUUID().toString();
  private final List<Part> parts = new ArrayList<>();
  private final AtomicInteger begun = new AtomicInteger();

  /**
   * Set by whichever starts first: the write of the manifest, or the cleanup. Once the write has
   * started, the manifest may exist, so its segments must not be deleted.
   */
  private final AtomicBoolean claimed = new AtomicBoolean();

  private long size;

  /**
   * An entry of a manifest. Swift checks the ETag when the manifest is written and read.
   *
   * @param size the size in bytes; null if it is not known. Passing the size makes Ceph reject a
   *     nested manifest, which it would otherwise serve as if it were the data
   */
  private record Part(String path, String etag, @SerializedName("size_bytes") Long size) {}

  SwiftUpload(SwiftStore store, String key, int perManifest, BooleanSupplier sweepIsDue) {
    this.store = store;
    this.key = key;
    this.perManifest = perManifest;
    this.sweepIsDue = sweepIsDue;
  }

  @Override
  public void send(byte[] chunk) throws E2dException {
    parts.add(part("", chunk, (long) chunk.length, Map.of("ETag", md5(chunk))));
    size += chunk.length;
  }

  /** Copies another object's segments, which become the whole content of this upload. */
  void copy(SwiftSegments from, long bytes) throws E2dException {
    for (int i = 0; i < from.count(); i++) {
      parts.add(part("", new byte[0], null, Map.of("X-Copy-From", store.path(from.name(i)))));
    }
    size = bytes;
  }

  private Part part(String query, byte[] body, Long bytes, Map<String, String> headers)
      throws E2dException {
    String name = segments().name(begun.getAndIncrement());
    StoredObject written = store.object(key, 0, store.put(name, query, body, headers));
    if (begun.get() == 1 && sweepIsDue.getAsBoolean()) {
      try {
        SwiftSegments.sweep(store, written.modified());
      } catch (E2dException e) {
        LOG.warn("abandoned segments cannot be deleted yet: {}", e.getMessage());
      }
    }
    return new Part("/" + store.place().bucket() + "/" + name, written.version(), bytes);
  }

  private SwiftSegments segments() {
    return new SwiftSegments(key, id, parts.size(), begun.get() - parts.size());
  }

  @Override
  public StoredObject finish(byte[] rest, Condition condition) throws E2dException {
    if (parts.isEmpty()) {
      size = rest.length;
      return commit("", rest, Map.of("ETag", md5(rest)), condition);
    }
    if (rest.length > 0) {
      send(rest);
    }
    List<Part> top = parts;
    while (top.size() > perManifest) {
      List<Part> groups = new ArrayList<>();
      for (int i = 0; i < top.size(); i += perManifest) {
        List<Part> group = top.subList(i, Math.min(top.size(), i + perManifest));
        Long bytes =
            group.get(0).size() == null ? null : (Long) group.stream().mapToLong(Part::size).sum();
        groups.add(part(MANIFEST, json(group), bytes, Map.of()));
      }
      top = groups;
    }
    return commit(
        MANIFEST, json(top), Map.of(SwiftSegments.HEADER, segments().header()), condition);
  }

  /**
   * Writes the object or its manifest. The write condition is first checked with a HEAD request,
   * because Swift enforces only the condition that an object is absent, and Ceph enforces none.
   */
  private StoredObject commit(
      String query, byte[] body, Map<String, String> given, Condition condition)
      throws E2dException {
    Map<String, String> headers = new HashMap<>(given);
    Optional<SwiftStore.Head> before = store.head(key);
    if (condition.absent()) {
      headers.put("If-None-Match", "*");
    }
    if (!condition.holds(before.map(SwiftStore.Head::object))) {
      String why = "was changed by another writer, so it was not replaced";
      throw store.error(ErrorCode.PRECONDITION_FAILED, key, why);
    }
    if (claimed.getAndSet(true)) {
      throw store.error(ErrorCode.FAILED, key, "the upload was cancelled");
    }
    Reply reply = store.put(key, query, body, headers);
    if (reply.status() / 100 == 4 && !reply.repeated()) {
      claimed.set(false);
    }
    if (reply.status() == 400 && segments().groups() > 0) {
      String why =
          "the server refuses an object of more than %d segments; if it is Ceph, use its s3:// URL";
      throw store.error(ErrorCode.STORAGE_UNUSABLE, key, why.formatted(perManifest));
    }
    StoredObject written = store.object(key, size, reply);
    if (reply.status() == 202) {
      throw store.error(ErrorCode.UNREACHABLE, key, "a newer write may have won (202)");
    }
    // Detect a Swift server without the middleware for large objects. Such a server stores the
    // manifest as the object's content.
    if (!query.isEmpty() && written.version().equals(md5(body)) && isPlain()) {
      claimed.set(false);
      store.erase(key);
      throw store.error(ErrorCode.STORAGE_UNUSABLE, key, "the server has no static large objects");
    }
    before.flatMap(SwiftStore.Head::segments).ifPresent(previous -> previous.discard(store));
    return written;
  }

  private boolean isPlain() throws E2dException {
    return store.head(key).filter(head -> !head.large()).isPresent();
  }

  @Override
  public void clear() throws E2dException {
    if (!claimed.getAndSet(true)) {
      store.eraseBriefly(new SwiftSegments(key, id, begun.get(), 0).names());
    }
  }

  private static byte[] json(List<Part> manifest) {
    return GSON.toJson(manifest).getBytes(UTF_8);
  }

  private static String md5(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("MD5").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no MD5", e);
    }
  }
}
