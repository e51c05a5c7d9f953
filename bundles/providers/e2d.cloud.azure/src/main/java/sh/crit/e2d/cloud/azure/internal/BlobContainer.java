package sh.crit.e2d.cloud.azure.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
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

/** A backup store in a folder of an Azure container. Its objects are block blobs. */
final class BlobContainer extends HttpStore {
  static final String OPERATION = "storage.azure";

  /** The block size. A blob has at most 50,000 blocks, so its size is limited to 195 GiB. */
  private static final int BLOCK = 4 << 20;

  private static final String CODE = "x-ms-error-code";
  private static final Set<String> CONDITIONS = Set.of("BlobAlreadyExists", "ConditionNotMet");

  /** Error messages by Azure's error code. %s is replaced with the HTTP status and the code. */
  private static final Map<String, String> OBSTACLES =
      Map.of(
          "BlobArchived",
          "is in the archive tier%s; rehydrate it, and exclude the backups from lifecycle rules that archive blobs",
          "BlobBeingRehydrated",
          "is being rehydrated%s; wait until that finishes, which can take hours",
          "InvalidBlobOrBlock",
          "has blocks from another program's upload%s; copy the blob if you need it, and delete it");

  private final BlobAccount account;

  BlobContainer(ObjectUrl at, BlobAccount account, HttpApi http, Tokens tokens) {
    super(OPERATION, at, BLOCK, http, tokens);
    this.account = account;
  }

  /**
   * Builds a request.
   *
   * @param key the name of a blob; empty for a request to the container itself
   * @param rest sets the method, body and headers
   */
  private HttpRequest.Builder to(
      String key, Map<String, String> query, Consumer<HttpRequest.Builder> rest)
      throws E2dException {
    String path =
        "/" + at().bucket() + (key.isEmpty() ? "" : "/" + HttpApi.encoded(key).replace("%2F", "/"));
    String url = account.url(path, query);
    HttpRequest.Builder request =
        account.needsToken()
            ? authorized(url, "the Azure token")
            : HttpRequest.newBuilder(URI.create(url));
    rest.accept(request);
    return account.signed(request, query);
  }

  @Override
  protected E2dException refusal(String key, Reply reply) {
    String code = reply.header(CODE).filter(text -> text.matches("\\w{1,80}")).orElse("");
    String said = " (" + reply.status() + (code.isEmpty() ? "" : ", " + code) + ")";
    if (code.equals("InvalidBlockList")) {
      return failure(ErrorCode.UNREACHABLE, key, "another writer has discarded the upload" + said);
    }
    if (OBSTACLES.containsKey(code)) {
      return failure(ErrorCode.STORAGE_UNUSABLE, key, OBSTACLES.get(code).formatted(said));
    }
    if (reply.status() == 403) {
      String remedy =
          code.equals("AuthenticationFailed")
              ? "the key or signature is wrong or has expired, or this machine's clock is wrong"
              : "e2d needs " + account.needs() + ", and a network that the account allows";
      return failure(ErrorCode.STORAGE_UNUSABLE, key, "access is denied" + said + "; " + remedy);
    }
    // Check the error code too, because Azure returns the same HTTP statuses for blobs that are
    // leased or immutable as for a failed precondition.
    boolean other = List.of(400, 409, 412).contains(reply.status()) && !CONDITIONS.contains(code);
    return other
        ? failure(ErrorCode.STORAGE_UNUSABLE, key, "request rejected" + said)
        : super.refusal(key, reply);
  }

  private StoredObject object(String key, Reply reply, ToLongFunction<Reply> size)
      throws E2dException {
    return answered(
        key,
        reply,
        body ->
            BlobListing.object(
                key,
                size.applyAsLong(reply),
                reply.header("Last-Modified").orElseThrow(),
                reply.header("ETag").orElseThrow()));
  }

  @Override
  protected StoredObject lookUp(String key) throws E2dException {
    Reply reply = call(key, to(key, Map.of(), r -> r.method("HEAD", BodyPublishers.noBody())));
    return object(key, reply, r -> r.headers().firstValueAsLong("Content-Length").orElseThrow());
  }

  @Override
  protected List<StoredObject> search(String prefix) throws E2dException {
    return search(prefix, BlobListing.PAGE_SIZE);
  }

  private List<StoredObject> search(String prefix, int pageSize) throws E2dException {
    return pages(
        prefix,
        next -> listing(pageSize, Map.of("prefix", prefix, "marker", next)),
        xml -> BlobListing.page(xml, pageSize));
  }

  private HttpRequest.Builder listing(int pageSize, Map<String, String> options)
      throws E2dException {
    Map<String, String> query = new TreeMap<>(options);
    query.values().removeIf(String::isEmpty);
    query.putAll(
        Map.of("restype", "container", "comp", "list", "maxresults", Integer.toString(pageSize)));
    return to("", query, HttpRequest.Builder::GET);
  }

  List<String> names(String prefix, int pageSize) throws E2dException {
    return search(at().folder() + prefix, pageSize).stream()
        .flatMap(object -> at().name(object.name()).stream())
        .toList();
  }

  /**
   * Lists the blobs whose names begin with {@link #newest} plus the suffix, first page only.
   *
   * @param include additional kinds of blobs to list, such as "deleted", or an empty string. If the
   *     account rejects this option, the result is empty
   */
  List<BlobListing.Sample> sample(String suffix, String include) throws E2dException {
    String prefix = at().key(newest()) + suffix;
    Reply reply =
        http()
            .call(
                listing(BlobListing.PAGE_SIZE, Map.of("prefix", prefix, "include", include))
                    .build());
    boolean unsupported = !include.isEmpty() && List.of(400, 409).contains(reply.status());
    return unsupported ? List.of() : answered(prefix, reply, BlobListing::samples);
  }

  @Override
  public Optional<StoreDiagnostics> diagnostics() {
    return Optional.of(new BlobDiagnostics(this, InstantSource.system()));
  }

  @Override
  protected InputStream open(StoredObject object, long offset) throws E2dException {
    Condition same = Condition.unchanged(object);
    return download(
        object,
        offset,
        range -> to(object.name(), Map.of(), r -> only(r, same).header("Range", range)).build());
  }

  private static HttpRequest.Builder only(HttpRequest.Builder request, Condition condition) {
    condition.version().ifPresent(tag -> request.header("If-Match", '"' + tag + '"'));
    return condition.absent() ? request.header("If-None-Match", "*") : request;
  }

  /**
   * Copies a blob by downloading and uploading it. Azure's Copy Blob is not used, because it may
   * finish asynchronously, and until then the target is an empty blob.
   */
  @Override
  protected StoredObject copy(StoredObject from, String to, Condition condition)
      throws E2dException {
    return transfer(from, to, condition);
  }

  @Override
  protected void remove(String key) throws E2dException {
    call(key, to(key, Map.of(), r -> r.DELETE().header("x-ms-delete-snapshots", "include")));
  }

  @Override
  protected ChunkedUpload.Chunks begin(String key) {
    return new Blocks(key);
  }

  /**
   * An upload in blocks. The blocks are invisible until the block list is committed, which is also
   * when Azure checks the write condition.
   */
  private final class Blocks implements ChunkedUpload.Chunks {
    private final String key;
    private final UUID upload = UUID.randomUUID();
    private final List<String> ids = new ArrayList<>();
    private long sent;

    Blocks(String key) {
      this.key = key;
    }

    /**
     * Uploads a block. All block IDs of a blob must have the same length, and differ from those of
     * other writers.
     */
    @Override
    public void send(byte[] chunk) throws E2dException {
      String name = String.format(Locale.ROOT, "%s-%05d", upload, ids.size());
      String id = Base64.getEncoder().encodeToString(name.getBytes(UTF_8));
      call(
          key,
          to(
              key,
              Map.of("comp", "block", "blockid", id),
              r -> r.PUT(BodyPublishers.ofByteArray(chunk))));
      ids.add(id);
      sent += chunk.length;
    }

    @Override
    public StoredObject finish(byte[] rest, Condition condition) throws E2dException {
      long size = sent + rest.length;
      HttpRequest.Builder request;
      if (ids.isEmpty()) {
        request =
            to(
                key,
                Map.of(),
                r ->
                    only(r, condition)
                        .header("x-ms-blob-type", "BlockBlob")
                        .PUT(BodyPublishers.ofByteArray(rest)));
      } else {
        send(rest);
        String list =
            "<?xml version=\"1.0\" encoding=\"utf-8\"?><BlockList><Latest>"
                + String.join("</Latest><Latest>", ids)
                + "</Latest></BlockList>";
        request =
            to(
                key,
                Map.of("comp", "blocklist"),
                r -> only(r, condition).PUT(BodyPublishers.ofString(list)));
      }
      Reply reply = http().call(request.build());
      if (condition.version().isPresent()
          && reply.header(CODE).equals(Optional.of("BlobNotFound"))) {
        throw failure(ErrorCode.PRECONDITION_FAILED, key, "was deleted by another writer");
      }
      return object(key, reply, r -> size);
    }

    @Override
    public void clear() {
      // Nothing to do: Azure has no request to delete uncommitted blocks, and discards them
      // automatically after a week.
    }
  }
}
