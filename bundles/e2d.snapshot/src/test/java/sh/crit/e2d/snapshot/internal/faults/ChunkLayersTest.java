package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots;
import sh.crit.e2d.spi.storage.Condition;

/** What the compression and the encryption around a chunk reveal, and who can read them. */
@ExtendWith(Quiet.class)
class ChunkLayersTest {
  private static final CompressionSettings ZSTD = new CompressionSettings(Compression.ZSTD, 1);
  private static final int VERSION_AT = 11;

  @TempDir(factory = MemoryDir.class)
  Path dir;

  private World world;
  private String base;
  private String name;

  /** Records a value, checks that it is restored, and returns its chunk. */
  private byte[] chunk(BackupFormat form, String value) throws Exception {
    world = new World(dir, form);
    base = world.backup().id();
    world.etcd.set("secret", value);
    // A large value fills a chunk, and does not fit the model's database.
    world.etcd.set("secret", value.substring(0, Math.min(value.length(), 12_000)));
    world.record(2);
    long last = world.etcd.revision;
    assertEquals(world.etcd.at(last), world.fetched(world.node(), base + "@" + last));
    name =
        world.store.objects.keySet().stream()
            .filter(n -> n.endsWith(".delta"))
            .min(String::compareTo)
            .orElseThrow();
    return world.bytes(world.store.folder + name);
  }

  private static String noise(int length) {
    byte[] bytes = new byte[length / 2];
    new Random(1).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void theSizeOfAnEncryptedChunkDoesNotTellSimilarValuesApart(BackupFormat form) throws Exception {
    int repeated = chunk(form, "a".repeat(2000)).length;
    assertEquals(form.encrypted(), repeated == chunk(form, noise(2000)).length);
  }

  @Test
  void aPaddedChunkIsCompressed() throws Exception {
    byte[] chunk =
        chunk(new BackupFormat(BackupFormat.Family.OWN, true, ZSTD, true), "a".repeat(12_000));
    assertEquals(96 + 4 + 4096 + 16, chunk.length);
  }

  @ParameterizedTest
  @CsvSource({
    "NONE, 0, 100, NONE",
    "NONE, 0, 5000000, ZSTD",
    "GZIP, 1, 5000000, NONE",
    "ZSTD, 1, 100, ZSTD"
  })
  void aFullChunkHasZstdUnlessGzipIsConfigured(
      Compression configured, int level, int size, Compression inner) throws Exception {
    BackupFormat form =
        BackupFormat.unpadded(
            BackupFormat.Family.OWN, false, new CompressionSettings(configured, level));
    byte[] chunk = chunk(form, "a".repeat(size));
    try (InputStream opened = new GZIPInputStream(new ByteArrayInputStream(chunk))) {
      assertEquals(inner, Compression.of(opened.readNBytes(Compression.HEAD_BYTES)));
    }
  }

  @Test
  void aFullEncryptedChunkIsNotCompressed() throws Exception {
    BackupFormat form =
        BackupFormat.unpadded(BackupFormat.Family.OWN, true, CompressionSettings.NONE);
    assertTrue(chunk(form, "a".repeat(5_000_000)).length > 5_000_000);
  }

  /** They want gzip, and wait for an upgrade at an encryption version that they do not know. */
  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void earlierVersionsTakeNoChunkForDamaged(BackupFormat form) throws Exception {
    byte[] chunk = chunk(form, "value");
    if (form.encrypted()) {
      assertEquals(form.padded() ? 3 : 2, chunk[VERSION_AT]);
      try (InputStream opened =
          SampleSnapshots.keys().open(SealFormat.SEALED, name, new ByteArrayInputStream(chunk))) {
        chunk = opened.readAllBytes();
      }
    }
    assertEquals(
        form.padded() ? form.packing().compression() : Compression.GZIP, Compression.of(chunk));
  }

  @ParameterizedTest
  @ValueSource(ints = {VERSION_AT, 4000})
  void anAlteredVersionOrPaddingIsDamage(int offset) throws Exception {
    byte[] chunk = chunk(new BackupFormat(BackupFormat.Family.OWN, true, ZSTD, true), "value");
    chunk[offset] ^= 4;
    world.store.put(name, chunk, Condition.NONE);
    assertEquals(base, world.node().offers().newest().orElseThrow().id());
  }
}
