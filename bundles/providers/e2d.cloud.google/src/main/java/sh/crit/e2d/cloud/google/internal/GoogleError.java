package sh.crit.e2d.cloud.google.internal;

import com.google.gson.Gson;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.spi.http.Reply;

/** An error of Google's JSON APIs. */
record GoogleError(String message, List<Detail> errors) {
  record Detail(String reason) {}

  private record Body(GoogleError error) {}

  static Optional<GoogleError> of(Reply reply) {
    return reply.read(body -> new Gson().fromJson(body, Body.class).error());
  }

  String line() {
    return Reply.line(message);
  }

  /** Whether the error is a rate limit, which Compute Engine reports with status 403. */
  boolean isRateLimit() {
    return Stream.ofNullable(errors)
        .flatMap(List::stream)
        .anyMatch(each -> String.valueOf(each).toLowerCase(Locale.ROOT).contains("ratelimit"));
  }

  boolean isNotFound() {
    return errors != null && errors.contains(new Detail("notFound"));
  }
}
