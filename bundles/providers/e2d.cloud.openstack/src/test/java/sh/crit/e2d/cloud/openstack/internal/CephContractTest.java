package sh.crit.e2d.cloud.openstack.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.contracts.storage.StoreContract;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import sh.crit.e2d.testkit.cloud.FakeOpenStack;
import sh.crit.e2d.testkit.cloud.LocalApi.Told;

/** The Swift API of Ceph, which differs in large objects and in conditions. */
class CephContractTest extends StoreContract {
  private final FakeOpenStack cloud = new FakeOpenStack();

  CephContractTest() throws IOException {
    cloud.swift.ceph = true;
  }

  @AfterEach
  void end() {
    cloud.close();
  }

  @Override
  protected Store open() throws E2dException {
    return open(1 << 20, 1000);
  }

  private Store open(int segment, int manifest) throws E2dException {
    return new SwiftStorage(
            cloud.environment(), new SwiftStorage.Limits(segment, manifest, Duration.ofSeconds(9)))
        .open("swift://backups/folder/etcd.snapshot");
  }

  private static StoredObject store(Store store, int size, Condition condition) throws Exception {
    try (Upload upload = store.write("a")) {
      upload.stream().write(new byte[size]);
      return upload.complete(condition);
    }
  }

  @Test
  void aLargeObjectIsReadListedAndCopiedAsItWasWritten() throws Exception {
    try (Store store = open(100, 3)) {
      StoredObject written = store(store, 250, Condition.ABSENT);
      StoredObject copy = store.copy("a", "b", Condition.ABSENT);

      assertEquals(List.of(written, copy), store.list(""));
      try (InputStream in = store.read("b", 10)) {
        assertArrayEquals(new byte[240], in.readAllBytes());
      }
      assertEquals(1, store(store, 1, Condition.unchanged(store.list("a").get(0))).size());
    }
  }

  @Test
  void aDownloadOfALargeObjectDoesNotContinueWithAnotherVersion() throws Exception {
    try (Store store = open(100, 3)) {
      store(store, 250, Condition.NONE);
      cloud.api.fault =
          (request, usual) -> usual.get().cutAt(request.method.equals("GET") ? 150 : 10_000);

      try (InputStream in = store.read("a", 0)) {
        store(store, 251, Condition.NONE);
        String said = assertThrows(IOException.class, in::readAllBytes).getMessage();
        assertTrue(said.contains("was replaced"), said);
      }
    }
  }

  /** Where Swift answers 409, Ceph answers as if the whole object were missing. */
  @Test
  void aLostSegmentIsToldFromADeletedObject() throws Exception {
    try (Store store = open(100, 3)) {
      store(store, 250, Condition.NONE);
      cloud.api.fault =
          (request, usual) -> request.header("Range").isEmpty() ? usual.get() : Told.of(404, "");

      E2dException e = assertThrows(E2dException.class, () -> store.read("a", 100).close());

      assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code(), e.getMessage());
      assertTrue(e.getMessage().contains("a segment is missing"), e.getMessage());

      cloud.api.fault =
          (request, usual) -> {
            if (!request.header("Range").isEmpty()) {
              cloud.swift.lose("folder/a");
            }
            return usual.get();
          };
      e = assertThrows(E2dException.class, () -> store.read("a", 100).close());
      assertEquals(ErrorCode.REFUSED_FOR_NOW, e.code(), e.getMessage());
    }
  }

  @Test
  void oneManifestHoldsAFullDatabaseOfTheLargestUsualQuota() throws Exception {
    int segment = SwiftStorage.Limits.USUAL.segment();
    try (Store store = open(segment, 1000)) {
      store(store, segment + 1, Condition.NONE);

      assertEquals(3, cloud.swift.keys().size(), "two segments and their manifest");
      assertTrue(1000L * segment > 10L << 30);
      try (InputStream in = store.read("a", 0)) {
        assertArrayEquals(new byte[segment + 1], in.readAllBytes());
      }
    }
  }

  @Test
  void moreSegmentsThanAManifestTakesAreRefusedAndReplaceNothing() throws Exception {
    try (Store store = open(100, 3)) {
      StoredObject small = store(store, 1, Condition.NONE);

      E2dException e = assertThrows(E2dException.class, () -> store(store, 450, Condition.NONE));

      assertEquals(ErrorCode.STORAGE_UNUSABLE, e.code());
      assertTrue(e.getMessage().contains("s3://"), e.getMessage());
      assertEquals(List.of(small), store.list(""));
      assertEquals(List.of("folder/a"), cloud.swift.keys());
    }
  }
}
