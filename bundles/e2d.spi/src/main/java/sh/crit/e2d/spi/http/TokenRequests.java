package sh.crit.e2d.spi.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.SavedText;

/**
 * Sends the requests that obtain one access token from a metadata service or an OAuth 2.0 server.
 * Error messages include the server's reason, but not the secrets that were sent. Not thread-safe.
 */
public final class TokenRequests {
  private static final Pattern REASON =
      Pattern.compile("\"(?:error_description|message)\"\\s*:\\s*\"([^\"\\\\]*)");
  private static final Pattern SECRET_FIELD = Pattern.compile(".*(secret|assertion|token)");
  private static final int LARGEST_FILE = 1 << 20;

  private final Sender sender;
  private final ErrorCode lasting;
  private final IntPredicate away;

  private interface Sender {
    Reply send(HttpRequest request, IntPredicate away) throws E2dException;
  }

  private TokenRequests(Sender sender, ErrorCode lasting) {
    this(sender, lasting, status -> false);
  }

  private TokenRequests(Sender sender, ErrorCode lasting, IntPredicate away) {
    this.sender = sender;
    this.lasting = lasting;
    this.away = away;
  }

  /**
   * Creates an instance for discovery. Each request is sent once, and all share the deadline. A
   * refusal by the server is reported as BAD_CONFIGURATION.
   */
  public static TokenRequests within(HttpApi http, Duration deadline) {
    long endNanos = System.nanoTime() + deadline.toNanos();
    return new TokenRequests(
        (request, away) -> http.ask(request, Duration.ofNanos(endNanos - System.nanoTime())),
        ErrorCode.BAD_CONFIGURATION);
  }

  /**
   * Creates an instance for storage. Each request is retried as in {@link HttpApi#call}. A refusal
   * by the server is reported as STORAGE_UNUSABLE.
   */
  public static TokenRequests repeated(HttpApi http) {
    return new TokenRequests(http::call, ErrorCode.STORAGE_UNUSABLE);
  }

  /**
   * Returns a copy for a server that responds with this status while it is temporarily unavailable.
   * Requests with retries then wait up to two minutes for the server.
   */
  public TokenRequests withTemporary(int status) {
    return new TokenRequests(sender, lasting, away.or(other -> other == status));
  }

  /**
   * Begins a request.
   *
   * @param url the URL from a setting; may be null
   * @param headers the header values by name
   * @throws E2dException if the URL or the headers are invalid; the message contains neither
   */
  public HttpRequest.Builder to(String url, Map<String, String> headers) throws E2dException {
    try {
      HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(String.valueOf(url)));
      headers.forEach(request::header);
      return request;
    } catch (IllegalArgumentException e) {
      throw unusable("the credentials lack the address of a server, or have an invalid one");
    }
  }

  /**
   * Sends a request and parses its answer.
   *
   * @param what the beginning of messages, for example {@code no token for the key in FILE}
   * @param reader parses the body; if it throws an exception or returns null, the answer is invalid
   */
  public <T> T send(String what, HttpRequest.Builder request, Function<String, T> reader)
      throws E2dException {
    return send(what, request.build(), List.of(), reader);
  }

  /**
   * Posts a form and parses the response. The values of fields whose names end in "secret",
   * "assertion" or "token" are redacted from error messages.
   */
  public <T> T post(String what, String url, Map<String, String> form, Function<String, T> reader)
      throws E2dException {
    StringJoiner body = new StringJoiner("&");
    List<String> secrets = new ArrayList<>();
    form.forEach((name, value) -> {
      body.add(name + "=" + HttpApi.encoded(value));
      if (SECRET_FIELD.matcher(name).matches() && !value.isEmpty()) {
        secrets.addAll(List.of(value, HttpApi.encoded(value)));
      }
    });
    HttpRequest request =
        to(url, Map.of("Content-Type", "application/x-www-form-urlencoded"))
            .POST(HttpRequest.BodyPublishers.ofString(body.toString()))
            .build();
    return send(what, request, secrets, reader);
  }

  private <T> T send(
      String what, HttpRequest request, List<String> secrets, Function<String, T> reader)
      throws E2dException {
    Reply reply;
    try {
      reply = sender.send(request, away);
    } catch (E2dException e) {
      throw failure(e.code(), what + ": " + e.getMessage());
    }
    int status = reply.status();
    if (reply.ok()) {
      try {
        return Objects.requireNonNull(reader.apply(reply.body()));
      } catch (RuntimeException e) {
        // The parser's message is omitted, because it may quote the token.
        throw failure(ErrorCode.UNREACHABLE, what + ": invalid answer");
      }
    }
    boolean temporary =
        away.test(status) || status == 408 || status == 410 || status == 429 || status / 100 == 5;
    throw failure(
        temporary ? ErrorCode.UNREACHABLE : lasting,
        what + ": HTTP " + status + reason(reply.body(), secrets));
  }

  private static String reason(String body, List<String> secrets) {
    String text = body.replace("\\/", "/");
    for (String secret : secrets) {
      text = text.replace(secret, "…");
    }
    Matcher reason = REASON.matcher(text);
    return reason.find() ? ", " + Reply.line(reason.group(1)) : "";
  }

  /**
   * Reads a small file that holds a secret, and strips a byte order mark and surrounding white
   * space. Call this again for each token, because platforms replace such files.
   *
   * @param setting the setting that specifies the file, for messages. The file name itself is shown
   *     only if it looks like a path, because settings are sometimes given the secret by mistake
   */
  public String file(String setting, String name) throws E2dException {
    // Use FileInputStream, because an NIO channel would fail on an interrupted thread.
    try (InputStream in = new FileInputStream(name)) {
      return new String(SavedText.withoutMark(in.readNBytes(LARGEST_FILE)), UTF_8).strip();
    } catch (IOException e) {
      String shown = name.matches("/[ -~]{0,199}") ? name : "its file";
      throw unusable(setting + ": " + shown + " is missing or not readable for this user");
    }
  }

  /**
   * Creates a signed JSON Web Token.
   *
   * @param header the header as JSON, which must specify the algorithm RS256
   * @param claims the claims as JSON
   * @throws GeneralSecurityException if the key is not an RSA key
   */
  public static String signed(String header, String claims, PrivateKey key)
      throws GeneralSecurityException {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    String content =
        base64.encodeToString(header.getBytes(UTF_8))
            + "."
            + base64.encodeToString(claims.getBytes(UTF_8));
    Signature signature = Signature.getInstance("SHA256withRSA");
    signature.initSign(key);
    signature.update(content.getBytes(UTF_8));
    return content + "." + base64.encodeToString(signature.sign());
  }

  /** Creates the error for credentials that an operator must correct. */
  public E2dException unusable(String why) {
    return failure(lasting, why);
  }

  private static E2dException failure(ErrorCode code, String message) {
    return new E2dException(code, "http.token", "credentials", message);
  }
}
