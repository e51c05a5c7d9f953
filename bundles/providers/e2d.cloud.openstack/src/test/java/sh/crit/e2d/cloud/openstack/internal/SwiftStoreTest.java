package sh.crit.e2d.cloud.openstack.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.testkit.cloud.FakeOpenStack;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/** What Swift has of its own: segments, lists that lag, and few conditions. */
class SwiftStoreTest {
  private static final SwiftStorage.Limits SMALL =
      new SwiftStorage.Limits(100, 3, Duration.ofSeconds(9));
  private static final String URL = "swift://backups/pr%C3%B6d%20+/";

  private final FakeOpenStack cloud;
  private final Store store;

  SwiftStoreTest() throws Exception {
    cloud = new FakeOpenStack();
    cloud.swift.segments = SMALL.manifest();
    store = open(URL);
  }

  private Store open(String url) throws E2dException {
    return new SwiftStorage(cloud.environment(), SMALL).open(url);
  }

  @AfterEach
  void end() {
    store.close();
    cloud.close();
  }

  private static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  private static StoredObject put(Store into, String name, int count, Condition condition)
      throws Exception {
    try (Upload upload = into.write(name)) {
      upload.stream().write(bytes(count));
      return upload.complete(condition);
    }
  }

  private StoredObject put(String name, int count) throws Exception {
    return put(store, name, count, Condition.NONE);
  }

  private void assertContent(int count, String name) throws Exception {
    try (InputStream in = store.read(name, 0)) {
      assertArrayEquals(bytes(count), in.readAllBytes());
    }
  }

  private static void assertFails(ErrorCode code, String part, Executable action) {
    E2dException e = assertThrows(E2dException.class, action);
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(
        e.getMessage().startsWith("swift://") && e.getMessage().contains(part), e.getMessage());
  }

  private long segments() {
    return cloud.swift.keys().stream().filter(key -> key.startsWith(".segments/")).count();
  }

  @Test
  void moreSegmentsThanAManifestTakesAreNested() throws Exception {
    StoredObject written = put("a", 1050);

    assertContent(1050, "a");
    assertEquals(List.of(written), store.list(""));
    assertEquals(Optional.of(written), store.find("a"));
    store.delete("a");
    assertEquals(List.of(), cloud.swift.keys());
  }

  @Test
  void aCopyHasItsOwnSegmentsWhichTheServerCopies() throws Exception {
    put("a", 450);
    cloud.api.asked.clear();
    StoredObject copy = store.copy("a", "b", Condition.ABSENT);
    assertTrue(cloud.api.asked.stream().noneMatch(line -> line.matches("GET .*/a")));
    store.delete("a");

    assertContent(450, "b");
    assertEquals(Optional.of(copy), store.find("b"));
  }

  @Test
  void replacedRefusedAndAbandonedUploadsLeaveNoSegments() throws Exception {
    StoredObject first = put("a", 250);
    put("a", 150);
    for (Condition condition : List.of(Condition.ABSENT, Condition.unchanged(first))) {
      assertFails(
          ErrorCode.PRECONDITION_FAILED, "another writer", () -> put(store, "a", 280, condition));
    }
    try (Upload upload = store.write("a")) {
      upload.stream().write(bytes(250));
    }

    assertEquals(2, segments());
    assertContent(150, "a");
  }

  @Test
  void aManifestWhoseAnswerWasLostKeepsItsSegments() throws Exception {
    AtomicInteger lost = new AtomicInteger();
    cloud.api.fault =
        (request, usual) -> {
          Told told = usual.get();
          boolean manifest = request.query.containsKey("multipart-manifest");
          return manifest && lost.getAndIncrement() == 0 ? Told.of(503, "") : told;
        };

    assertFails(
        ErrorCode.UNREACHABLE,
        "may have been written",
        () -> put(store, "a", 250, Condition.ABSENT));
    assertContent(250, "a");
  }

  @Test
  void failedRequestsAreRepeatedAndDownloadsResumed() throws Exception {
    put("first", 1);
    AtomicInteger count = new AtomicInteger();
    cloud.api.fault =
        (request, usual) -> {
          if (count.incrementAndGet() == 3) {
            cloud.tokens.clear();
          }
          boolean download = !request.header("Range").isEmpty();
          return count.get() % 4 == 0
              ? Told.of(503, "")
              : usual.get().cutAt(download ? 100 : 10_000);
        };

    put("a", 250);
    assertContent(250, "a");
  }

  @Test
  void aDownloadDoesNotContinueWithAnotherVersion() throws Exception {
    put("a", 90);
    cloud.api.fault =
        (request, usual) -> usual.get().cutAt(request.method.equals("GET") ? 40 : 10_000);

    try (InputStream in = store.read("a", 0)) {
      put("a", 91);
      assertTrue(
          assertThrows(IOException.class, in::readAllBytes).getMessage().contains("was replaced"));
    }
  }

  @Test
  void anObjectThatIsReplacedWhileItIsOpenedIsReadAgain() throws Exception {
    put("a", 90);
    AtomicInteger reads = new AtomicInteger();
    cloud.api.fault =
        (request, usual) -> {
          if (request.method.equals("GET") && reads.getAndIncrement() == 0) {
            assertDoesNotThrow(() -> put("a", 91));
          }
          return usual.get();
        };

    assertContent(91, "a");
  }

  @Test
  void aLostSegmentIsNamed() throws Exception {
    put("a", 250);
    cloud.swift.lose(cloud.swift.keys().get(0));

    assertFails(
        ErrorCode.STORAGE_UNUSABLE, "a segment is missing", () -> store.read("a", 0).close());
  }

  @Test
  void noConditionDependsOnAListThatLags() throws Exception {
    put("gone", 1);
    cloud.swift.freezeList();
    store.delete("gone");
    StoredObject fresh = put("fresh", 250);

    assertEquals(Optional.empty(), store.find("gone"));
    put(store, "gone", 2, Condition.ABSENT);
    put(store, "fresh", 3, Condition.unchanged(fresh));
    assertEquals(0, segments());
  }

  @Test
  void segmentsOfKilledUploadsGoAfterADayAndNoOthers() throws Exception {
    put("kept", 150);
    put("posted", 150);
    cloud.swift.post("pröd +/posted");
    put("unreachable", 150);
    killedUpload("kept");
    killedUpload("never");
    cloud.swift.ahead = Duration.ofHours(2);
    killedUpload("recent");
    assertEquals(9, segments());
    cloud.swift.ahead = Duration.ofHours(25);
    cloud.api.fault =
        (request, usual) -> request.path.endsWith("/unreachable") ? Told.of(404, "") : usual.get();

    try (Store later = open(URL)) {
      put(later, "new", 150, Condition.ABSENT);
    }

    assertEquals(9 - 2 + 2, segments());
    cloud.api.fault = (request, usual) -> usual.get();
    for (String name : List.of("kept", "posted", "unreachable")) {
      assertContent(150, name);
    }
    assertEquals(150, store.copy("posted", "copy", Condition.ABSENT).size());
  }

  private void killedUpload(String name) throws Exception {
    cloud.api.fault =
        (request, usual) -> request.method.equals("DELETE") ? Told.of(503, "") : usual.get();
    try (Upload upload = store.write(name)) {
      upload.stream().write(bytes(150));
    }
  }

  @Test
  void aServerWithoutLargeObjectsKeepsNoManifestAsABackup() {
    cloud.swift.segments = 0;

    assertFails(ErrorCode.STORAGE_UNUSABLE, "no static large objects", () -> put("a", 250));
    assertEquals(List.of(), cloud.swift.keys());
  }

  @Test
  void saysWhatMustBeCorrected() throws Exception {
    try (Store none = open("swift://none/");
        Store unset = new SwiftStorage(Map.of(), SMALL).open(URL)) {
      assertFails(ErrorCode.STORAGE_UNUSABLE, "'none' does not exist", () -> none.find("a"));
      assertFails(
          ErrorCode.STORAGE_UNUSABLE,
          "'none' does not exist",
          () -> put(none, "a", 1, Condition.NONE));
      assertFails(ErrorCode.STORAGE_UNUSABLE, "OS_AUTH_URL is not set", () -> unset.list(""));
    }
  }

  private void refuseWrites(int status, String words) {
    cloud.api.fault =
        (request, usual) -> request.method.equals("PUT") ? Told.of(status, words) : usual.get();
  }

  /** By "quota exceeded", the backups know that deleting old ones helps. */
  @Test
  void aFullStoreSaysSoInTheWordsOfOtherStores() {
    for (String words : List.of("Upload exceeds quota.", "QuotaExceeded")) {
      refuseWrites(413, words);
      assertFails(ErrorCode.STORAGE_UNUSABLE, "quota exceeded", () -> put("a", 1));
    }
  }

  @Test
  void aRequestThatIsTooLargeIsNotTakenForAFullStore() {
    cloud.swift.segments = 2;
    assertFails(ErrorCode.STORAGE_UNUSABLE, "manifests of 3 segments", () -> put("a", 250));

    refuseWrites(413, "<h1>413 Request Entity Too Large</h1>");
    assertFails(ErrorCode.STORAGE_UNUSABLE, "as too large", () -> put("a", 1));
  }

  @Test
  void credentialsThatKeystoneAcceptsAreNotBlamed() {
    refuseWrites(401, "AccessDenied");

    assertFails(ErrorCode.STORAGE_UNUSABLE, "may lack a role", () -> put("a", 1));
  }

  @Test
  void aListingThatStartsOverFails() throws Exception {
    for (int i = 1; i <= 7; i++) {
      put("a" + i, 1);
    }
    assertEquals(7, store.diagnostics().orElseThrow().listInPages("a", 2).size());
    cloud.api.fault =
        (request, usual) -> {
          request.query.computeIfPresent(
              "marker", (key, marker) -> marker.endsWith("6") ? "" : marker);
          return usual.get();
        };
    assertFails(ErrorCode.UNREACHABLE, "repeats a page", () -> store.list(""));
  }

  @Test
  void theCheckFindsConditionsThatTheServerDoesNotEnforce() throws Exception {
    put("a", 1);
    StoreDiagnostics diagnostics = store.diagnostics().orElseThrow();
    assertEquals(List.of("If-Match"), diagnostics.tryFalseConditions("a"));
    cloud.swift.ceph = true;
    assertEquals(List.of("If-None-Match", "If-Match"), diagnostics.tryFalseConditions("a"));
  }
}
