package sh.crit.e2d.cloud.openstack.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;

/**
 * The contract, and what the fakes assume, against the Swift API that the environment names. The
 * check {@code real-servers} starts the server and runs this class, which a build leaves out.
 */
class RealSwiftContract extends StoreContract {
  private static final boolean CEPH = Boolean.getBoolean("e2d.ceph");

  private static final SwiftStorage.Limits SMALL =
      new SwiftStorage.Limits(100, 3, Duration.ofSeconds(45));

  /** A server may refuse so much before it has read it. */
  private static final int SEGMENTED = SwiftStorage.Limits.USUAL.segment() + 1;

  private final String folder = UUID.randomUUID() + " ö+%/";
  private final String url = "swift://backups/" + folder.replace(" ö+%", "%20%C3%B6+%25") + "etcd";
  private final SwiftStorage usual = new SwiftStorage();
  private final SwiftStorage small = new SwiftStorage(System.getenv(), SMALL);

  @Override
  protected Store open() throws E2dException {
    return usual.open(url);
  }

  @AfterEach
  void end() {
    usual.stop();
    small.stop();
  }

  private SwiftStore inSmallSegments() throws E2dException {
    return (SwiftStore) small.open(url);
  }

  private static byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  private static StoredObject put(Store store, String name, int count) throws Exception {
    try (Upload upload = store.write(name)) {
      upload.stream().write(bytes(count));
      return upload.complete(Condition.NONE);
    }
  }

  private static byte[] get(Store store, String name) throws Exception {
    try (InputStream in = store.read(name, 0)) {
      return in.readAllBytes();
    }
  }

  private List<String> segments(SwiftStore store) throws E2dException {
    return store.search(".segments/" + folder).stream().map(StoredObject::name).toList();
  }

  private static void assertUnusable(String words, Executable action) {
    Exception thrown = assertThrows(Exception.class, action);
    E2dException e =
        assertInstanceOf(
            E2dException.class,
            thrown instanceof IOException ? thrown.getCause() : thrown,
            thrown.toString());
    assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code(), e.getMessage());
    assertTrue(e.getMessage().contains(words), e.getMessage());
  }

  @Test
  void aWriteAListAndALookUpAgreeOnTheTimeToo() throws Exception {
    try (Store store = inSmallSegments()) {
      List<StoredObject> written =
          List.of(put(store, "a", 1), put(store, "b", 250), store.copy("b", "c", Condition.NONE));

      assertEquals(written, store.list(""));
      for (StoredObject each : written) {
        assertEquals(Optional.of(each), store.find(each.name()));
      }
    }
  }

  @Test
  void replacedAndDeletedObjectsLeaveNoSegments() throws Exception {
    try (SwiftStore store = inSmallSegments()) {
      put(store, "a", 250);
      store.copy("a", "b", Condition.NONE);
      put(store, "a", 150);
      assertEquals(5, segments(store).size());
      assertArrayEquals(bytes(250), get(store, "b"));

      put(store, "a", 1);
      store.delete("b");

      assertEquals(List.of(), segments(store));
    }
  }

  @Test
  void theSegmentsOfAKilledUploadAreSweptAndNoOthers() throws Exception {
    try (SwiftStore store = inSmallSegments()) {
      put(store, "a", 250);
      store.begin(folder + "a").send(bytes(100));
      store.begin(folder + "never").send(bytes(100));

      SwiftSegments.sweep(store, Instant.now().plus(Duration.ofDays(2)));

      assertEquals(3, segments(store).size());
      assertArrayEquals(bytes(250), get(store, "a"));
    }
  }

  /** Ceph denies that the object exists, so a restore treats it as a deleted backup. */
  @Test
  void anObjectWithoutItsFirstSegmentIsNotRead() throws Exception {
    try (SwiftStore store = inSmallSegments()) {
      put(store, "a", 250);
      store.erase(segments(store).get(0));

      assertEquals(
          CEPH ? ErrorCode.NOT_FOUND : ErrorCode.STORAGE_UNUSABLE,
          assertThrows(E2dException.class, () -> get(store, "a")).code());
    }
  }

  @Test
  void aDownloadDoesNotEndEarlyAtALostSegment() throws Exception {
    try (SwiftStore store = (SwiftStore) open()) {
      put(store, "a", SEGMENTED);
      store.erase(segments(store).get(1));

      assertUnusable("a segment is missing", () -> get(store, "a"));
    }
  }

  @Test
  void onlySwiftTakesMoreSegmentsThanOneManifest() throws Exception {
    if (CEPH) {
      refusesNestedManifests();
    } else {
      nestsManifests();
    }
  }

  private void nestsManifests() throws Exception {
    try (SwiftStore store = inSmallSegments()) {
      StoredObject written = put(store, "a", 1050);
      StoredObject copy = store.copy("a", "b", Condition.NONE);

      assertEquals(List.of(written, copy), store.list(""));
      assertArrayEquals(bytes(1050), get(store, "a"));
      assertArrayEquals(bytes(1050), get(store, "b"));
    }
  }

  private void refusesNestedManifests() throws Exception {
    try (SwiftStore store = inSmallSegments()) {
      StoredObject before = put(store, "a", 1);

      assertUnusable("s3://", () -> put(store, "a", 450));

      assertEquals(List.of(before), store.list(""));
      assertEquals(List.of(), segments(store));
    }
  }

  /** The manual says which conditions the servers check themselves. */
  @Test
  void onlySwiftChecksAConditionAndOnlyThatAnObjectIsAbsent() throws Exception {
    try (SwiftStore store = inSmallSegments()) {
      put(store, "a", 1);

      assertEquals(
          List.of(CEPH ? 201 : 412, 201),
          List.of(
              store.put(folder + "a", "", bytes(2), Map.of("If-None-Match", "*")).status(),
              store.put(folder + "a", "", bytes(3), Map.of("If-Match", "other")).status()));
    }
  }

  @Test
  void saysWhatMustBeCorrected() throws Exception {
    try (Store none = usual.open("swift://none/etcd");
        Store full = usual.open("swift://full/etcd")) {
      assertUnusable("'none' does not exist", () -> none.find("a"));
      assertUnusable("'none' does not exist", () -> put(none, "a", SEGMENTED));
      assertUnusable("quota exceeded", () -> put(full, "a", SEGMENTED));
    }
    assertRefused("OS_PASSWORD", "wrong", "rejects the credentials");
    assertRefused("OS_PROJECT_NAME", "admin", "rejects the credentials");
    assertRefused("OS_REGION_NAME", "two", "set OS_REGION_NAME");
    assertRefused("OS_INTERFACE", "internal", "has no internal endpoint");
    assertRefused("OS_USERNAME", "reader", "access is denied");
  }

  private void assertRefused(String variable, String value, String words) throws E2dException {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put(variable, value);
    SwiftStorage provider = new SwiftStorage(environment, SwiftStorage.Limits.USUAL);
    try (Store store = provider.open(url)) {
      assertUnusable(words, () -> put(store, "a", SEGMENTED));
    } finally {
      provider.stop();
    }
  }
}
