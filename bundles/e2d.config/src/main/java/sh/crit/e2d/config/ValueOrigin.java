package sh.crit.e2d.config;

import java.util.Objects;

/**
 * Where a configuration value was set.
 *
 * @param source a file name, {@code standard input}, {@code environment} or {@code default}
 * @param line the line number, counted from 1; 0 if the source has no lines
 * @param key the key as the user wrote it, with nested keys joined by dots, or the name of an
 *     environment variable; empty for the whole document
 */
public record ValueOrigin(String source, int line, String key) {
  /** The source of a value that was changed in a running node, and not in its file. */
  public static final String CONFIG_ADMIN = "Config Admin";

  /**
   * The source of a value that is not configured, but that the node remembers from an earlier run.
   */
  public static final String REMEMBERED = "remembered by this node";

  public ValueOrigin {
    Objects.requireNonNull(source, "source");
    Objects.requireNonNull(key, "key");
  }

  @Override
  public String toString() {
    return source + (line > 0 ? ":" + line : "") + (key.isEmpty() ? "" : ": " + key);
  }
}
