package sh.crit.e2d.snapshot.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;

class RoundTripTest {
  private final byte[] database = SampleSnapshots.database(100);

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void everyFormIsRestored(BackupFormat form) throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    AtomicLong in = new AtomicLong();
    AtomicLong out = new AtomicLong();

    Report written =
        new BackupEncoder(SampleSnapshots.CIPHER, 2)
            .run(
                SampleSnapshots.order(form, snapshot.length),
                new ByteArrayInputStream(snapshot),
                stored,
                watch(in, out));

    assertEquals(snapshot.length, in.get());
    assertEquals(stored.size(), out.get());
    assertEquals(new Stored(stored.size(), sha256(stored.toByteArray())), written.stored());
    assertEquals(new DbDigest(database.length, sha256(database), true), written.database());
    assertEquals(form.packing().compression(), written.compression());
    ByteArrayOutputStream back = new ByteArrayOutputStream();
    Report read =
        new Restore(SampleSnapshots.CIPHER)
            .run(
                new Restore.Request(
                    SampleSnapshots.NAME,
                    SampleSnapshots.keys(),
                    OptionalLong.of(database.length),
                    Optional.of(written.stored()),
                    true),
                new ByteArrayInputStream(stored.toByteArray()),
                back,
                watch(in, out));
    boolean own = form.family() == BackupFormat.Family.OWN;
    assertArrayEquals(own ? snapshot : database, back.toByteArray());
    assertEquals(stored.size(), in.get());
    assertEquals(back.size(), out.get());
    assertEquals(
        new Report(
            new DbDigest(database.length, sha256(database), own),
            written.stored(),
            written.compression(),
            form.seal(),
            form.padded() ? 3 : 0,
            written.keyId()),
        read);
  }

  /** Its raw bytes may have the database's magic number where the database has it. */
  @Test
  void aCompressedDatabaseIsNotTakenForABareOne() throws Exception {
    byte[] small = SampleSnapshots.database(8);
    ByteBuffer.wrap(small).order(ByteOrder.LITTLE_ENDIAN).putInt(4, 0xED0CDAED);
    byte[] snapshot = SampleSnapshots.withHash(small);
    // A frame of zstd with the size of the content, and one block that is not compressed.
    byte[] frame =
        ByteBuffer.allocate(12 + snapshot.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(0xFD2FB528)
            .put((byte) 0xA0)
            .putInt(snapshot.length)
            .put((byte) (snapshot.length << 3 | 1))
            .putShort((short) (snapshot.length >> 5))
            .put(snapshot)
            .array();
    Report read =
        new Restore(SampleSnapshots.CIPHER)
            .run(
                Restore.Request.of(SampleSnapshots.NAME, SampleSnapshots.keys()),
                new ByteArrayInputStream(frame),
                new ByteArrayOutputStream(),
                ByteListener.NONE);

    assertEquals(new Stored(frame.length, sha256(frame)), read.stored());
    assertArrayEquals(snapshot, SampleSnapshots.restore(frame));
  }

  @Test
  void encryptedBackupsAreStoredInGzip() throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    BackupFormat form =
        BackupFormat.unpadded(
            BackupFormat.Family.OWN, true, new CompressionSettings(Compression.ZSTD, 3));

    byte[] stored = SampleSnapshots.backup(form, snapshot);

    assertEquals(Compression.GZIP, Compression.of(stored));
    assertEquals(0, form.packing().level());
    assertTrue(stored.length > snapshot.length && stored.length < snapshot.length * 1.01);
  }

  @Test
  void compressesUnlessEncryptionForbidsIt() throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    for (BackupFormat form : SampleSnapshots.forms()) {
      if (form.padded()
          || (!form.encrypted() && form.packing().compression() != Compression.NONE)) {
        assertTrue(
            SampleSnapshots.backup(form, snapshot).length < snapshot.length * 0.6, form::toString);
      }
    }
  }

  @Test
  void aBareDatabaseIsABackupToo() throws Exception {
    assertArrayEquals(database, SampleSnapshots.restore(database));
  }

  @Test
  void goDoesNotReadZstd() {
    CompressionSettings zstd = new CompressionSettings(Compression.ZSTD, 3);

    assertThrows(
        IllegalArgumentException.class,
        () -> BackupFormat.unpadded(BackupFormat.Family.E2D, false, zstd));
  }

  @Test
  void aDatabaseOfTheOtherByteOrderIsOne() throws Exception {
    byte[] swapped = Arrays.copyOf(database, database.length);
    ByteBuffer.wrap(swapped).putInt(16, 0xED0CDAED).putInt(24, 4096).putLong(56, 1);

    assertArrayEquals(swapped, SampleSnapshots.restore(swapped));
  }

  private static ByteListener watch(AtomicLong in, AtomicLong out) {
    return (bytesIn, bytesOut) -> {
      in.set(bytesIn);
      out.set(bytesOut);
      return true;
    };
  }

  private static String sha256(byte[] bytes) throws Exception {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }
}
