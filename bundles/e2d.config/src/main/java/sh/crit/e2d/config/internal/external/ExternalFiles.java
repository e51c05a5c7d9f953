package sh.crit.e2d.config.internal.external;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/**
 * Reads the files that configure an external etcd, and remembers which ones it looked for. On
 * failure, its methods throw an IllegalArgumentException that includes the file's name.
 */
final class ExternalFiles {
  private final Path root;
  private final Set<Path> consulted = new LinkedHashSet<>();

  /** Creates a reader that resolves absolute paths below the given directory. */
  ExternalFiles(Path root) {
    this.root = root;
  }

  List<Path> consulted() {
    return List.copyOf(consulted);
  }

  boolean wasConsulted(Path path) {
    return consulted.contains(belowRoot(path));
  }

  private Path belowRoot(Path path) {
    return Path.of(root.toString(), path.toString());
  }

  private Path consult(Path path) {
    Path actual = belowRoot(path);
    consulted.add(actual);
    return actual;
  }

  /** The content of a file; empty if it does not exist. */
  Optional<String> read(Path file) {
    try (InputStream in = Files.newInputStream(consult(file))) {
      return Optional.of(decode(in.readNBytes(YamlReader.MAX)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  String require(Path file) {
    return read(file).orElseThrow(() -> new IllegalArgumentException(file + " does not exist"));
  }

  /** The matching files in alphabetical order; none if the directory does not exist. */
  List<Path> list(Path directory, String glob) {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(consult(directory), glob)) {
      entries.forEach(entry -> found.add(directory.resolve(entry.getFileName())));
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
    return found.stream()
        .filter(file -> !file.getFileName().toString().startsWith("."))
        .sorted()
        .toList();
  }

  /** Parses the text as a YAML mapping; empty if it is not one. */
  static Optional<Map<?, ?>> yaml(String text) {
    try {
      Object document = new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
      return document instanceof Map<?, ?> mapping ? Optional.of(mapping) : Optional.empty();
    } catch (YAMLException e) {
      return Optional.empty();
    }
  }

  private static String decode(byte[] bytes) {
    try {
      return SavedText.decode(bytes);
    } catch (CharacterCodingException e) {
      // Tolerate invalid bytes, because systemd allows any encoding in comments.
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }

  private static IllegalArgumentException unreadable(Path file, IOException cause) {
    String problem =
        cause instanceof AccessDeniedException
            ? " cannot be read by this user; run the command as root, and the node as the service e2d-companion"
            : " cannot be read: " + FileErrors.reason(cause);
    return new IllegalArgumentException(file + problem, cause);
  }
}
