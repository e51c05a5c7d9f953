package sh.crit.e2d.web.internal.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParseException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.json.Gsons;

/**
 * Stores records in a file, as one line of JSON each. A full file is rotated and replaces the
 * previous one, so the two together never exceed twice the limit. Writes are not synced, because
 * they must not take disk time from etcd. Failures are only logged, because the status page works
 * without its history. Thread-safe.
 */
final class JsonLines<T> {
  private static final Logger LOG = LoggerFactory.getLogger(JsonLines.class);

  private final Path file;
  private final Path previous;
  private final Class<T> type;
  private final long limit;

  /** Whether the file may end in the middle of a line, as after a crash or on a full disk. */
  private boolean maybeTorn = true;

  JsonLines(Path file, Class<T> type, long limit) {
    this.file = file;
    this.previous = file.resolveSibling(file.getFileName() + ".1");
    this.type = type;
    this.limit = limit;
  }

  synchronized void append(T record) {
    byte[] line = ((maybeTorn ? "\n" : "") + Gsons.UNESCAPED.toJson(record) + "\n").getBytes(UTF_8);
    maybeTorn = true;
    try {
      // Create only the last directory of the path, so that a removed data directory does not come
      // back as an empty one.
      if (!Files.isDirectory(file.getParent())) {
        Files.createDirectory(file.getParent(), Permissions.OWNER_DIRECTORY);
      }
      if (Files.exists(file) && Files.size(file) + line.length > limit) {
        Files.move(file, previous, StandardCopyOption.REPLACE_EXISTING);
      }
      Files.write(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      maybeTorn = false;
    } catch (IOException e) {
      LOG.debug("the history is not written: {}", e.toString());
    }
  }

  /** Passes all readable records to the consumer, oldest first. */
  synchronized void read(Consumer<T> reader) {
    for (Path each : List.of(previous, file)) {
      try (BufferedReader lines =
          new BufferedReader(new InputStreamReader(Files.newInputStream(each), UTF_8))) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          parse(line).ifPresent(reader);
        }
      } catch (IOException e) {
        LOG.debug("a part of the history is not read: {}", e.toString());
      }
    }
  }

  private Optional<T> parse(String line) {
    try {
      return Optional.ofNullable(Gsons.UNESCAPED.fromJson(line, type));
    } catch (JsonParseException e) {
      return Optional.empty();
    }
  }
}
