package sh.crit.e2d.storage.s3.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.io.InputStream;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.Proxies;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/** Differences between other stores and Amazon's do not prevent backups. */
@Tag("long")
class OtherStoresTest {
  private static final int PART = 1 << 10;
  private static final List<String> FIVE = List.of("1", "2", "3", "4", "5");
  private static final String FIELDS =
      "<Size>1</Size><LastModified>2020-01-01T00:00:00Z</LastModified>";
  private static final String OBJECT = "<Contents><Key>#</Key>" + FIELDS + "</Contents>";
  private static final String VERSION =
      "<Version><Key>a</Key><VersionId>#</VersionId>" + FIELDS + "</Version>";
  private static final String UPLOAD =
      "<Upload><Key>a</Key><UploadId>#</UploadId><Initiated>2020-01-01T00:00:00Z</Initiated></Upload>";

  private final S3Connection shared = new S3Connection(new Proxies(Map.of()));
  private final Logger logger = (Logger) LoggerFactory.getLogger("sh.crit.e2d.storage.s3");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private OtherStore server;

  @BeforeEach
  void start() throws IOException {
    server = new OtherStore();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
    server.close();
    System.clearProperty("aws.region");
  }

  private List<String> warnings() {
    return log.list.stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  private S3Store open() throws E2dException {
    return open(server.url(), shared);
  }

  private static S3Store open(String endpoint, S3Connection shared) throws E2dException {
    return S3Store.open(
        Location.parse("s3://bucket/a"),
        S3Settings.of("", endpoint, true).withSizes(PART, 1 << 20),
        S3Server.ENVIRONMENT,
        shared,
        Clock.systemUTC());
  }

  /** Each opens its own store, like backups and recorded changes do. */
  private StoredObject put(String name, byte[] bytes, Condition condition)
      throws E2dException, IOException {
    try (S3Store store = open();
        Upload upload = store.write(name)) {
      upload.stream().write(bytes);
      return upload.complete(condition);
    }
  }

  @Test
  void partsAreOfOneSizeHoweverManyThereAre() throws Exception {
    server.wantsEqualParts = true;
    byte[] bytes = new byte[1_002 * PART + 5];
    new Random(3).nextBytes(bytes);

    put("a", bytes, Condition.ABSENT);

    try (S3Store store = open();
        InputStream in = store.read("a", 0)) {
      assertArrayEquals(bytes, in.readAllBytes());
    }
  }

  @Test
  void anObjectWithoutEntityTagIsReadAndReplaced() throws Exception {
    server.untagged = true;
    put("a", new byte[] {1}, Condition.ABSENT);

    try (S3Store store = open()) {
      StoredObject found = store.find("a").orElseThrow();
      put("a", new byte[] {2}, Condition.unchanged(found));
      store.copy("a", "b", Condition.ABSENT);
      assertArrayEquals(new byte[] {2}, store.read("a", 0).readAllBytes());
    }
  }

  @Test
  void checksConditionsItselfForStoresWithoutThem() throws Exception {
    server.withoutConditions = Set.of("PutObject", "CompleteMultipartUpload");

    StoredObject first = put("a", new byte[1], Condition.ABSENT);
    put("b", new byte[1], Condition.ABSENT);
    put("a", new byte[2], Condition.unchanged(first));
    E2dException e =
        assertThrows(E2dException.class, () -> put("a", new byte[3], Condition.unchanged(first)));
    put("c", new byte[3 * PART], Condition.ABSENT);
    put("d", new byte[3 * PART], Condition.ABSENT);

    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code());
    assertEquals(1, Collections.frequency(server.answered, "PutObject 501"));
    assertEquals(1, Collections.frequency(server.answered, "CompleteMultipartUpload 501"));
    assertEquals(2, warnings().size(), warnings().toString());
    assertTrue(warnings().get(0).contains("does not support conditions for PutObject"));
  }

  @Test
  void learnsOnceThatAStoreWantsBareTags() throws Exception {
    server.wantsBareTags = true;

    StoredObject first = put("a", new byte[1], Condition.ABSENT);
    StoredObject second = put("a", new byte[2], Condition.unchanged(first));
    put("a", new byte[3], Condition.unchanged(second));

    assertEquals(1, Collections.frequency(server.answered, "PutObject 412"));
    assertThrows(E2dException.class, () -> put("a", new byte[4], Condition.unchanged(first)));
  }

  /** Of two concurrent writers the later one wins, and the other one is notified. */
  @Test
  void aWriterWhoseObjectWasReplacedIsNotified() throws Exception {
    server.ignoresConditions = true;
    server.rival = "somebody-else";

    E2dException e =
        assertThrows(E2dException.class, () -> put("a", new byte[1], Condition.ABSENT));

    assertEquals(ErrorCode.PRECONDITION_FAILED, e.code(), e.getMessage());
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 501, 503})
  void worksWithoutAListOfUploads(int status) throws Exception {
    server.listing = status;

    for (int i = 0; i < 3; i++) {
      put("a", new byte[3 * PART], Condition.NONE);
    }

    assertEquals(1, warnings().size(), warnings().toString());
    assertTrue(warnings().get(0).contains("lifecycle rule"), warnings().toString());
  }

  @Test
  void retriesAnErrorAfterTheAnswerHasBegun() throws Exception {
    server.late.set(2);
    assertEquals(3 * PART, put("a", new byte[3 * PART], Condition.ABSENT).size());

    server.late.set(1_000);
    E2dException e =
        assertThrows(E2dException.class, () -> put("b", new byte[3 * PART], Condition.ABSENT));
    assertEquals(ErrorCode.UNREACHABLE, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains("server error"), e.getMessage());
  }

  /** All stores know MD5; some refuse other checksums, and chunked bodies. */
  @Test
  void sendsNoNewerChecksums() throws Exception {
    put("a", new byte[3 * PART], Condition.ABSENT);
    put("b", new byte[1], Condition.ABSENT);

    assertTrue(server.headers.contains("content-md5"));
    assertEquals(
        List.of(),
        server.headers.stream()
            .filter(name -> name.matches(".*(checksum|trailer|decoded|transfer-encoding).*"))
            .toList());
  }

  /**
   * The environment's region may be meant for Amazon, and the server names the one that it
   * requires.
   */
  @Test
  void usesTheRegionOfTheEnvironmentOrTheServer() throws Exception {
    System.setProperty("aws.region", "eu-west-3");
    server.region = "eu-west-3";
    put("a", new byte[1], Condition.ABSENT);
    assertEquals(List.of(), refusals());

    server.region = "garage";
    put("b", new byte[1], Condition.ABSENT);
    int learned = refusals().size();
    put("c", new byte[1], Condition.ABSENT);
    assertEquals(learned, refusals().size(), "once for all stores");
  }

  @Test
  void storesThatAreOpenTogetherEachFindTheRegion() throws Exception {
    try (S3Store one = open();
        S3Store other = open()) {
      assertTrue(one.find("a").isEmpty());
      assertTrue(other.find("a").isEmpty());
      server.region = "garage";

      assertTrue(one.find("a").isEmpty());
      assertTrue(other.find("a").isEmpty());
    }
  }

  private List<String> refusals() {
    return server.answered.stream().filter(answer -> answer.endsWith(" 400")).toList();
  }

  @Test
  void aProxyIsFollowed() throws Exception {
    S3Connection proxied = new S3Connection(new Proxies(Map.of("http_proxy", server.url())));
    try (S3Store store = open("http://store.invalid", proxied)) {
      assertTrue(store.find("a").isEmpty());
    }
    assertTrue(server.answered.contains("HEAD 404"), server.answered.toString());
  }

  /** Returns two of the entries 1 to 5. */
  private static String page(String entry, String after, String next) {
    int first = Integer.parseInt(after) + 1;
    String entries =
        IntStream.rangeClosed(first, Math.min(first + 1, 5))
            .mapToObj(i -> entry.replace("#", "" + i))
            .collect(Collectors.joining());
    return "<R><IsTruncated>%s</IsTruncated>%s%s</R>".formatted(first < 4, entries, next);
  }

  private static void assertIncomplete(Executable listing) {
    E2dException e = assertThrows(E2dException.class, listing);
    assertTrue(e.getMessage().contains("the listing is incomplete"), e.getMessage());
  }

  /** The server ignores start-after, and its token is missing, constant, or new each time. */
  @ParameterizedTest
  @ValueSource(strings = {"", "same", "new#"})
  void objectsAreListedByMarkerOrNotAtAll(String token) throws Exception {
    String next = "<NextContinuationToken>" + token + "</NextContinuationToken>";
    try (S3Store store = open()) {
      server.bucket =
          query ->
              page(
                  OBJECT,
                  query.getOrDefault("marker", "0"),
                  next.replace("#", "" + server.answered.size()));
      assertEquals(FIVE, store.list("").stream().map(StoredObject::name).toList());

      server.bucket = query -> page(OBJECT, "0", next.replace("#", "" + server.answered.size()));
      assertIncomplete(() -> store.list(""));
    }
  }

  @Test
  void anEmptyPageWithATokenIsFollowed() throws Exception {
    server.bucket =
        query ->
            query.containsKey("continuation-token")
                ? page(OBJECT, "4", "")
                : page("", "0", "<NextContinuationToken>t</NextContinuationToken>");
    try (S3Store store = open()) {
      assertEquals(1, store.list("").size());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<html/>", "<R><IsTruncated>true</IsTruncated></R>"})
  void anInvalidListingIsNotAnEmptyOne(String body) throws Exception {
    server.bucket = query -> body;
    try (S3Store store = open()) {
      assertIncomplete(() -> store.list(""));
      assertIncomplete(() -> store.oldVersions().orElseThrow().list("", version -> {}));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "<NextKeyMarker>a</NextKeyMarker>"})
  void versionsAreListedAfterTheLastOneOrNotAtAll(String next) throws Exception {
    List<String> ids = new ArrayList<>();
    try (S3Store store = open()) {
      OldVersions versions = store.oldVersions().orElseThrow();
      server.bucket =
          query ->
              page(
                  VERSION,
                  query.getOrDefault(
                      "version-id-marker", query.containsKey("key-marker") ? "5" : "0"),
                  next);
      versions.list("", version -> ids.add(version.id()));
      assertEquals(FIVE, ids);

      server.bucket =
          query -> page(VERSION, "2".equals(query.get("version-id-marker")) ? "2" : "0", next);
      assertIncomplete(() -> versions.list("", version -> {}));
    }
  }

  @ParameterizedTest
  @CsvSource({"upload-id-marker, 5, 0", "none, 2, 1"})
  void aTruncatedListOfUploadsNeverStopsABackup(String honoured, int aborted, int warned)
      throws Exception {
    server.bucket = query -> page(UPLOAD, query.getOrDefault(honoured, "0"), "");

    put("a", new byte[1], Condition.ABSENT);

    assertEquals(aborted, Collections.frequency(server.answered, "DELETE 204"));
    assertEquals(warned, warnings().size());
  }

  @Test
  void theCheckFindsConditionsThatTheServerDoesNotEnforce() throws Exception {
    put("a", new byte[1], Condition.ABSENT);
    try (S3Store store = open()) {
      StoreDiagnostics diagnostics = store.diagnostics().orElseThrow();
      assertEquals(List.of(), diagnostics.tryFalseConditions("a"));
      server.ignoresConditions = true;
      assertEquals(List.of("If-None-Match", "If-Match"), diagnostics.tryFalseConditions("a"));
      server.withoutConditions = Set.of("PutObject");
      assertEquals(List.of("If-None-Match", "If-Match"), diagnostics.tryFalseConditions("a"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "a, NoncurrentVersionTransition, StorageClass, GLACIER, a rescue cannot read",
    "a, Transition, StorageClass, DEEP_ARCHIVE, a restore cannot read",
    "a, Expiration, Days, 90, even the newest",
    "a.history/2027, Expiration, Days, 1, even the newest",
    "a, Expiration, ExpiredObjectDeleteMarker, true, []",
    "a, Transition, StorageClass, GLACIER_IR, []",
    "logs/, Transition, StorageClass, GLACIER, []"
  })
  void theCheckWarnsOfHarmfulRules(
      String prefix, String action, String field, String value, String words) throws Exception {
    String rule =
        "<Prefix>%s</Prefix><%s><%s>%s</%s></%s>"
            .formatted(prefix, action, field, value, field, action);
    server.bucket = query -> "<R><Rule><Status>Enabled</Status>" + rule + "</Rule></R>";
    try (S3Store store = open()) {
      String found = store.diagnostics().orElseThrow().lifecycleWarnings().toString();
      assertTrue(found.contains(words), found);
    }
  }
}
