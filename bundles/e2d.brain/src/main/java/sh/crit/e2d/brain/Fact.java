package sh.crit.e2d.brain;

import java.util.Optional;

/**
 * An observed value, or the reason why it could not be observed. An unknown value is never taken to
 * mean that something is absent or dead.
 *
 * @param <T> the type of the value
 */
public sealed interface Fact<T> {
  /** The source of the fact. */
  String source();

  /** The time of the observation, on e2d's monotonic clock. */
  long atNanos();

  /** The value, unless it is unknown. */
  default Optional<T> value() {
    return this instanceof Known<T> known ? Optional.of(known.what()) : Optional.empty();
  }

  /** Why the value is unknown; empty if it is known. */
  default String problem() {
    return this instanceof Unknown<T> unknown ? unknown.reason() : "";
  }

  /** Whether the value is unknown only because it is still being determined. */
  default boolean isPending() {
    return this instanceof Unknown<T> unknown && unknown.pending();
  }

  /** Returns this fact if it is recent enough, otherwise an unknown fact. */
  default Fact<T> within(long maxAgeNanos, long nowNanos) {
    if (nowNanos - atNanos() <= maxAgeNanos || this instanceof Unknown<T>) {
      return this;
    }
    return Unknown.failed("the last known value is outdated", source(), atNanos());
  }

  /** Whether the facts differ only in their time. */
  default boolean saysTheSame(Fact<T> other) {
    return value().equals(other.value()) && problem().equals(other.problem());
  }

  /** An observed value. */
  record Known<T>(T what, String source, long atNanos) implements Fact<T> {}

  /**
   * A value that could not be observed, with the reason.
   *
   * @param pending whether the value is still being determined
   */
  record Unknown<T>(String reason, String source, long atNanos, boolean pending)
      implements Fact<T> {
    public static <T> Unknown<T> failed(String reason, String source, long atNanos) {
      return new Unknown<>(reason, source, atNanos, false);
    }
  }
}
