package sh.crit.e2d.spi.storage;

import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.HttpApi;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.spi.http.Tokens;

/**
 * The base class for a store with an HTTP API. It handles names, sorting, errors and unfinished
 * uploads; the plugin implements the requests. The plugin identifies objects by key, and also uses
 * keys as the names of the objects that it returns. A key is an object's full name within the
 * bucket, including {@link ObjectUrl#folder}.
 *
 * <p>Lifecycle, threading, errors and cancellation are those of {@link Store}.
 */
public abstract class HttpStore implements Store {
  private static final Duration BRIEF = Duration.ofSeconds(10);
  private static final int READS = 3;

  private final String operation;
  private final ObjectUrl at;
  private final int chunk;
  private final HttpApi http;
  private final Tokens tokens;
  private final Set<Upload> uploads = ConcurrentHashMap.newKeySet();

  /**
   * @param operation the operation name for errors, for example {@code storage.gcs}
   * @param chunk the chunk size in bytes for uploading large objects, which is also the buffer size
   * @param timeout how long a request may make no progress before it is retried
   */
  @SuppressWarnings("this-escape") // Letting "this" escape is safe, because no token is issued
  // before the first request.
  protected HttpStore(String operation, ObjectUrl at, int chunk, Duration timeout) {
    this.operation = operation;
    this.at = at;
    this.chunk = chunk;
    this.http = new HttpApi(operation, timeout);
    this.tokens = new Tokens(() -> issue());
  }

  /**
   * Creates a store that shares its provider's connections and token. Prefer this constructor,
   * because stores are opened every few seconds. {@link #issue} is not used.
   *
   * @param http the provider's client, which stays open when the store is closed
   */
  protected HttpStore(String operation, ObjectUrl at, int chunk, HttpApi http, Tokens tokens) {
    this.operation = operation;
    this.at = at;
    this.chunk = chunk;
    this.http = http.share();
    this.tokens = tokens;
  }

  /**
   * One page of a listing.
   *
   * @param next identifies the next page; null or empty for the last
   */
  public record Page(List<StoredObject> objects, String next) {
    public Page {
      objects = List.copyOf(objects);
    }
  }

  /** Creates the requests for the pages of a listing. */
  @ConsumerType
  public interface Paging {
    /** The request for a page; {@code next} is empty for the first. */
    HttpRequest.Builder request(String next) throws E2dException;
  }

  /**
   * Returns the current metadata of an object.
   *
   * @throws E2dException NOT_FOUND if the object or the bucket is missing; this class then calls
   *     {@link #search} to find out which
   */
  protected abstract StoredObject lookUp(String key) throws E2dException;

  /**
   * Lists all objects with a prefix, in any order. This class ignores those with invalid names.
   *
   * @throws E2dException NOT_FOUND if the bucket does not exist
   */
  protected abstract List<StoredObject> search(String prefix) throws E2dException;

  /**
   * Reads the given version of an object. Use {@link HttpApi#read}, which resumes broken downloads.
   */
  protected abstract InputStream open(StoredObject object, long offset) throws E2dException;

  /** Returns the upload of an object; sends no request yet. */
  protected abstract ChunkedUpload.Chunks begin(String key) throws E2dException;

  /** Copies the given version of an object within the store. */
  protected abstract StoredObject copy(StoredObject from, String to, Condition condition)
      throws E2dException;

  /** Deletes an object; may throw NOT_FOUND if there is none. */
  protected abstract void remove(String key) throws E2dException;

  /**
   * Returns a new token for {@link #authorized}, in stores that use tokens. Called when the
   * previous token is about to expire, and after a response with status 401.
   */
  protected Tokens.Token issue() throws E2dException {
    throw new IllegalStateException("no tokens");
  }

  /**
   * Begins a request with a bearer token.
   *
   * @param key the name of the setting that supplies the token, for error messages
   */
  protected final HttpRequest.Builder authorized(String url, String key) throws E2dException {
    return HttpApi.authorized(url, key, tokens.valid());
  }

  /** The bucket and folder that the store's URL specifies. */
  protected final ObjectUrl at() {
    return at;
  }

  protected final HttpApi http() {
    return http;
  }

  /**
   * Sends a request as {@link HttpApi#call} does.
   *
   * @param key the key of the object, for messages
   * @return a response with a 2xx status
   * @throws E2dException the error from {@link #refusal}, for any other status
   */
  protected final Reply call(String key, HttpRequest.Builder request) throws E2dException {
    Reply reply = http.call(request.build());
    return answered(key, reply, body -> reply);
  }

  /** Sends a request once, waits briefly, and ignores the response's status. Meant for cleanup. */
  protected final void once(HttpRequest.Builder request) throws E2dException {
    http.ask(request.build(), BRIEF);
  }

  /**
   * Sends a request and reads its answer.
   *
   * @param reader parses the body; if it throws an exception or returns null, the answer is invalid
   */
  protected final <T> T call(String key, HttpRequest.Builder request, Function<String, T> reader)
      throws E2dException {
    return answered(key, call(key, request), reader);
  }

  /** Reads all pages of a list, for {@link #search}. */
  protected final List<StoredObject> pages(
      String prefix, Paging paging, Function<String, Page> reader) throws E2dException {
    Map<String, StoredObject> all = new LinkedHashMap<>();
    Set<String> seen = new HashSet<>();
    String next = "";
    while (seen.add(next)) {
      Page page = call(prefix, paging.request(next), reader);
      int before = all.size();
      page.objects().forEach(object -> all.put(object.name(), object));
      // Fail if a page has only objects that were already listed. Checking the page tokens is not
      // enough, because a server that ignores them may still issue a new one each time.
      if (!page.objects().isEmpty() && all.size() == before) {
        break;
      }
      next = page.next();
      if (next == null || next.isEmpty()) {
        return new ArrayList<>(all.values());
      }
    }
    throw failure(ErrorCode.UNREACHABLE, prefix, "the pages of the list repeat themselves");
  }

  /**
   * Reads an object, for {@link #open}. If the object was replaced or deleted meanwhile, the error
   * is REFUSED_FOR_NOW rather than NOT_FOUND.
   *
   * @param source creates requests for this version of the object, which get status 404 or 412 if
   *     that version is gone
   */
  protected final InputStream download(StoredObject object, long offset, HttpApi.Ranges source)
      throws E2dException {
    String key = object.name();
    HttpApi.Refusal refusal =
        reply ->
            reply.status() == 404 || reply.status() == 412
                ? failure(
                    ErrorCode.REFUSED_FOR_NOW, key, "was replaced or deleted while it was read")
                : refusal(key, reply);
    return http.readRanges(source, offset, object.size(), refusal);
  }

  /** Copies by reading and writing, for servers that have no atomic copy with a condition. */
  protected final StoredObject transfer(StoredObject from, String to, Condition condition)
      throws E2dException {
    try (InputStream in = open(from, 0);
        Upload upload = write(at.name(to).orElseThrow())) {
      in.transferTo(upload.stream());
      return upload.complete(condition);
    } catch (IOException e) {
      boolean interrupted = Thread.currentThread().isInterrupted();
      throw e.getCause() instanceof E2dException cause
          ? cause
          : failure(
              interrupted ? ErrorCode.CANCELLED : ErrorCode.UNREACHABLE,
              to,
              "cannot be copied: " + e.getMessage());
    }
  }

  /** Parses a response that was already received. Throws if its status is not 2xx. */
  protected final <T> T answered(String key, Reply reply, Function<String, T> reader)
      throws E2dException {
    if (!reply.ok()) {
      throw refusal(key, reply);
    }
    return reply
        .read(reader)
        .orElseThrow(() -> failure(ErrorCode.UNREACHABLE, key, "invalid answer"));
  }

  /**
   * Converts a response to an error according to its status. The server's text is left out, because
   * some servers echo secrets.
   */
  protected E2dException refusal(String key, Reply reply) {
    int status = reply.status();
    return switch (status) {
      case 401 -> {
        tokens.forget();
        yield failure(ErrorCode.STORAGE_UNUSABLE, key, "the credentials were rejected (401)");
      }
      case 403 -> failure(ErrorCode.STORAGE_UNUSABLE, key, "access is denied (403)");
      case 404 -> failure(ErrorCode.NOT_FOUND, key, "the object does not exist");
      case 409, 412 ->
          reply.repeated()
              ? failure(
                  ErrorCode.UNREACHABLE,
                  key,
                  "no answer to the upload; the object may have been written")
              : failure(
                  ErrorCode.PRECONDITION_FAILED,
                  key,
                  "was changed by another writer, so it was not replaced");
      default ->
          status == 408 || status == 429 || status / 100 == 5
              ? failure(ErrorCode.UNREACHABLE, key, "server error: HTTP " + status)
              : failure(ErrorCode.STORAGE_UNUSABLE, key, "request rejected: HTTP " + status);
    };
  }

  /** An error about an object, with its URL. */
  protected final E2dException failure(ErrorCode code, String key, String why) {
    String url = at.urlOfKey(key);
    return new E2dException(code, operation, url, url + ": " + why);
  }

  @Override
  public final String newest() {
    return at.newest();
  }

  @Override
  public final String url(String name) {
    return at.url(name);
  }

  static StoredObject named(String name, StoredObject o) {
    return new StoredObject(name, o.size(), o.modified(), o.version());
  }

  @Override
  public final Optional<StoredObject> find(String name) throws E2dException {
    String key = at.key(name);
    try {
      return Optional.of(named(name, lookUp(key)));
    } catch (E2dException e) {
      bucketIsThere(key, e);
      return Optional.empty();
    }
  }

  /**
   * Returns normally if only the object is missing. Throws for a missing bucket or any other error.
   */
  private void bucketIsThere(String key, E2dException notFound) throws E2dException {
    if (notFound.code() != ErrorCode.NOT_FOUND) {
      throw notFound;
    }
    searched(key);
  }

  private List<StoredObject> searched(String prefix) throws E2dException {
    try {
      return search(prefix);
    } catch (E2dException e) {
      throw ofBucket(e);
    }
  }

  private E2dException ofBucket(E2dException e) {
    return e.code() == ErrorCode.NOT_FOUND
        ? failure(
            ErrorCode.STORAGE_UNUSABLE,
            at.folder() + at.newest(),
            "bucket '" + at.bucket() + "' does not exist; create it, or correct snapshot.file")
        : e;
  }

  @Override
  public final List<StoredObject> list(String prefix) throws E2dException {
    return searched(at.folder() + prefix).stream()
        .flatMap(object -> at.name(object.name()).map(name -> named(name, object)).stream())
        .sorted(Comparator.comparing(StoredObject::name))
        .toList();
  }

  private StoredObject existing(String name) throws E2dException {
    String key = at.key(name);
    return find(name)
        .map(object -> named(key, object))
        .orElseThrow(() -> failure(ErrorCode.NOT_FOUND, key, "the object does not exist"));
  }

  /** Reads an object. If it is replaced before its first byte was read, it is looked up again. */
  @Override
  public final InputStream read(String name, long offset) throws E2dException {
    for (int attempt = 1; ; attempt++) {
      try {
        return open(existing(name), offset);
      } catch (E2dException e) {
        if (e.code() != ErrorCode.REFUSED_FOR_NOW || offset > 0 || attempt == READS) {
          throw e;
        }
      }
    }
  }

  @Override
  public final Upload write(String name) throws E2dException {
    NamedChunks chunks = new NamedChunks(name, begin(at.key(name)), this::ofBucket);
    Upload upload = new ChunkedUpload(chunk, chunks, uploads::remove);
    uploads.add(upload);
    return upload;
  }

  @Override
  public final StoredObject copy(String from, String to, Condition condition) throws E2dException {
    return named(to, copy(existing(from), at.key(to), condition));
  }

  @Override
  public final void delete(String name) throws E2dException {
    String key = at.key(name);
    try {
      remove(key);
    } catch (E2dException e) {
      bucketIsThere(key, e);
    }
  }

  @Override
  public boolean countRequests(Runnable counter) {
    http.countRequests(counter);
    return true;
  }

  @Override
  public final void close() {
    uploads.forEach(Upload::close);
    http.close();
  }
}
