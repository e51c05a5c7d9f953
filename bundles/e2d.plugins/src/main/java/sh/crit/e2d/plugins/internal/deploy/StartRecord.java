package sh.crit.e2d.plugins.internal.deploy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in a file which plugin is being started, so that a plugin that terminates the process
 * cannot prevent the node from ever starting. A power failure during the start leaves the same file
 * behind, so a plugin is skipped only after two such exits in a row. Used by one thread.
 */
final class StartRecord {
  private static final Logger LOG = LoggerFactory.getLogger(StartRecord.class);
  private static final int MAX_ENDS = 2;

  private final Path file;

  /**
   * @param file the file to record in; its directory need not exist
   */
  StartRecord(Path file) {
    this.file = file;
  }

  /** Returns why this plugin must not be started; empty if it may be started. */
  Optional<String> objection(BundleContent content) {
    return ends(content) < MAX_ENDS
        ? Optional.empty()
        : Optional.of(
            "was being started when the node exited, "
                + MAX_ENDS
                + " times in a row; install another version, or delete "
                + file
                + " to try it again");
  }

  /**
   * Records that a plugin is being started. The plugin is started even if the record cannot be
   * written.
   */
  void begin(String name, BundleContent content) {
    if (content.digest().isEmpty()) {
      return;
    }
    LOG.info("starting plugin {} {}", name, content.version());
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, content.digest() + " " + (ends(content) + 1) + "\n");
    } catch (IOException e) {
      LOG.warn(
          "cannot write {}: {}; if the plugin terminates the node, it will be started again",
          file,
          e);
    }
  }

  /** Deletes the record, because the process has survived the plugin's start. */
  void end(BundleContent content) {
    if (content.digest().isEmpty()) {
      return;
    }
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("cannot delete {}: {}", file, e.toString());
    }
  }

  private int ends(BundleContent content) {
    try {
      String[] words = Files.readString(file, StandardCharsets.UTF_8).strip().split(" ", 2);
      return words.length == 2 && words[0].equals(content.digest())
          ? Integer.parseInt(words[1])
          : 0;
    } catch (NoSuchFileException e) {
      return 0;
    } catch (IOException | NumberFormatException e) {
      LOG.warn("cannot read {}: {}", file, e.toString());
      return 0;
    }
  }
}
