package sh.crit.e2d.snapshot.internal.restore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/** A restore proves the database; whatever verifies a backup also proves the bytes around it. */
class QuickRestoreTest {
  /** The time in the header of gzip, which no checksum covers. */
  private static final int UNUSED_BYTE = 4;

  @TempDir Path dir;
  private Bench bench;
  private BackupView made;
  private Path object;

  @BeforeEach
  void backUp() throws E2dException {
    bench = new Bench(dir);
    bench.form =
        BackupFormat.unpadded(BackupFormat.Family.OWN, false, CompressionSettings.GZIP_STORED);
    made = bench.backup(bench.node(), 7);
    object = bench.history(made.id(), ".db.gz");
  }

  @Test
  void onlyARestoreIgnoresAnUnusedByte() throws Exception {
    unpack("before");
    alterUnusedByte();

    unpack("after");
    bench.node().offers().fetch(made.id(), dir.resolve("fetched"));

    assertArrayEquals(bench.restore.databases.get(0), bench.restore.databases.get(1));
    assertArrayEquals(bench.restore.databases.get(0), Files.readAllBytes(dir.resolve("fetched")));
    assertAltered(() -> bench.node().service().testRestore(made.id(), line -> {}));
    assertAltered(() -> bench.node().service().verify(made.id(), line -> {}));
  }

  /** The message is that of the second reading, which hashes the object. */
  @Test
  void anotherDatabaseOfTheSameSizeIsNotRestored() throws Exception {
    byte[] other = SampleSnapshots.database((int) made.size() / 4096);
    other[other.length - 1] ^= 1;
    Files.write(object, SampleSnapshots.backup(bench.form, SampleSnapshots.withHash(other)));

    assertEquals(made.storedSize(), Files.size(object));
    assertAltered(() -> unpack("other"));
    assertFalse(Files.exists(dir.resolve("other")));
  }

  @Test
  void theObjectIsHashedIfOnlyItsHashIsKnown() throws Exception {
    alterUnusedByte();
    BackupReader reader = new BackupReader(SampleSnapshots.keys(bench.caKey));
    try (Store store = bench.stores.open(bench.url())) {
      Entry whole = new Catalog(store, new CatalogCache()).listing().best().orElseThrow();
      StoredObject found = store.find(whole.object()).orElseThrow();
      Entry bare = Entry.foreign(whole.id(), found).describedBy(1, whole.stored().sha256());

      assertAltered(
          () -> reader.read(store, bare, true, OutputStream.nullOutputStream(), line -> {}));
    }
  }

  private void alterUnusedByte() throws IOException {
    byte[] bytes = Files.readAllBytes(object);
    bytes[UNUSED_BYTE] ^= 1;
    Files.write(object, bytes);
    Files.delete(bench.newest());
  }

  private void unpack(String name) throws E2dException {
    bench.node().service().unpack(made.id(), null, dir.resolve(name), line -> {});
  }

  private static void assertAltered(Executable reading) {
    E2dException thrown = assertThrows(E2dException.class, reading);
    assertEquals(ErrorCode.SNAPSHOT_DAMAGED, thrown.code());
    assertTrue(thrown.getMessage().contains("was altered"), thrown.getMessage());
  }
}
