package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/**
 * Detects changes of a file's content, whether the file is overwritten, replaced by a rename, or
 * reached through a symbolic link whose target changes. The file is small, so it is simply read and
 * compared at intervals; every other technique misses one of these cases.
 *
 * <p>A change is reported only if two consecutive reads agree, so that a half-written file is
 * ignored.
 */
final class ConfigFilePoller {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigFilePoller.class);

  private final Path file;
  private final Runnable changed;

  private volatile byte[] lastReported;
  private volatile boolean again;
  private byte[] last;
  private volatile Optional<String> problem = Optional.empty();

  ConfigFilePoller(Path file, Runnable changed) {
    this.file = file;
    this.changed = changed;
    this.lastReported = read();
    this.last = lastReported;
  }

  /**
   * Returns why the file was unusable at the last poll; empty if it was usable. Any thread may call
   * this.
   */
  Optional<String> problem() {
    return problem;
  }

  /**
   * Whether the file had content but is missing or empty at this moment. Any thread may call this.
   */
  boolean isGone() {
    return lastReported.length > 0 && file.toFile().length() == 0;
  }

  /**
   * Makes the poller report the next stable content even if it has not changed. This is needed
   * after other content was applied without the poller. Any thread may call this.
   */
  void reportAgain() {
    again = true;
  }

  /** Checks the file once. */
  void poll() {
    byte[] now = read();
    boolean settled = Arrays.equals(now, last);
    last = now;
    if (now.length > 0 && settled && (again || !Arrays.equals(now, lastReported))) {
      again = false;
      lastReported = now;
      changed.run();
    }
  }

  /**
   * Returns the content, or the last known content if the file is unreadable. A file that has
   * become empty is assumed to be in the middle of a rewrite, because a running node must not
   * switch to the defaults.
   */
  private byte[] read() {
    try {
      byte[] bytes = content(file);
      boolean emptied = bytes.length == 0 && lastReported != null && lastReported.length > 0;
      note(emptied ? Optional.of("is empty") : Optional.empty());
      return bytes;
    } catch (NoSuchFileException e) {
      note(Optional.of("does not exist any more"));
    } catch (AccessDeniedException e) {
      note(Optional.of("cannot be read by this user any more"));
    } catch (IOException e) {
      note(Optional.of("cannot be read any more: " + e.getMessage()));
    }
    return last == null ? new byte[0] : last;
  }

  static byte[] content(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(YamlReader.MAX + 1);
    }
  }

  private void note(Optional<String> now) {
    if (!now.equals(problem)) {
      now.ifPresentOrElse(
          what -> LOG.warn("{} {}; its last content stays active", file, what),
          () -> LOG.info("{} is readable again", file));
    }
    problem = now;
  }
}
