package sh.crit.e2d.snapshot.internal.pipeline;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.SealFormat;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;

class FailureTest {
  private static final BackupFormat SEALED =
      BackupFormat.unpadded(
          BackupFormat.Family.OWN, true, new CompressionSettings(Compression.GZIP, 0));
  private static final String SOURCE = "the snapshot for " + SampleSnapshots.NAME + " ";

  private final byte[] database = SampleSnapshots.database(100);

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void anAlteredSnapshotIsRefused(BackupFormat form) throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    byte[] flipped = snapshot.clone();
    flipped[70_000] ^= 1;
    assertRefused(form, flipped, "is damaged: etcd's own hash does not match the database");
    assertRefused(
        form,
        Arrays.copyOf(snapshot, 70_000),
        "is truncated: 70000 bytes are not a whole number of database pages");
    assertRefused(form, database, "is truncated: etcd's own hash is missing at its end");
    assertRefused(form, new byte[4096], "is not an etcd database: it does not begin like one");
    assertRefused(form, new byte[0], "is not an etcd database: it does not begin like one");
  }

  @Test
  void aSnapshotShorterThanAnnouncedIsRefused() throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    BackupEncoder.Request order = SampleSnapshots.order(SEALED, snapshot.length + 4096);

    E2dException thrown =
        assertThrows(
            E2dException.class,
            () ->
                new BackupEncoder(SampleSnapshots.CIPHER, 2)
                    .run(
                        order,
                        new ByteArrayInputStream(snapshot),
                        OutputStream.nullOutputStream(),
                        ByteListener.NONE));

    assertEquals(
        SOURCE + "is damaged: its database should have 413696 bytes and has only 409600",
        thrown.getMessage());
  }

  @Test
  void aWrongOrMissingKeyIsReportedBeforeAnythingIsWritten() throws Exception {
    byte[] sealed = SampleSnapshots.backup(SEALED, SampleSnapshots.withHash(database));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    E2dException wrong = restoreFails(sealed, SampleSnapshots.OTHER_KEY, out);
    assertEquals(ErrorCode.WRONG_KEY, wrong.code());
    E2dException missing = restoreFails(sealed, Optional.empty(), out);
    assertEquals(ErrorCode.BAD_CONFIGURATION, missing.code());
    assertTrue(missing.getMessage().startsWith(SampleSnapshots.NAME + " is encrypted, but no key"));
    E2dException nothing = restoreFails(new byte[0], SampleSnapshots.KEY, out);
    assertEquals(
        SampleSnapshots.NAME
            + " is empty; store it again, or replace it from a running cluster: e2d snapshot",
        nothing.getMessage());
    E2dException unknown =
        restoreFails("<Error>".getBytes(StandardCharsets.UTF_8), SampleSnapshots.KEY, out);
    assertEquals(ErrorCode.SNAPSHOT_UNSUPPORTED, unknown.code());
    assertEquals(0, out.size());
  }

  /** As when a copy of the file was interrupted; it has no hash that would show it. */
  @Test
  void aDatabaseThatEndsAfterAWholePageIsTruncated() throws Exception {
    assertArrayEquals(database, SampleSnapshots.restore(database));
    byte[] cut = Arrays.copyOf(database, database.length - 4096);

    String message =
        restoreFails(cut, SampleSnapshots.KEY, new ByteArrayOutputStream()).getMessage();

    assertTrue(
        message.startsWith(SampleSnapshots.NAME + " is truncated: its database has more"), message);
  }

  /** That format's only checksum comes last, but the first bytes already reveal a wrong key. */
  @Test
  void inTheGoProgramsFormatAWrongKeyIsReportedAtOnce() throws Exception {
    byte[] sealed =
        SampleSnapshots.backup(
            BackupFormat.unpadded(BackupFormat.Family.E2D, true, CompressionSettings.NONE),
            SampleSnapshots.withHash(database));
    // The first byte of the initialization vector: with it, everything decrypts to other data.
    sealed[SealFormat.E2D.magic().length + 3] ^= 1;
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    E2dException thrown = restoreFails(sealed, SampleSnapshots.KEY, out);

    assertEquals(
        SampleSnapshots.NAME
            + " does not decrypt to an etcd database: it was encrypted with a key other than"
            + " caKey, the key "
            + SampleSnapshots.keyId(SampleSnapshots.KEY.orElseThrow())
            + ", or is damaged; set caKey to the CA key of the cluster that wrote it, or"
            + " move the object away if it is damaged",
        thrown.getMessage());
    assertEquals(0, out.size());
  }

  @Test
  void aStoreThatFailsIsNamed() throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    OutputStream full =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            throw new IOException("No space left on device");
          }
        };
    InputStream broken =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("Connection reset\nby peer");
          }

          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            return read();
          }
        };
    for (BackupFormat form : SampleSnapshots.forms()) {
      E2dException sink =
          assertThrows(
              E2dException.class, () -> backup(form, new ByteArrayInputStream(snapshot), full));
      assertEquals(ErrorCode.STORAGE_UNUSABLE, sink.code());
      assertEquals(
          SampleSnapshots.NAME + " cannot be written: No space left on device", sink.getMessage());
      E2dException source =
          assertThrows(
              E2dException.class, () -> backup(form, broken, OutputStream.nullOutputStream()));
      assertEquals(SOURCE + "cannot be read: Connection reset", source.getMessage());
    }
  }

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.snapshot.internal.pipeline.SampleSnapshots#forms")
  void aCancelledBackupDoesNotLookComplete(BackupFormat form) throws Exception {
    byte[] snapshot = SampleSnapshots.withHash(database);
    ByteListener watch = (read, written) -> read < 131_072;
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    E2dException thrown =
        assertThrows(
            E2dException.class,
            () ->
                new BackupEncoder(SampleSnapshots.CIPHER, 2)
                    .run(
                        SampleSnapshots.order(form, snapshot.length),
                        new ByteArrayInputStream(snapshot),
                        out,
                        watch));

    assertEquals(ErrorCode.CANCELLED, thrown.code());
    assertEquals(1, thrown.getMessage().lines().count());
    assertThrows(E2dException.class, () -> SampleSnapshots.restore(out.toByteArray()));
  }

  private void assertRefused(BackupFormat form, byte[] source, String what) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    BackupEncoder.Request order =
        new BackupEncoder.Request(
            SampleSnapshots.NAME, form, SampleSnapshots.keys(), OptionalLong.of(source.length));
    E2dException thrown =
        assertThrows(
            E2dException.class,
            () ->
                new BackupEncoder(SampleSnapshots.CIPHER, 2)
                    .run(order, new ByteArrayInputStream(source), out, ByteListener.NONE));
    assertEquals(SOURCE + what, thrown.getMessage());
    if (form.encrypted() || form.packing().compression() != Compression.NONE) {
      assertThrows(E2dException.class, () -> SampleSnapshots.restore(out.toByteArray()));
    }
  }

  private void backup(BackupFormat form, InputStream source, OutputStream sink)
      throws E2dException {
    new BackupEncoder(SampleSnapshots.CIPHER, 2)
        .run(SampleSnapshots.order(form, database.length + 32), source, sink, ByteListener.NONE);
  }

  private static E2dException restoreFails(byte[] stored, Optional<Path> key, OutputStream out) {
    return assertThrows(
        E2dException.class,
        () ->
            new Restore(SampleSnapshots.CIPHER)
                .run(
                    Restore.Request.of(SampleSnapshots.NAME, SampleSnapshots.keys(key)),
                    new ByteArrayInputStream(stored),
                    out,
                    ByteListener.NONE));
  }
}
