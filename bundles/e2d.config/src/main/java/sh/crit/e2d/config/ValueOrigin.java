package sh.crit.e2d.config;

import java.util.Objects;

/**
 * The source of a value.
 *
 * @param source a file name, {@code standard input}, {@code environment} or {@code default}
 * @param line counted from 1; 0 if the source has no lines
 * @param key the key as the user wrote it, nested keys joined by dots, or a variable's name; empty
 *     for the whole document
 */
public record ValueOrigin(String source, int line, String key) {
  public ValueOrigin {
    Objects.requireNonNull(source, "source");
    Objects.requireNonNull(key, "key");
  }

  @Override
  public String toString() {
    return source + (line > 0 ? ":" + line : "") + (key.isEmpty() ? "" : ": " + key);
  }
}
