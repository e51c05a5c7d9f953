package sh.crit.e2d.spi.http;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.http.HttpHeaders;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A complete HTTP response.
 *
 * @param status any HTTP status; the plugin decides what it means
 * @param headers not null
 * @param body the body decoded as UTF-8, empty if there was none; use {@link #line} to quote it in
 *     a message
 * @param repeated whether an earlier attempt of the request had an unclear outcome, and so may
 *     already have taken effect
 */
public record Reply(int status, HttpHeaders headers, String body, boolean repeated) {
  private static final Logger LOG = System.getLogger(Reply.class.getName());
  private static final int MAX_LINE_LENGTH = 200;

  public Reply {
    Objects.requireNonNull(headers, "headers");
    Objects.requireNonNull(body, "body");
  }

  /** Whether the status is 2xx. */
  public boolean ok() {
    return status / 100 == 2;
  }

  /** The first value of a header. The name is case-insensitive. */
  public Optional<String> header(String name) {
    return headers.firstValue(name);
  }

  /**
   * Parses the body, which may have any content.
   *
   * @param reader if it throws an exception or returns null, the body is invalid
   * @return empty if the body is invalid
   */
  public <T> Optional<T> read(Function<String, T> reader) {
    try {
      return Optional.ofNullable(reader.apply(body));
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "invalid answer from a server: {0}", e.toString());
      return Optional.empty();
    }
  }

  /**
   * Prepares a server's text for messages: one line without control characters, of limited length.
   *
   * @param text may be null
   * @return not null, may be empty
   */
  public static String line(String text) {
    String first =
        text == null
            ? ""
            : text.strip().lines().findFirst().orElse("").replaceAll("\\p{Cntrl}", "?");
    return first.length() <= MAX_LINE_LENGTH ? first : first.substring(0, MAX_LINE_LENGTH) + "…";
  }
}
