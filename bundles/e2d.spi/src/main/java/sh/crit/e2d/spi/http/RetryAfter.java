package sh.crit.e2d.spi.http;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Remembers, by address, the pauses that servers have requested with Retry-After. Thread-safe. */
final class RetryAfter {
  /** The longest pause, so that a server's mistake cannot stop discovery permanently. */
  private static final Duration MAX = Duration.ofMinutes(10);

  private final LongSupplier nanos;
  private final Map<String, Pause> pauses = new ConcurrentHashMap<>();

  private record Pause(Reply refusal, long endNanos) {}

  /**
   * @param nanos a monotonic clock
   */
  RetryAfter(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** The pause in the header {@code Retry-After}, but at most the limit; zero without one. */
  static Duration of(HttpHeaders headers, Duration limit) {
    String text = headers.firstValue("Retry-After").orElse("0");
    Duration asked =
        text.matches("[0-9]{1,9}")
            ? Duration.ofSeconds(Long.parseLong(text))
            : until(text, headers.firstValue("Date").orElse(""));
    return asked.compareTo(limit) < 0 ? asked : limit;
  }

  /**
   * Returns the time between two HTTP dates. Both come from the server, so this machine's clock
   * does not matter.
   */
  private static Duration until(String end, String now) {
    try {
      return Duration.between(
          ZonedDateTime.parse(now, DateTimeFormatter.RFC_1123_DATE_TIME),
          ZonedDateTime.parse(end, DateTimeFormatter.RFC_1123_DATE_TIME));
    } catch (DateTimeParseException e) {
      return Duration.ZERO;
    }
  }

  /** Returns the response that asked for a pause at this address; empty once the pause is over. */
  Optional<Reply> refusal(String address) {
    pauses.values().removeIf(pause -> nanos.getAsLong() - pause.endNanos() >= 0);
    return Optional.ofNullable(pauses.get(address)).map(Pause::refusal);
  }

  /** Begins a pause if the answer asks for one. */
  void note(String address, Reply reply) {
    if (reply.status() == 429 || reply.status() == 503) {
      pauses.put(address, new Pause(reply, nanos.getAsLong() + of(reply.headers(), MAX).toNanos()));
    }
  }
}
