package sh.crit.e2d.spi.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Reads whole HTTP responses into memory. */
final class Replies {
  // Limits how much memory a server's response can use in this process.
  private static final int LARGEST_BODY = 16 << 20;
  // Shorter tokens are not redacted: they are not secrets, and may appear in normal responses.
  private static final int MIN_TOKEN_LENGTH = 12;

  private Replies() {}

  static Reply whole(HttpResponse<ResponseBody> response, boolean repeated) throws IOException {
    try (ResponseBody body = response.body()) {
      byte[] bytes = body.readNBytes(LARGEST_BODY + 1);
      if (bytes.length > LARGEST_BODY) {
        throw new IOException("the answer is larger than " + LARGEST_BODY + " bytes");
      }
      String text = withoutToken(response.request(), new String(bytes, UTF_8));
      return new Reply(response.statusCode(), response.headers(), text, repeated);
    }
  }

  /**
   * Redacts the request's token from a response, because some servers echo it and the response may
   * be logged.
   */
  private static String withoutToken(HttpRequest request, String text) {
    return request
        .headers()
        .firstValue("Authorization")
        .map(value -> value.substring(value.indexOf(' ') + 1))
        .filter(token -> token.length() >= MIN_TOKEN_LENGTH)
        .map(token -> text.replace(token, "…"))
        .orElse(text);
  }
}
