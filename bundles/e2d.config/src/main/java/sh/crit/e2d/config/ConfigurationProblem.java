package sh.crit.e2d.config;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * A mistake in a configuration, or a warning about it.
 *
 * @param code the kind of failure
 * @param origin where the value was set
 * @param message one line that gives the value, what is wrong with it, and a correct value
 */
public record ConfigurationProblem(ErrorCode code, ValueOrigin origin, String message) {
  public ConfigurationProblem {
    Objects.requireNonNull(code, "code");
    Objects.requireNonNull(origin, "origin");
    Objects.requireNonNull(message, "message");
  }

  /** Whether the problem concerns one of these keys, or an entry in such a key's list or map. */
  public boolean isAbout(List<Key<?>> keys) {
    return keys.stream()
        .flatMap(Key::names)
        .anyMatch(name -> origin.key().matches(Pattern.quote(name) + "([.\\[].*)?"));
  }

  /**
   * Whether both are the same problem. Ignores the line number, which an edit of the file may have
   * changed.
   */
  boolean isSameAs(ConfigurationProblem other) {
    return origin.key().equals(other.origin.key()) && withoutSizes().equals(other.withoutSizes());
  }

  /** Returns the message without the free disk space, which changes between two checks. */
  private String withoutSizes() {
    return message.replaceAll("[\\d.]+ ([KMG]iB|B|bytes) free", "");
  }

  /** Returns {@code <file>:<line>: <key>: <message>}, on one line. */
  @Override
  public String toString() {
    return origin + ": " + message;
  }
}
