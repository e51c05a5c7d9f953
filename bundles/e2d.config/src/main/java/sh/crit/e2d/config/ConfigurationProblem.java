package sh.crit.e2d.config;

import java.util.Objects;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * A mistake or a warning.
 *
 * @param code the kind of failure
 * @param origin the source of the value
 * @param message one line: the value, what is wrong with it, and a correct one
 */
public record ConfigurationProblem(ErrorCode code, ValueOrigin origin, String message) {
  public ConfigurationProblem {
    Objects.requireNonNull(code, "code");
    Objects.requireNonNull(origin, "origin");
    Objects.requireNonNull(message, "message");
  }

  /** {@code <file>:<line>: <key>: <message>}, one line. */
  @Override
  public String toString() {
    return origin + ": " + message;
  }
}
