package sh.crit.e2d.cloud.google.internal;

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
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

class GoogleBucketTest extends StoreContract {
  private final FakeGoogleCloud cloud = new FakeGoogleCloud();
  private final GoogleStorage storage =
      new GoogleStorage(cloud.environment(), Duration.ofSeconds(9));

  GoogleBucketTest() throws IOException {}

  @Override
  protected Store open() throws E2dException {
    return storage.open("gs://bucket/a%20b+c&d/etcd.snapshot");
  }

  @AfterEach
  void end() {
    storage.close();
    cloud.close();
  }

  private static byte[] large() {
    byte[] bytes = new byte[(9 << 20) + 3];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  private StoredObject write(byte[] bytes, Condition condition) throws Exception {
    try (Store store = open();
        Upload upload = store.write("a")) {
      upload.stream().write(bytes);
      return upload.complete(condition);
    }
  }

  private byte[] read() throws Exception {
    try (Store store = open();
        InputStream in = store.read("a", 0)) {
      return in.readAllBytes();
    }
  }

  private static void assertFails(ErrorCode code, String words, Executable call) {
    E2dException e = assertThrows(E2dException.class, call);
    assertEquals(code, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(words), e.getMessage());
  }

  @Test
  void storesShareATokenUntilItIsRejected() throws Exception {
    write(new byte[1], Condition.NONE);
    read();
    assertEquals(1, cloud.count("/token"));
    cloud.valid = "ya29.the-next-token";
    assertFails(ErrorCode.STORAGE_UNUSABLE, "401", this::read);
    assertEquals(1, read().length);
  }

  @Test
  void anUploadGoesOnWhereGoogleHasKeptOnlyAPart() throws Exception {
    cloud.keepAtMost = 768 << 10;
    write(large(), Condition.ABSENT);
    assertArrayEquals(large(), read());
  }

  @Test
  void chunksWhoseAnswersAreLostAreSentAgain() throws Exception {
    Set<String> seen = ConcurrentHashMap.newKeySet();
    cloud.api.fault =
        (request, usual) -> {
          Told told = usual.get();
          boolean first = request.method.equals("PUT") && seen.add(request.header("Content-Range"));
          return first ? FakeGoogleCloud.error(503, "backendError") : told;
        };
    write(large(), Condition.ABSENT);
    assertArrayEquals(large(), read());
    assertEquals(2, seen.size());
  }

  @Test
  void aLargeObjectHeedsItsCondition() throws Exception {
    StoredObject first = write(new byte[1], Condition.NONE);
    assertFails(
        ErrorCode.PRECONDITION_FAILED, "another writer", () -> write(large(), Condition.ABSENT));
    assertEquals(Map.of(), cloud.sessions);
    write(large(), Condition.unchanged(first));
    assertFails(
        ErrorCode.PRECONDITION_FAILED,
        "another writer",
        () -> write(large(), Condition.unchanged(first)));
  }

  @Test
  void aWriterThatComesDuringALargeUploadWins() throws Exception {
    try (Store store = open();
        Upload late = store.write("a");
        Upload any = store.write("a")) {
      late.stream().write(large());
      any.stream().write(large());
      write(new byte[1], Condition.ABSENT);
      assertFails(
          ErrorCode.PRECONDITION_FAILED, "another writer", () -> late.complete(Condition.ABSENT));
      assertFails(ErrorCode.UNREACHABLE, "another writer", () -> any.complete(Condition.NONE));
    }
    assertEquals(1, read().length);
  }

  @Test
  void aLostSessionIsNoMissingBucket() throws Exception {
    try (Store store = open();
        Upload upload = store.write("a")) {
      upload.stream().write(large());
      cloud.sessions.clear();
      assertFails(
          ErrorCode.UNREACHABLE, "does not continue", () -> upload.complete(Condition.NONE));
    }
  }

  @Test
  void aBrokenDownloadIsResumed() throws Exception {
    write(large(), Condition.NONE);
    cloud.api.fault = (request, usual) -> usual.get().cutAt(4 << 20);
    assertArrayEquals(large(), read());
  }

  @Test
  void anObjectThatIsReplacedWhileItIsOpenedIsNotMissing() throws Exception {
    write(new byte[1], Condition.NONE);
    cloud.api.fault =
        (request, usual) ->
            request.query.containsKey("alt") ? FakeGoogleCloud.error(404, "notFound") : usual.get();
    assertFails(ErrorCode.REFUSED_FOR_NOW, "while it was read", this::read);
  }

  @Test
  void anObjectThatIsReplacedOnceWhileItIsOpenedIsReadAgain() throws Exception {
    write(new byte[1], Condition.NONE);
    AtomicBoolean replaced = new AtomicBoolean();
    cloud.api.fault =
        (request, usual) -> {
          if (request.query.containsKey("alt") && !replaced.getAndSet(true)) {
            assertDoesNotThrow(() -> write(new byte[2], Condition.NONE));
          }
          return usual.get();
        };
    assertEquals(2, read().length);
  }

  @Test
  void aMissingBucketIsNotAnEmptyOne() throws Exception {
    try (Store store = storage.open("gs://other")) {
      assertFails(
          ErrorCode.STORAGE_UNUSABLE, "bucket 'other' does not exist", () -> store.find("a"));
    }
  }

  @Test
  void aRefusalNamesTheRole() throws Exception {
    write(new byte[1], Condition.NONE);
    cloud.api.fault = (request, usual) -> FakeGoogleCloud.error(403, "forbidden");
    assertFails(
        ErrorCode.STORAGE_UNUSABLE, "because forbidden); e2d needs roles/storage", this::read);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "<html>",
        "{kind: 'storage#objects', items: [{name: a}]}",
        "{kind: 'storage#objects', nextPageToken: again}"
      })
  void anInvalidListIsNotAnEmptyOne(String body) throws Exception {
    cloud.api.fault =
        (request, usual) -> request.path.endsWith("/o") ? Told.of(200, body) : usual.get();
    try (Store store = open()) {
      assertFails(ErrorCode.UNREACHABLE, "gs://bucket/", () -> store.list(""));
    }
  }

  @Test
  void aPageThatIsRepeatedWithNewTokensFails() throws Exception {
    String page =
        "{kind: 'storage#objects', items: [{name: a, size: 1, generation: 1, timeCreated: '2020-01-01T00:00:00Z'}], nextPageToken: t";
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("/o")
                ? Told.of(200, page + cloud.api.asked.size() + "}")
                : usual.get();
    try (Store store = open()) {
      assertFails(ErrorCode.UNREACHABLE, "repeat", () -> store.list(""));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "softDeletePolicy: {retentionDurationSeconds: '864000'} | age: 1, matchesPrefix: [logs] | 10 | []",
        "storageClass: COLDLINE | age: 1, matchesSuffix: [tmp] | 90 | []",
        "storageClass: STANDARD | age: 1 | 0 | even the newest",
        "versioning: {enabled: true} | daysSinceNoncurrentTime: 30 | 30 | []",
        "versioning: {enabled: true} | numNewerVersions: 2 | 0 | forever"
      })
  void theCheckReadsTheSettingsOfTheBucket(String setting, String deletion, int days, String words)
      throws Exception {
    String bucket =
        "{%s, lifecycle: {rule: [{action: {type: Delete}, condition: {%s}}]}}"
            .formatted(setting, deletion);
    cloud.api.fault =
        (request, usual) -> request.path.endsWith("/b/bucket") ? Told.of(200, bucket) : usual.get();
    try (Store store = open()) {
      StoreDiagnostics diagnostics = store.diagnostics().orElseThrow();
      assertEquals(Duration.ofDays(days), diagnostics.billing().orElseThrow().time());
      assertTrue(diagnostics.lifecycleWarnings().toString().contains(words));
    }
  }

  @Test
  void theCheckAssumesSoftDeleteIfItMayOnlyUseObjects() throws Exception {
    write(new byte[1], Condition.NONE);
    cloud.api.fault =
        (request, usual) ->
            request.path.endsWith("/b/bucket")
                ? FakeGoogleCloud.error(403, "forbidden")
                : usual.get();
    try (Store store = open()) {
      StoreDiagnostics diagnostics = store.diagnostics().orElseThrow();
      assertEquals(List.of("a"), diagnostics.listInPages("", 2));
      assertEquals(Duration.ofDays(7), diagnostics.billing().orElseThrow().time());
      assertFails(
          ErrorCode.STORAGE_UNUSABLE, "storage.buckets.get", diagnostics::lifecycleWarnings);
    }
  }
}
