package sh.crit.e2d.storage.s3.internal;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.StsException;

/**
 * Provides the credentials of an IAM role session. If a role is configured, it is assumed with the
 * base credentials. Otherwise, the role that the base credentials already have is assumed again, so
 * that Amazon logs the configured session name. If that role is not allowed to assume itself, the
 * base credentials are used directly.
 */
final class RoleSession implements AwsCredentialsProvider {
  private static final Logger LOG = LoggerFactory.getLogger(RoleSession.class);
  private static final String DEFAULT_NAME = "e2d";
  private static final Duration LENGTH = Duration.ofMinutes(15);
  private static final Duration BEFORE_THE_END = Duration.ofMinutes(3);
  private static final Pattern ASSUMED =
      Pattern.compile("arn:([^:]+):sts::(\\d+):assumed-role/([^/]+)/.*");

  /** The STS error codes that concern the base credentials rather than the role to be assumed. */
  private static final Set<String> OF_THE_ASKER =
      Set.of(
          "InvalidClientTokenId",
          "SignatureDoesNotMatch",
          "ExpiredToken",
          "ExpiredTokenException",
          "RequestExpired",
          "IncompleteSignature");

  private final StsClient sts;
  private final AwsCredentialsProvider base;
  private final S3Settings.Role role;
  private final Lease lease;
  private final InstantSource clock;

  /** The cached session, which is shared with stores that are opened later with the same role. */
  static final class Lease {
    private AwsCredentials current;
    private Instant renewal = Instant.MIN;
    private Instant end = Instant.MIN;

    synchronized void forget() {
      renewal = Instant.MIN;
      end = Instant.MIN;
    }
  }

  RoleSession(
      StsClient sts,
      AwsCredentialsProvider base,
      S3Settings.Role role,
      Lease lease,
      InstantSource clock) {
    this.sts = sts;
    this.base = base;
    this.role = role;
    this.lease = lease;
    this.clock = clock;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    synchronized (lease) {
      Instant now = clock.instant();
      if (!now.isBefore(lease.renewal)) {
        renewBefore(lease.end, now);
      }
      return lease.current;
    }
  }

  /** Renews the session. If that fails, the current session is used until it expires. */
  private void renewBefore(Instant end, Instant now) {
    try {
      SdkClassLoader.with(this::renew);
    } catch (SdkException e) {
      if (!now.isBefore(end)) {
        throw e;
      }
      LOG.warn(
          "the role's session could not be renewed, it expires at {}: {}", end, e.getMessage());
    }
  }

  private boolean renew() {
    try {
      if (role.arn().isPresent()) {
        assume(role.arn().get());
      } else {
        assumeOwn();
      }
      return true;
    } catch (StsException e) {
      throw OF_THE_ASKER.contains(S3Errors.code(e)) ? e : refused(e);
    } catch (S3Credentials.Missing e) {
      throw e;
    } catch (SdkClientException e) {
      throw new S3Credentials.Unreachable("Amazon's STS", e);
    }
  }

  private void assumeOwn() {
    Matcher own = ASSUMED.matcher(sts.getCallerIdentity().arn());
    if (!own.matches()) {
      LOG.warn(
          "snapshot.s3.roleSessionName has no effect: the credentials are not those of a role");
      useAsTheyAre();
      return;
    }
    String roles = "arn:" + own.group(1) + ":iam::" + own.group(2) + ":role/";
    // A session's ARN omits the role's path. With a web identity, AWS_ROLE_ARN has the full ARN.
    String arn =
        SdkSystemSetting.AWS_ROLE_ARN
            .getStringValue()
            .filter(whole -> whole.startsWith(roles) && whole.endsWith("/" + own.group(3)))
            .orElse(roles + own.group(3));
    try {
      assume(arn);
    } catch (StsException e) {
      if (e.statusCode() != 403 || OF_THE_ASKER.contains(S3Errors.code(e))) {
        throw e;
      }
      LOG.warn(
          "role {} may not assume itself, so it is used without a session name; if its ARN"
              + " has a path, set snapshot.s3.roleArn",
          arn);
      useAsTheyAre();
    }
  }

  private void useAsTheyAre() {
    lease.current = base.resolveCredentials();
    lease.renewal = clock.instant().plus(BEFORE_THE_END);
  }

  private void assume(String arn) {
    var assumed =
        sts.assumeRole(r ->
                r.roleArn(arn)
                    .roleSessionName(role.session().orElse(DEFAULT_NAME))
                    .durationSeconds((int) LENGTH.toSeconds()))
            .credentials();
    lease.current =
        AwsSessionCredentials.create(
            assumed.accessKeyId(), assumed.secretAccessKey(), assumed.sessionToken());
    lease.end = assumed.expiration();
    lease.renewal = lease.end.minus(BEFORE_THE_END);
  }

  private S3Credentials.Missing refused(StsException e) {
    String which = role.arn().map(arn -> "role " + arn).orElse("the role of the credentials");
    return new S3Credentials.Missing(
        which
            + " cannot be assumed (HTTP "
            + e.statusCode()
            + " "
            + S3Errors.code(e)
            + "); correct snapshot.s3.roleArn, or allow the caller in the role's trust policy, and"
            + " allow it sts:AssumeRole",
        e);
  }
}
