package sh.crit.e2d.snapshot.internal.owner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.Gsons;

/**
 * A value that is saved in a JSON file, so that it survives a restart. A failure to read or write
 * the file is only logged. Thread-safe.
 */
final class SavedRecord<T> {
  private static final Logger LOG = LoggerFactory.getLogger(SavedRecord.class);

  private final Path file;
  private T value;

  SavedRecord(Path file, Class<T> type, T none) {
    this.file = file;
    try {
      value = Objects.requireNonNull(Gsons.COMPACT.fromJson(Files.readString(file), type));
    } catch (IOException | RuntimeException e) {
      LOG.trace("{} is missing or damaged", file, e);
      value = none;
    }
  }

  synchronized T get() {
    return value;
  }

  synchronized void set(T next) {
    try {
      if (!next.equals(value)) {
        value = next;
        DurableFile.replace(file, Gsons.COMPACT.toJson(next) + "\n");
      }
    } catch (IOException e) {
      LOG.warn(
          "the cluster's place in its history cannot be saved: {}", FileErrors.fileAndReason(e));
    }
  }
}
