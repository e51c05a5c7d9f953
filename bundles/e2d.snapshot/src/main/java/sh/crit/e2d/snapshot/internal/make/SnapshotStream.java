package sh.crit.e2d.snapshot.internal.make;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.codec.Codecs;
import sh.crit.e2d.snapshot.internal.pipeline.ByteListener;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.crypto.UnusableObjectException;
import sh.crit.e2d.spi.etcd.EtcdContent;

/**
 * The stream of a snapshot and its size, if known. The caller closes it.
 *
 * <p>Some versions of etcd do not report the size in advance, but the Go program's format needs it.
 * Then the snapshot is first written to a scratch file.
 */
record SnapshotStream(InputStream stream, OptionalLong bytes) implements AutoCloseable {
  /**
   * Opens a snapshot.
   *
   * @param sizeNeeded whether the size must be known before the first byte is used
   * @param directory for a scratch file; created if missing
   * @param watch is told how much of that file is written
   */
  static SnapshotStream of(
      EtcdContent.Snapshot snapshot, boolean sizeNeeded, Path directory, ByteListener watch)
      throws E2dException {
    try {
      BufferedInputStream stream = new BufferedInputStream(snapshot.stream());
      // The size is known once the first byte has arrived.
      Codecs.peek(stream, 1);
      return sizeNeeded && snapshot.bytes().isEmpty()
          ? spooled(stream, directory, watch)
          : new SnapshotStream(stream, snapshot.bytes());
    } catch (UnusableObjectException e) {
      throw e.error();
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "snapshot.make",
          "etcd",
          "etcd's snapshot was aborted: " + Failures.firstLine(e),
          e);
    }
  }

  private static SnapshotStream spooled(InputStream from, Path directory, ByteListener watch)
      throws IOException {
    Files.createDirectories(directory);
    Path file = Files.createTempFile(directory, "snapshot-", ".db");
    try {
      try (OutputStream to = Files.newOutputStream(file)) {
        byte[] buffer = new byte[64 << 10];
        long count = 0;
        for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
          to.write(buffer, 0, read);
          count += read;
          if (!watch.moved(count, count)) {
            throw new InterruptedIOException("interrupted");
          }
        }
      }
      OptionalLong bytes = OptionalLong.of(Files.size(file));
      return new SnapshotStream(
          Files.newInputStream(file, StandardOpenOption.DELETE_ON_CLOSE), bytes);
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  @Override
  public void close() throws E2dException {
    try {
      stream.close();
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "snapshot.make",
          "scratch file",
          "etcd's snapshot cannot be closed: " + e.getMessage(),
          e);
    }
  }
}
