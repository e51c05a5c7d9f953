package sh.crit.e2d.storage.s3.internal;

import java.io.IOException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;

/**
 * Translates failed S3 requests into errors with the URL and a remedy. The server's own message is
 * omitted, because some servers echo the signed request in it.
 */
final class S3Errors {
  /** The codes of temporary errors. They can come with any HTTP status, even 200. */
  private static final Set<String> PASSING =
      Set.of(
          "InternalError",
          "SlowDown",
          "SlowDownRead",
          "SlowDownWrite",
          "ServiceUnavailable",
          "RequestTimeout",
          "RequestTimeoutException",
          "RequestLimitExceeded",
          "Throttling",
          "ThrottlingException",
          "TooManyRequestsException");

  private static final int INSUFFICIENT_STORAGE = 507;

  private static final String KMS_DENIED =
      "access to the KMS key is denied; allow kms:GenerateDataKey and kms:Decrypt on it";

  /** The error codes with which Ceph and MinIO report a full store. */
  private static final Set<String> FULL =
      Set.of("QuotaExceeded", "XMinioAdminBucketQuotaExceeded", "XMinioStorageFull");

  private static final Set<String> OF_CREDENTIALS =
      Set.of(
          "InvalidAccessKeyId",
          "InvalidClientTokenId",
          "SignatureDoesNotMatch",
          "UnrecognizedClientException",
          "ExpiredToken",
          "ExpiredTokenException",
          "TokenRefreshRequired",
          "InvalidToken");

  private S3Errors() {}

  static E2dException of(Location location, String key, SdkException e) {
    if (!(e instanceof AwsServiceException answer)) {
      return unanswered(location, key, e);
    }
    String code = code(answer);
    if (code.matches("(?i)kms[.:].*")) {
      String remedy = "correct " + location.setting("kmsKeyId") + ", or enable that key";
      return unusable(location, key, "the KMS key cannot be used (" + code + "); " + remedy, e);
    }
    return PASSING.contains(code)
        ? make(
            ErrorCode.UNREACHABLE,
            location,
            key,
            "the store reports a server error: " + said(code, answer),
            e)
        : answered(location, key, answer);
  }

  /**
   * Translates the failure of a write. If access is denied, the message suggests two causes: a
   * missing permission and a bucket policy that requires encryption produce the same error.
   */
  static E2dException ofCreation(Location at, String key, SdkException e, boolean encrypts) {
    String settings = at.setting("serverSideEncryption") + " or " + at.setting("kmsKeyId");
    String code = e instanceof AwsServiceException answer && !isOfKms(answer) ? code(answer) : "";
    if (code.equals("AccessDenied")) {
      String demand =
          encrypts
              ? "requires another encryption or key, correct "
              : "requires server-side encryption, set ";
      return unusable(
          at,
          key,
          "access is denied for writing; if the bucket %s%s, and otherwise allow s3:PutObject"
              .formatted(demand, settings),
          e);
    }
    if (encrypts && code.matches("NotImplemented|InvalidArgument|InvalidRequest")) {
      String why =
          "the server rejects the request (%s), and may not support this encryption; check %s";
      return unusable(at, key, why.formatted(code, settings), e);
    }
    return of(at, key, e);
  }

  /** Whether a policy of the bucket or of the credentials forbids the request. */
  static boolean isDenied(E2dException e) {
    return e.getCause() instanceof AwsServiceException answer
        && code(answer).equals("AccessDenied")
        && !isOfKms(answer);
  }

  /** Whether access was denied to the KMS key, judging by the permission in Amazon's message. */
  private static boolean isOfKms(AwsServiceException e) {
    return e.awsErrorDetails() != null
        && String.valueOf(e.awsErrorDetails().errorMessage())
            .matches("(?s).*kms:(Decrypt|GenerateDataKey).*");
  }

  /** Whether an error concerns only an object, which proves that the bucket itself was reached. */
  static boolean isAboutObject(SdkException e) {
    return e instanceof AwsServiceException answer
        && Set.of(404, 409, 412, 416).contains(answer.statusCode());
  }

  private static E2dException answered(Location at, String key, AwsServiceException e) {
    String code = code(e);
    return switch (code) {
      case "NoSuchKey" -> make(ErrorCode.NOT_FOUND, at, key, "there is no such object", e);
      case "NoSuchBucket" -> unusable(at, key, noBucket(at), e);
      case "NoSuchUpload" ->
          make(
              ErrorCode.UNREACHABLE,
              at,
              key,
              "the upload was aborted, perhaps by a lifecycle rule",
              e);
      case "PreconditionFailed", "ConditionalRequestConflict", "OperationAborted" ->
          changed(at, key, e);
      case "AccessDenied", "AllAccessDisabled", "AccountProblem" ->
          unusable(at, key, isOfKms(e) ? KMS_DENIED : forbidden(), e);
      case "InvalidAccessKeyId",
          "InvalidClientTokenId",
          "IncompleteSignature",
          "SignatureDoesNotMatch",
          "UnrecognizedClientException" ->
          unusable(
              at,
              key,
              "the credentials are not valid (" + code + "); " + whereCredentialsAre(at),
              e);
      case "ExpiredToken", "TokenRefreshRequired", "InvalidToken", "ExpiredTokenException" ->
          unusable(at, key, "the session token is no longer valid; renew the credentials", e);
      case "RequestTimeTooSkewed", "RequestExpired" ->
          unusable(at, key, "this machine's clock is wrong by minutes; set it (NTP)", e);
      case "PermanentRedirect",
          "TemporaryRedirect",
          "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException" ->
          unusable(at, key, region(at, e), e);
      case "InvalidObjectState" ->
          unusable(at, key, "the object is archived; restore it from its archive first", e);
      default -> byStatus(at, key, code, e);
    };
  }

  /** Returns the server's error code, or an empty string. */
  static String code(AwsServiceException e) {
    return e.awsErrorDetails() == null || e.awsErrorDetails().errorCode() == null
        ? ""
        : e.awsErrorDetails().errorCode();
  }

  /** Whether the server has rejected the credentials, so that other credentials might help. */
  static boolean isOfCredentials(AwsServiceException e) {
    return OF_CREDENTIALS.contains(code(e));
  }

  /** Whether a request failed with an I/O error, and so got no response. */
  static boolean isOfNetwork(SdkClientException e) {
    return Stream.iterate((Throwable) e, Objects::nonNull, Throwable::getCause)
        .anyMatch(IOException.class::isInstance);
  }

  private static String said(String code, AwsServiceException e) {
    return "HTTP " + e.statusCode() + (code.isEmpty() ? "" : " " + code);
  }

  private static E2dException byStatus(Location at, String key, String code, Exception cause) {
    AwsServiceException e = (AwsServiceException) cause;
    String said = said(code, e);
    if (FULL.contains(code) || e.statusCode() == INSUFFICIENT_STORAGE) {
      return unusable(at, key, "the store is full: " + said, e);
    }
    if (code.equals("MaxVersionsExceeded")) {
      String why = "has as many versions as the server allows; add the lifecycle rules from";
      return unusable(at, key, why + " docs/operate/versions.md of the manual", e);
    }
    return switch (e.statusCode()) {
      case 301, 307, 308 -> unusable(at, key, region(at, e), e);
      case 401, 403 -> unusable(at, key, forbidden(), e);
      case 404 -> make(ErrorCode.NOT_FOUND, at, key, "there is no such object", e);
      case 409, 412 -> changed(at, key, e);
      case 408 ->
          make(ErrorCode.UNREACHABLE, at, key, "the store received no data in time: " + said, e);
      case 429 -> make(ErrorCode.UNREACHABLE, at, key, "too many requests just now", e);
      default ->
          e.statusCode() >= 500
              ? make(ErrorCode.UNREACHABLE, at, key, "the store reports a server error: " + said, e)
              : unusable(at, key, "the store rejects the request: " + said, e);
    };
  }

  private static E2dException unanswered(Location at, String key, SdkException e) {
    if (e instanceof S3Credentials.Missing) {
      return unusable(at, key, "no credentials; " + e.getMessage(), e);
    }
    if (e instanceof S3Credentials.Unreachable) {
      return make(ErrorCode.UNREACHABLE, at, key, e.getMessage(), e);
    }
    if (e instanceof AbortedException || Thread.currentThread().isInterrupted()) {
      Thread.currentThread().interrupt();
      return make(ErrorCode.UNREACHABLE, at, key, "was interrupted", e);
    }
    boolean untrusted = why(e).contains("PKIX path");
    String remedy = "; if it uses a private CA, set " + at.setting("caCert");
    return make(ErrorCode.UNREACHABLE, at, key, why(e) + (untrusted ? remedy : ""), e);
  }

  static String why(SdkException e) {
    Throwable root = e;
    while (root.getCause() != null) {
      if (root instanceof SSLException) {
        break;
      }
      root = root.getCause();
    }
    return root instanceof UnknownHostException
        ? "cannot be reached: no address is known for host " + root.getMessage()
        : root instanceof SSLException
            ? "cannot be reached by TLS, because of its certificate or a proxy: " + words(root)
            : "cannot be reached: " + words(root);
  }

  private static String words(Throwable e) {
    String said = e.getMessage();
    return said == null ? e.getClass().getSimpleName() : said.lines().findFirst().orElse("");
  }

  private static String noBucket(Location at) {
    return "there is no bucket '" + at.bucket() + "'; create it, or correct snapshot.file";
  }

  private static String forbidden() {
    return "access is denied; the credentials need to get, put, delete and list objects here, see"
        + " docs/operate/storage.md of the manual";
  }

  private static String whereCredentialsAre(Location at) {
    if (!at.query().isEmpty()) {
      return "specify the credentials for this server with profile=NAME in the URL, or correct that profile";
    }
    return at.spaces().isPresent()
        ? "correct E2D_DO_SPACES_KEY and E2D_DO_SPACES_SECRET"
        : "correct AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or whichever source"
            + " provides the credentials; E2D_AWS_ACCESS_KEY takes precedence";
  }

  private static String region(Location at, AwsServiceException e) {
    String right =
        e.awsErrorDetails() == null || e.awsErrorDetails().sdkHttpResponse() == null
            ? ""
            : e.awsErrorDetails()
                .sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .map(r -> ", it is in " + r)
                .orElse("");
    return "the bucket is in another region"
        + right
        + "; set %s, or correct %s".formatted(at.setting("region"), at.setting("endpoint"));
  }

  static E2dException changed(Location at, String key, Exception e) {
    return make(
        ErrorCode.PRECONDITION_FAILED,
        at,
        key,
        "was changed by another writer, so it was not replaced",
        e);
  }

  private static E2dException unusable(Location at, String key, String why, Exception e) {
    return make(ErrorCode.STORAGE_UNUSABLE, at, key, why, e);
  }

  static E2dException make(ErrorCode code, Location at, String key, String why, Exception e) {
    return new E2dException(code, "storage.s3", at.url(key), at.url(key) + ": " + why, e);
  }
}
