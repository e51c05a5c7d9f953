package sh.crit.e2d.discovery.aws.internal;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.http.Reply;

/**
 * An error response from Amazon, translated into an e2d error code and a message.
 *
 * @param code the error code for the caller
 * @param words the message, with any remedy, to be appended to the service's name
 * @param isOfCredentials whether other credentials may help
 */
record AwsErrors(ErrorCode code, String words, boolean isOfCredentials) {
  private static final Duration TOLERATED = Duration.ofMinutes(4);
  private static final Set<String> THROTTLED =
      Set.of(
          "RequestLimitExceeded",
          "Client.RequestLimitExceeded",
          "Throttling",
          "ThrottlingException",
          "ThrottledException",
          "RequestThrottled",
          "RequestThrottledException",
          "TooManyRequestsException",
          "SlowDown",
          "EC2ThrottledException",
          "BandwidthLimitExceeded");
  private static final Set<String> FORBIDDEN =
      Set.of("UnauthorizedOperation", "AccessDenied", "AccessDeniedException", "OptInRequired");
  private static final Set<String> UNKNOWN =
      Set.of(
          "AuthFailure",
          "InvalidClientTokenId",
          "InvalidAccessKeyId",
          "UnrecognizedClientException",
          "MissingAuthenticationToken",
          "IncompleteSignature",
          "SignatureDoesNotMatch",
          "Blocked");
  private static final Set<String> EXPIRED =
      Set.of("RequestExpired", "ExpiredToken", "ExpiredTokenException", "RequestTimeTooSkewed");

  /**
   * Translates an error response.
   *
   * @param answer the response body; empty if it cannot be parsed
   * @param date the {@code Date} header of the response
   */
  static AwsErrors of(int status, Optional<Xml> answer, Optional<String> date, Instant now) {
    String code = answer.flatMap(xml -> xml.first("Code")).orElse("");
    String said = said(status, code, answer.flatMap(xml -> xml.first("Message")).orElse(""));
    if (THROTTLED.contains(code) || status == 429) {
      return new AwsErrors(
          ErrorCode.REFUSED_FOR_NOW, "has received too many requests" + said, false);
    } else if (FORBIDDEN.contains(code)) {
      return new AwsErrors(
          ErrorCode.BAD_CONFIGURATION,
          "denies access"
              + said
              + "; allow ec2:DescribeInstances, autoscaling:DescribeAutoScalingGroups and"
              + " autoscaling:DescribeAutoScalingInstances",
          true);
    } else if (UNKNOWN.contains(code) || status == 401) {
      return new AwsErrors(
          ErrorCode.BAD_CONFIGURATION,
          "rejects the credentials"
              + said
              + clock(date, now)
                  .orElse(
                      "; correct them (E2D_AWS_ACCESS_KEY has priority), or the region"
                          + " for which they are valid"),
          true);
    } else if (EXPIRED.contains(code)) {
      return new AwsErrors(
          ErrorCode.REFUSED_FOR_NOW,
          "reports that the request has expired"
              + said
              + clock(date, now).orElse("; renew the credentials, or set the clock"),
          true);
    }
    return new AwsErrors(ErrorCode.UNREACHABLE, "failed" + said, false);
  }

  /** Whether a request failed because a permission is missing. */
  static boolean isDenied(E2dException e) {
    return e.getCause() instanceof Code code && FORBIDDEN.contains(code.getMessage());
  }

  /** Whether Auto Scaling does not know the resource that a request refers to. */
  static boolean isInvalid(E2dException e) {
    return e.getCause() instanceof Code code && "ValidationError".equals(code.getMessage());
  }

  /** Carries Amazon's error code as its message. It is attached to a failure as the cause. */
  static final class Code extends Exception {
    private static final long serialVersionUID = 1L;

    Code(Optional<Xml> answer) {
      super(Reply.line(answer.flatMap(xml -> xml.first("Code")).orElse("")), null, false, false);
    }
  }

  private static String said(int status, String code, String message) {
    String first = Reply.line(message);
    return " ("
        + status
        + (code.isEmpty() ? "" : " " + Reply.line(code))
        + (first.isEmpty() ? "" : ": " + first)
        + ")";
  }

  /**
   * Returns a hint if this machine's clock differs from Amazon's. Amazon rejects signatures whose
   * time is off by several minutes, but reports the error as invalid credentials.
   */
  private static Optional<String> clock(Optional<String> date, Instant now) {
    try {
      return date.map(text -> ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME))
          .map(theirs -> Duration.between(theirs.toInstant(), now))
          .filter(off -> off.abs().compareTo(TOLERATED) > 0)
          .map(off ->
              "; this machine's clock is "
                  + off.abs().toMinutes()
                  + " minutes "
                  + (off.isNegative() ? "slow" : "fast")
                  + ", set it (NTP)");
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
