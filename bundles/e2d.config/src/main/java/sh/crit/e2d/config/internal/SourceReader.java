package sh.crit.e2d.config.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import sh.crit.e2d.common.files.SavedText;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/** Reads the text of a source, up to a maximum size. */
public final class SourceReader {
  private final Problems problems;

  public SourceReader(Problems problems) {
    this.problems = problems;
  }

  /**
   * Returns the text; empty if there is none, or if it cannot be read, which is reported as a
   * problem.
   */
  public Optional<String> read(ConfigurationSource source) {
    if (source instanceof ConfigurationSource.StandardInput input) {
      return bounded(input, input.yaml());
    } else if (source instanceof ConfigurationSource.Edited edited) {
      return bounded(edited, edited.yaml());
    }
    return source instanceof ConfigurationSource.File file ? file(file) : Optional.empty();
  }

  private Optional<String> bounded(ConfigurationSource source, String yaml) {
    return yaml.length() > YamlReader.MAX ? refuse(source, tooLong()) : Optional.of(yaml);
  }

  private Optional<String> file(ConfigurationSource.File source) {
    Path path = source.path();
    if (Files.isDirectory(path)) {
      return refuse(source, "is a directory; write the path of a YAML file");
    }
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(YamlReader.MAX + 1);
      return bytes.length > YamlReader.MAX ? refuse(source, tooLong()) : decoded(source, bytes);
    } catch (NoSuchFileException e) {
      // The message does not suggest omitting -c, because a command without -c uses the
      // configuration file of the node's last start.
      return refuse(
          source,
          "does not exist; create it, or select another one with -c, which bin/start remembers;"
              + " use -c /dev/null for the defaults");
    } catch (AccessDeniedException e) {
      return refuse(source, "is not readable for this user; give the user read permission");
    } catch (IOException e) {
      return refuse(source, "cannot be read: " + e.getMessage());
    }
  }

  private Optional<String> decoded(ConfigurationSource source, byte[] bytes) {
    try {
      return Optional.of(SavedText.decode(bytes));
    } catch (CharacterCodingException e) {
      ByteBuffer rest = ByteBuffer.wrap(bytes);
      StandardCharsets.UTF_8.newDecoder().decode(rest, CharBuffer.allocate(bytes.length), true);
      long before = IntStream.range(0, rest.position()).filter(i -> bytes[i] == '\n').count();
      problems.error(
          new ValueOrigin(source.label(), (int) before + 1, ""),
          "has a character that is not in UTF-8; save the file as UTF-8");
      return Optional.empty();
    }
  }

  private static String tooLong() {
    return "is longer than 1 MiB; a configuration needs a few hundred lines at most";
  }

  private Optional<String> refuse(ConfigurationSource source, String message) {
    problems.error(new ValueOrigin(source.label(), 0, ""), message);
    return Optional.empty();
  }
}
