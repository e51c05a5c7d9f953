package sh.crit.e2d.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** The source of a configuration's YAML. */
public sealed interface ConfigurationSource {
  /** The name of this source in messages. */
  String label();

  /**
   * A file, which is read again at each load.
   *
   * @param path absolute, or relative to the working directory
   */
  record File(Path path) implements ConfigurationSource {
    public File {
      Objects.requireNonNull(path, "path");
    }

    @Override
    public String label() {
      return path.toString();
    }

    /** Whether the given path refers to this file. */
    public boolean is(Path other) {
      try {
        return Files.isSameFile(path, other);
      } catch (IOException e) {
        return false;
      }
    }
  }

  /** Edited content that has not been written to its file yet. */
  record Edited(Path path, String yaml) implements ConfigurationSource {
    @Override
    public String label() {
      return path.toString();
    }
  }

  /**
   * Text from standard input.
   *
   * @param yaml the whole text
   */
  record StandardInput(String yaml) implements ConfigurationSource {
    public StandardInput {
      Objects.requireNonNull(yaml, "yaml");
    }

    @Override
    public String label() {
      return "standard input";
    }
  }

  /** No YAML: only the environment and the built-in defaults apply. */
  record None() implements ConfigurationSource {
    @Override
    public String label() {
      return "configuration";
    }
  }
}
