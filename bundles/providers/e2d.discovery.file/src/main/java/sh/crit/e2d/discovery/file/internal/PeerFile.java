package sh.crit.e2d.discovery.file.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.SavedText;

/**
 * A file that lists peers. Another process may be writing to it, so it is read only after it has
 * been unchanged for a while.
 *
 * @param path the file
 * @param rest how long the file must be unchanged if it looks complete
 * @param longRest how long it must be unchanged if its last line has no line break, and so may be
 *     incomplete
 */
record PeerFile(Path path, Duration rest, Duration longRest) {
  private static final int LARGEST = 1 << 20;
  private static final long POLL_MILLIS = 100;

  /**
   * A fingerprint that changes when a file is replaced or written to. Symbolic links are followed,
   * so it also changes when a link points to another file.
   *
   * @param key the file key; null if the file system has none
   * @param modified when the file was last written
   * @param size the size in bytes
   * @param isFile whether it is a regular file
   */
  record Stamp(Object key, Instant modified, long size, boolean isFile) {
    static Stamp of(Path file) throws IOException {
      BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
      return new Stamp(
          now.fileKey(), now.lastModifiedTime().toInstant(), now.size(), now.isRegularFile());
    }
  }

  /**
   * Reads the file's text, and fails if it is blank.
   *
   * @param timeout how long to wait for the file to stop changing
   */
  String text(Duration timeout) throws E2dException {
    try {
      return rested(System.nanoTime() + timeout.toNanos());
    } catch (NoSuchFileException e) {
      throw new E2dException(
          ErrorCode.NOT_FOUND,
          "discovery.file",
          path.toString(),
          "discovery.matches.path: there is no file " + path + "; write the peers to it",
          e);
    } catch (CharacterCodingException e) {
      throw unusable("it is not UTF-8 or UTF-16 text", e);
    } catch (IOException e) {
      throw unusable("it cannot be read: " + e, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(ErrorCode.CANCELLED, "interrupted while waiting for it", e);
    }
  }

  private String rested(long endNanos) throws IOException, InterruptedException, E2dException {
    CountDownLatch never = new CountDownLatch(1);
    Stamp seen = stamp();
    long sinceNanos = System.nanoTime();
    while (true) {
      String text = content();
      Stamp now = stamp();
      long nanos = System.nanoTime();
      if (!now.equals(seen)) {
        seen = now;
        sinceNanos = nanos;
      } else if (isRested(now, nanos - sinceNanos, text)) {
        if (text.isBlank()) {
          throw failure(
              ErrorCode.REFUSED_FOR_NOW,
              "is empty; write the peers to it, or a comment if there are none",
              null);
        }
        return text;
      }
      if (nanos - endNanos > 0) {
        throw failure(ErrorCode.REFUSED_FOR_NOW, "is being written to continuously", null);
      }
      if (never.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("nobody counts this down");
      }
    }
  }

  /**
   * Whether the file has been unchanged for long enough. Either its modification time is old
   * enough, or, since that time may be wrong, no change has been observed for long enough.
   */
  private boolean isRested(Stamp stamp, long watchedNanos, String text) {
    Duration wanted = text.endsWith("\n") || text.isBlank() ? rest : longRest;
    Duration age = Duration.between(stamp.modified(), Instant.now());
    return age.compareTo(wanted) >= 0 || watchedNanos >= wanted.toNanos();
  }

  private Stamp stamp() throws IOException, E2dException {
    Stamp now = Stamp.of(path);
    if (!now.isFile()) {
      throw unusable("it is not a regular file", null);
    }
    if (now.size() > LARGEST) {
      throw unusable("it is larger than the limit of 1 MiB", null);
    }
    return now;
  }

  private String content() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(LARGEST + 1);
      return SavedText.decode(bytes);
    }
  }

  private E2dException unusable(String why, IOException cause) {
    return failure(ErrorCode.STORAGE_UNUSABLE, "cannot be used: " + why, cause);
  }

  private E2dException failure(ErrorCode code, String what, Exception cause) {
    return new E2dException(
        code,
        "discovery.file",
        path.toString(),
        "discovery.matches.path: " + path + " " + what,
        cause);
  }
}
