package sh.crit.e2d.cloud.google.internal;

import static sh.crit.e2d.spi.http.HttpApi.encoded;

import com.google.gson.Gson;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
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

/**
 * A backup store in a folder of a Cloud Storage bucket, accessed through Google's JSON API. An
 * object's generation number serves as its version.
 */
final class GoogleBucket extends HttpStore {
  static final String OPERATION = "storage.google";
  private static final Gson GSON = new Gson();
  private static final int CHUNK = 8 << 20; // Google requires a multiple of 256 KiB.
  private static final int INCOMPLETE = 308;
  private static final int PAGE_SIZE = 1000;

  private final String api;
  private final String objects;

  private record Item(String name, Long size, String timeCreated, String generation) {
    StoredObject object() {
      return new StoredObject(
          name, size, OffsetDateTime.parse(timeCreated).toInstant(), generation);
    }
  }

  private record Items(String kind, List<Item> items, String nextPageToken) {
    Page page() {
      List<StoredObject> found =
          Stream.ofNullable(items).flatMap(List::stream).map(Item::object).toList();
      return kind.equals("storage#objects") ? new Page(found, nextPageToken) : null;
    }
  }

  private record Rewritten(boolean done, String rewriteToken, Item resource) {}

  GoogleBucket(ObjectUrl at, String api, HttpApi http, Tokens tokens) {
    super(OPERATION, at, CHUNK, http, tokens);
    this.api = api;
    this.objects = "/b/" + at.bucket() + "/o";
  }

  private static StoredObject object(String json) {
    return GSON.fromJson(json, Item.class).object();
  }

  private HttpRequest.Builder to(String path) throws E2dException {
    return authorized(api + "/storage/v1" + path, "the Google Cloud token");
  }

  private String path(String key) {
    return objects + "/" + encoded(key);
  }

  private static String wanted(Condition condition) {
    boolean any = condition.equals(Condition.NONE);
    return any ? "" : "&ifGenerationMatch=" + condition.version().orElse("0");
  }

  @Override
  protected E2dException refusal(String key, Reply reply) {
    return reply.status() == 403
        ? failure(
            ErrorCode.STORAGE_UNUSABLE,
            key,
            "access is denied (403"
                + GoogleError.of(reply).map(e -> ", " + e.line()).orElse("")
                + "); e2d needs roles/storage.objectUser, and on a machine the scope cloud-platform")
        : super.refusal(key, reply);
  }

  @Override
  protected StoredObject lookUp(String key) throws E2dException {
    return call(key, to(path(key)), GoogleBucket::object);
  }

  @Override
  protected List<StoredObject> search(String prefix) throws E2dException {
    return search(prefix, PAGE_SIZE);
  }

  private List<StoredObject> search(String prefix, int pageSize) throws E2dException {
    String query = objects + "?prefix=" + encoded(prefix) + "&maxResults=" + pageSize;
    return pages(
        prefix,
        next -> to(query + (next.isEmpty() ? "" : "&pageToken=" + encoded(next))),
        body -> GSON.fromJson(body, Items.class).page());
  }

  @Override
  protected InputStream open(StoredObject object, long offset) throws E2dException {
    String path = path(object.name()) + "?alt=media&generation=" + object.version();
    return download(object, offset, range -> to(path).header("Range", range).build());
  }

  @Override
  protected StoredObject copy(StoredObject from, String to, Condition condition)
      throws E2dException {
    String path = path(from.name()) + "/rewriteTo" + path(to);
    String query = path + "?sourceGeneration=" + from.version() + wanted(condition);
    for (String more = ""; ; ) {
      Reply reply = call(to, to(query + more).POST(BodyPublishers.noBody()));
      Rewritten answer = answered(to, reply, body -> GSON.fromJson(body, Rewritten.class));
      if (answer.done() || answer.rewriteToken() == null) {
        return answered(to, reply, body -> answer.resource().object());
      }
      more = "&rewriteToken=" + encoded(answer.rewriteToken());
    }
  }

  @Override
  protected void remove(String key) throws E2dException {
    call(key, to(path(key)).DELETE());
  }

  @Override
  protected ChunkedUpload.Chunks begin(String key) {
    return new Resumable(key);
  }

  @Override
  public Optional<StoreDiagnostics> diagnostics() {
    return Optional.of(new Diagnostics());
  }

  private final class Diagnostics implements StoreDiagnostics {
    @Override
    public List<String> listInPages(String prefix, int pageSize) throws E2dException {
      return search(at().folder() + prefix, pageSize).stream()
          .flatMap(object -> at().name(object.name()).stream())
          .toList();
    }

    @Override
    public List<Warning> lifecycleWarnings() throws E2dException {
      String denied = "access is denied; the credentials need storage.buckets.get";
      return settings()
          .orElseThrow(() -> failure(ErrorCode.STORAGE_UNUSABLE, "", denied))
          .warnings(at().key(newest()));
    }

    @Override
    public Optional<Billing> billing() throws E2dException {
      return Optional.of(
          settings()
              .map(found -> found.billing(at().folder() + newest()))
              .orElse(GoogleBucketSettings.DEFAULT_BILLING));
    }

    /**
     * Reads the bucket's settings; empty if access is denied, as it is with only
     * roles/storage.objectUser.
     */
    private Optional<GoogleBucketSettings> settings() throws E2dException {
      Reply reply = http().call(to("/b/" + at().bucket()).build());
      return reply.status() == 403
          ? Optional.empty()
          : Optional.of(
              answered("", reply, body -> GSON.fromJson(body, GoogleBucketSettings.class)));
    }
  }

  /**
   * A resumable upload. Google needs the precondition when the upload starts, but the caller
   * supplies its condition only at the end. So the precondition is that the target object stays as
   * it was at the start, which Google checks at the end. The upload is completed only if that
   * initial state also satisfies the caller's condition.
   */
  private final class Resumable implements ChunkedUpload.Chunks {
    private final String key;
    private Optional<StoredObject> before = Optional.empty();
    private volatile URI session;
    private long sent;

    Resumable(String key) {
      this.key = key;
    }

    private HttpRequest.Builder upload(String type, Condition condition) throws E2dException {
      String query = "?uploadType=" + type + "&name=" + encoded(key) + wanted(condition);
      return authorized(api + "/upload/storage/v1" + objects + query, "the Google Cloud token");
    }

    private Optional<StoredObject> there() throws E2dException {
      return find(at().name(key).orElseThrow());
    }

    @Override
    public void send(byte[] chunk) throws E2dException {
      if (session == null) {
        before = there();
        Condition same = before.map(Condition::unchanged).orElse(Condition.ABSENT);
        Reply reply = call(key, upload("resumable", same).POST(BodyPublishers.noBody()));
        session = answered(key, reply, body -> request(reply.header("Location").orElseThrow()));
      }
      Reply reply = put(chunk, "*");
      if (reply.status() != INCOMPLETE) {
        throw refusal(key, reply);
      }
      sent += chunk.length;
    }

    private static URI request(String url) {
      return HttpRequest.newBuilder(URI.create(url)).build().uri();
    }

    /**
     * Uploads the bytes. Google may store only a part of them, and then reports where to continue.
     */
    private Reply put(byte[] bytes, String total) throws E2dException {
      for (int from = 0; ; ) {
        String range = "bytes " + (sent + from) + "-" + (sent + bytes.length - 1) + "/" + total;
        HttpRequest.Builder request =
            HttpRequest.newBuilder(session).header("Content-Range", range);
        Reply reply =
            http()
                .call(
                    request
                        .PUT(BodyPublishers.ofByteArray(bytes, from, bytes.length - from))
                        .build());
        if (reply.status() != INCOMPLETE && reply.status() != 404 && reply.status() != 410) {
          return reply;
        }
        String kept =
            reply.header("Range").filter(r -> r.matches("bytes=0-[0-9]{1,15}")).orElse("");
        long next = kept.isEmpty() ? 0 : Long.parseLong(kept.split("-", 2)[1]) + 1 - sent;
        if (next <= from || next > bytes.length) {
          throw failure(ErrorCode.UNREACHABLE, key, "Google does not continue the upload");
        }
        if (next == bytes.length) {
          return reply;
        }
        from = (int) next;
      }
    }

    @Override
    public StoredObject finish(byte[] rest, Condition condition) throws E2dException {
      if (session == null) {
        HttpRequest.Builder whole =
            upload("media", condition).header("Content-Type", "application/octet-stream");
        return call(key, whole.POST(BodyPublishers.ofByteArray(rest)), GoogleBucket::object);
      }
      if (condition.holds(before)) {
        Reply reply = put(rest, Long.toString(sent + rest.length));
        if (reply.status() != 412) {
          StoredObject written = answered(key, reply, GoogleBucket::object);
          session = null;
          return written;
        }
      }
      ErrorCode code =
          condition.holds(there()) ? ErrorCode.UNREACHABLE : ErrorCode.PRECONDITION_FAILED;
      throw failure(code, key, "was changed by another writer, so it was not replaced");
    }

    @Override
    public void clear() throws E2dException {
      URI open = session;
      if (open != null) {
        once(HttpRequest.newBuilder(open).DELETE());
      }
    }
  }
}
