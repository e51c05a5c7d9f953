package sh.crit.e2d.cloud.openstack.internal;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.http.Tokens;
import sh.crit.e2d.spi.storage.ChunkedUpload;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.HttpStore;
import sh.crit.e2d.spi.storage.ObjectUrl;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * A backup store in a folder of a Swift container. An object's ETag serves as its version. Replicas
 * may lag, so each request asks for the newest replica. Listings may still lag, so write conditions
 * are never checked against them.
 *
 * <p>Swift enforces only the write condition that an object is absent, and Ceph's Swift API
 * enforces none. Ceph also reports a large object as missing if its first segment is lost. A
 * restore then uses the copy of the newest backup at the store's URL, which has its own segments,
 * or reports that the newest backup is gone.
 */
final class SwiftStore extends HttpStore {
  static final String OPERATION = "storage.swift";

  private static final String SERVICE = "object-store";
  private static final String PLAIN = "application/octet-stream";

  /** The content type of large objects, which distinguishes them from others in a listing. */
  private static final String LARGE = "application/x-e2d-large-object";

  private static final Gson GSON = new Gson();
  private static final Duration BRIEF = Duration.ofSeconds(10);
  private static final int PAGE_SIZE = 2000;

  private final Keystone keystone;
  private final SwiftStorage.Limits limits;
  private final BooleanSupplier sweepIsDue;

  /** The result of a HEAD request. {@code segments} is present only for e2d's large objects. */
  record Head(StoredObject object, boolean large, Optional<SwiftSegments> segments) {}

  private record Listed(
      String name,
      long bytes,
      String hash,
      @SerializedName("content_type") String type,
      @SerializedName("slo_etag") String ofSegments,
      @SerializedName("last_modified") String modified) {
    /**
     * Converts this entry to an object. The time is rounded to whole seconds, so that it matches
     * the Last-Modified header: Swift rounds up, and Ceph rounds down.
     */
    StoredObject object(boolean ceph) {
      Instant exact = LocalDateTime.parse(modified.replace("Z", "")).toInstant(ZoneOffset.UTC);
      Instant time = exact.plusNanos(ceph ? 0 : 999_999_999).truncatedTo(ChronoUnit.SECONDS);
      return new StoredObject(name, bytes, time, bare(ofSegments == null ? hash : ofSegments));
    }
  }

  /**
   * An entry of a listing.
   *
   * @param certain whether the listed size and ETag can be trusted. For a large object, Ceph and
   *     old versions of Swift list those of the manifest instead
   */
  private record ListEntry(StoredObject object, boolean certain) {}

  SwiftStore(
      ObjectUrl at,
      HttpApi http,
      Keystone keystone,
      SwiftStorage.Limits limits,
      BooleanSupplier sweepIsDue) {
    super(OPERATION, at, limits.segment(), http, new Tokens(SwiftStore::noBearerToken));
    this.keystone = keystone;
    this.limits = limits;
    this.sweepIsDue = sweepIsDue;
  }

  private static Tokens.Token noBearerToken() {
    throw new IllegalStateException("Keystone adds its own tokens");
  }

  @Override
  protected StoredObject lookUp(String key) throws E2dException {
    return head(key)
        .orElseThrow(() -> error(ErrorCode.NOT_FOUND, key, "the object does not exist"))
        .object();
  }

  Optional<Head> head(String key) throws E2dException {
    Reply reply = send(key, path(key), http()::call, request -> request.method("HEAD", none()));
    if (reply.status() == 404) {
      return Optional.empty();
    }
    long size =
        answered(key, reply, body -> Long.valueOf(reply.header("Content-Length").orElse("")));
    return Optional.of(
        new Head(
            object(key, size, reply), SwiftSegments.isLarge(reply), SwiftSegments.of(key, reply)));
  }

  /** Returns the object that the headers of a response describe. */
  StoredObject object(String key, long size, Reply reply) throws E2dException {
    return answered(
        key,
        reply,
        body -> {
          String time = reply.header("Last-Modified").or(() -> reply.header("Date")).orElseThrow();
          Instant modified =
              ZonedDateTime.parse(time, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
          return new StoredObject(key, size, modified, bare(reply.header("ETag").orElseThrow()));
        });
  }

  private static String bare(String etag) {
    return etag.replace("\"", "");
  }

  @Override
  public Optional<StoreDiagnostics> diagnostics() {
    return Optional.of(new SwiftDiagnostics(this));
  }

  @Override
  protected List<StoredObject> search(String prefix) throws E2dException {
    return search(prefix, PAGE_SIZE);
  }

  /**
   * Lists objects until a page is empty, because a server may send fewer objects than requested.
   */
  List<StoredObject> search(String prefix, int pageSize) throws E2dException {
    List<StoredObject> all = new ArrayList<>();
    Set<String> markers = new HashSet<>();
    String query =
        "/"
            + at().bucket()
            + "?format=json&limit="
            + pageSize
            + "&prefix="
            + HttpApi.encoded(prefix);
    for (String marker = ""; ; marker = all.get(all.size() - 1).name()) {
      String path = query + "&marker=" + HttpApi.encoded(marker);
      Reply reply = send(prefix, path, http()::call, HttpRequest.Builder::GET);
      List<ListEntry> page =
          reply.status() == 204 ? List.of() : answered(prefix, reply, body -> page(reply));
      if (page.isEmpty()) {
        return all;
      }
      if (!markers.add(page.get(page.size() - 1).object().name())) {
        throw error(ErrorCode.UNREACHABLE, prefix, "the server repeats a page of its list");
      }
      for (ListEntry each : page) {
        Optional<Head> now = each.certain() ? Optional.empty() : head(each.object().name());
        all.add(now.map(Head::object).orElse(each.object()));
      }
    }
  }

  /**
   * Parses a page of a listing. On Ceph, the listed size and ETag of the newest backup are not
   * trusted whatever its content type, because it may be another application's large object.
   */
  private List<ListEntry> page(Reply reply) {
    boolean ceph = reply.header("X-Container-Bytes-Used-Actual").isPresent();
    List<ListEntry> page = new ArrayList<>();
    for (Listed each : GSON.fromJson(reply.body(), Listed[].class)) {
      boolean plain =
          PLAIN.equals(each.type()) && !(ceph && each.name().equals(at().folder() + newest()));
      boolean own = at().name(each.name()).isPresent();
      page.add(new ListEntry(each.object(ceph), each.ofSegments() != null || plain || !own));
    }
    return page;
  }

  /**
   * Opens an object, and checks the ETag of the response. If-Match is not used, because for a large
   * object Ceph compares that header with the ETag of the manifest.
   */
  @Override
  protected InputStream open(StoredObject object, long offset) throws E2dException {
    String key = object.name();
    HttpApi.Source source =
        () -> {
          try {
            return keystone
                .request(http(), http()::call, SERVICE, path(key))
                .header("X-Newest", "true")
                .build();
          } catch (E2dException e) {
            throw ofLogin(key, e);
          }
        };
    Predicate<HttpHeaders> same =
        headers -> bare(headers.firstValue("ETag").orElse("")).equals(object.version());
    return http().read(source, offset, object.size(), same, reply -> unread(object, reply));
  }

  private E2dException unread(StoredObject object, Reply reply) {
    String key = object.name();
    try {
      if (reply.status() == 409 || (reply.status() == 404 && isStillLarge(object))) {
        return error(ErrorCode.STORAGE_UNUSABLE, key, "a segment is missing or was changed");
      }
    } catch (E2dException e) {
      return e;
    }
    return switch (reply.status()) {
      case 404, 412, 416 ->
          error(ErrorCode.REFUSED_FOR_NOW, key, "was replaced or deleted while it was read");
      default -> refusal(key, reply);
    };
  }

  /**
   * Whether a large object still exists unchanged. If so, a 404 for its content means that a
   * segment is missing, which Ceph reports in this way.
   */
  private boolean isStillLarge(StoredObject object) throws E2dException {
    return head(object.name())
        .filter(now -> now.large() && now.object().equals(object))
        .isPresent();
  }

  @Override
  protected SwiftUpload begin(String key) {
    return new SwiftUpload(this, key, limits.manifest(), sweepIsDue);
  }

  /**
   * Copies an object. Swift's server-side copy supports no condition on its target, and is limited
   * to 5 GiB. So e2d's large objects are copied on the server one segment at a time, and all other
   * objects are downloaded and uploaded again.
   */
  @Override
  protected StoredObject copy(StoredObject from, String to, Condition condition)
      throws E2dException {
    Optional<SwiftSegments> segments =
        head(from.name()).filter(now -> now.object().equals(from)).flatMap(Head::segments);
    SwiftUpload chunks = begin(to);
    try (Upload upload = new ChunkedUpload(limits.segment(), chunks, ended -> {})) {
      if (segments.isPresent()) {
        chunks.copy(segments.get(), from.size());
      } else {
        try (InputStream in = open(from, 0)) {
          in.transferTo(upload.stream());
        }
      }
      return upload.complete(condition);
    } catch (IOException e) {
      throw e.getCause() instanceof E2dException cause
          ? cause
          : error(
              ErrorCode.UNREACHABLE,
              to,
              "the transfer failed during a copy: " + Reply.line(e.getMessage()));
    }
  }

  /** Deletes an object before its segments, so that no object is ever left without them. */
  @Override
  protected void remove(String key) throws E2dException {
    Optional<SwiftSegments> segments = head(key).flatMap(Head::segments);
    erase(key);
    if (segments.isPresent()) {
      segments.get().discard(this);
    }
  }

  /** Deletes one object, if it exists. */
  void erase(String key) throws E2dException {
    erase(key, http()::call);
  }

  /** Deletes objects without retries. Gives up at the first failure, or after a few seconds. */
  void eraseBriefly(List<String> keys) throws E2dException {
    long end = System.nanoTime() + BRIEF.toNanos();
    for (String key : keys) {
      erase(key, request -> http().ask(request, Duration.ofNanos(end - System.nanoTime())));
    }
  }

  private void erase(String key, Keystone.Sender sender) throws E2dException {
    Reply reply = send(key, path(key), sender, HttpRequest.Builder::DELETE);
    if (!reply.ok() && reply.status() != 404) {
      throw refusal(key, reply);
    }
  }

  /** Writes an object, and returns the response whatever its status. */
  Reply put(String key, String query, byte[] body, Map<String, String> headers)
      throws E2dException {
    return send(
        key,
        path(key) + query,
        http()::call,
        request -> {
          headers.forEach(request::header);
          request.header("Content-Type", query.isEmpty() ? PLAIN : LARGE);
          request.PUT(inPieces(body));
        });
  }

  private Reply send(
      String key, String path, Keystone.Sender sender, Consumer<HttpRequest.Builder> request)
      throws E2dException {
    try {
      return keystone.send(
          http(), sender, SERVICE, path, request.andThen(r -> r.header("X-Newest", "true")));
    } catch (E2dException e) {
      throw ofLogin(key, e);
    }
  }

  private E2dException ofLogin(String key, E2dException e) {
    boolean wrong = e.code() == ErrorCode.BAD_CONFIGURATION;
    return error(wrong ? ErrorCode.STORAGE_UNUSABLE : e.code(), key, e.getMessage());
  }

  @Override
  protected E2dException refusal(String key, Reply reply) {
    return switch (reply.status()) {
      // Ceph returns this to a user who has none of the roles that it accepts.
      case 401 ->
          error(
              ErrorCode.STORAGE_UNUSABLE,
              key,
              "access is denied (401), although Keystone has issued a token; the user may lack a role");
      case 413 -> error(ErrorCode.STORAGE_UNUSABLE, key, tooLarge(reply));
      case 422 -> error(ErrorCode.UNREACHABLE, key, "the content was damaged in transit (422)");
      case 498 -> error(ErrorCode.UNREACHABLE, key, "too many requests (498)");
      default -> super.refusal(key, reply);
    };
  }

  /**
   * Returns the message for a 413 response. e2d deletes old backups when an error message contains
   * "quota exceeded", so those words must be used only for a real quota error.
   */
  private String tooLarge(Reply reply) {
    if (reply.body().toLowerCase(Locale.ROOT).contains("quota")) {
      return "the store is full: quota exceeded (413)";
    }
    return String.format(
        Locale.ROOT,
        "the request was refused as too large (413); the server and its proxies must accept requests of %d MiB, and manifests of %d segments",
        limits.segment() >> 20,
        limits.manifest());
  }

  E2dException error(ErrorCode code, String key, String why) {
    return failure(code, key, why);
  }

  ObjectUrl place() {
    return at();
  }

  /** Returns the URL-encoded path of an object, relative to the account's URL. */
  String path(String key) {
    return "/" + at().bucket() + "/" + HttpApi.encoded(key).replace("%2F", "/");
  }

  /**
   * Streams the body, because Java's byte array publisher would first copy all of it, and the heap
   * has no space for that.
   */
  private static HttpRequest.BodyPublisher inPieces(byte[] body) {
    return body.length == 0
        ? none()
        : HttpRequest.BodyPublishers.fromPublisher(
            HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)),
            body.length);
  }

  private static HttpRequest.BodyPublisher none() {
    return HttpRequest.BodyPublishers.noBody();
  }
}
