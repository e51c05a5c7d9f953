package sh.crit.e2d.launcher.internal.node;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The configuration that a command uses. If neither a file nor a text is given, the built-in
 * defaults and the environment variables apply.
 *
 * @param file the absolute path of the configuration file
 * @param text the configuration from standard input
 */
public record ConfigurationChoice(Optional<Path> file, Optional<String> text) {
  public static ConfigurationChoice ofFile(Path file) {
    return new ConfigurationChoice(Optional.of(file), Optional.empty());
  }

  public static ConfigurationChoice ofText(String text) {
    return new ConfigurationChoice(Optional.empty(), Optional.of(text));
  }

  /** The name of this configuration in messages. */
  public String label() {
    return file.map(Path::toString)
        .orElse(text.isPresent() ? "standard input" : "the built-in configuration");
  }

  public static ConfigurationChoice builtIn() {
    return new ConfigurationChoice(Optional.empty(), Optional.empty());
  }
}
