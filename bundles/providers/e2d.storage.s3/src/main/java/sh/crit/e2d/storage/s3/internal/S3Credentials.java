package sh.crit.e2d.storage.s3.internal;

import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFileSupplier;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;

/** Finds the credentials for S3 and for DigitalOcean Spaces. */
final class S3Credentials {
  private static final Logger LOG = LoggerFactory.getLogger(S3Credentials.class);

  private S3Credentials() {}

  /** Thrown if credentials are missing or incomplete; the message says what to set. */
  static final class Missing extends SdkClientException {
    private static final long serialVersionUID = 1L;

    Missing(String message, Throwable cause) {
      super(SdkClientException.builder().message(message).cause(cause));
    }
  }

  /** Thrown if the service that provides credentials is unreachable; the message says which one. */
  static final class Unreachable extends SdkClientException {
    private static final long serialVersionUID = 1L;

    Unreachable(String service, SdkClientException cause) {
      super(
          SdkClientException.builder()
              .message(service + ", which provides the credentials, " + S3Errors.why(cause))
              .cause(cause));
    }
  }

  static AwsCredentialsProvider ofSpaces(Map<String, String> environment) {
    return pair(environment, "E2D_DO_SPACES_KEY", "E2D_DO_SPACES_SECRET")
        .orElse(() -> {
          throw new Missing("set E2D_DO_SPACES_KEY and E2D_DO_SPACES_SECRET", null);
        });
  }

  static AwsCredentialsProvider ofAws(
      Map<String, String> environment,
      S3Settings settings,
      S3Connection shared,
      Region region,
      SdkHttpClient http) {
    AwsCredentialsProvider base =
        settings
            .security()
            .profile()
            .map(S3Credentials::ofProfile)
            .orElseGet(() -> usual(environment, shared));
    S3Settings.Role role = settings.role();
    if (role.arn().isEmpty() && role.session().isEmpty()) {
      return base;
    }
    StsClient sts =
        StsClient.builder().httpClient(http).region(region).credentialsProvider(base).build();
    return new RoleSession(sts, base, role, shared.lease(), Clock.systemUTC());
  }

  private static AwsCredentialsProvider usual(
      Map<String, String> environment, S3Connection shared) {
    warnAboutOthers(environment, shared);
    return pair(environment, "E2D_AWS_ACCESS_KEY", "E2D_AWS_SECRET_KEY")
        .orElseGet(() -> new Chain(shared));
  }

  /**
   * Returns a provider that uses only this AWS profile. It has no fallback, because the other
   * sources of credentials are meant for another server.
   */
  private static AwsCredentialsProvider ofProfile(String name) {
    AtomicReference<AwsCredentialsProvider> known = new AtomicReference<>();
    return () -> {
      try {
        // After a failure, the provider is discarded and created again here. The SDK reloads a
        // profile file that changes, but does not pick up one that appears later.
        AwsCredentialsProvider profile = known.updateAndGet(p -> p == null ? profile(name) : p);
        return SdkClassLoader.with(profile::resolveCredentials);
      } catch (SdkException | IllegalArgumentException | IllegalStateException e) {
        known.set(null);
        throw new Missing(
            "the profile '%s' has none, or cannot be read; write it into ~/.aws/credentials of the user %s, or into the file in AWS_SHARED_CREDENTIALS_FILE"
                .formatted(name, System.getProperty("user.name")),
            e);
      }
    };
  }

  private static AwsCredentialsProvider profile(String name) {
    return ProfileCredentialsProvider.builder()
        .profileName(name)
        .profileFile(ProfileFileSupplier.defaultSupplier())
        .build();
  }

  /** Reads an access key and its secret from the environment. One without the other is an error. */
  private static Optional<AwsCredentialsProvider> pair(
      Map<String, String> environment, String key, String secret) {
    String id = environment.getOrDefault(key, "");
    String word = environment.getOrDefault(secret, "");
    if (id.isEmpty() && word.isEmpty()) {
      return Optional.empty();
    }
    if (id.isEmpty() || word.isEmpty()) {
      return Optional.of(() -> {
        throw new Missing("set both " + key + " and " + secret + ", or neither", null);
      });
    }
    return Optional.of(StaticCredentialsProvider.create(AwsBasicCredentials.create(id, word)));
  }

  /**
   * Warns if both E2D_AWS_ACCESS_KEY and other AWS credentials are set. The Go version of e2d
   * ignored the E2D_AWS variables, so they may still hold outdated credentials.
   */
  private static void warnAboutOthers(Map<String, String> environment, S3Connection shared) {
    if (environment.getOrDefault("E2D_AWS_ACCESS_KEY", "").isEmpty()) {
      return;
    }
    Stream.of(
            "AWS_ACCESS_KEY_ID",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            "AWS_PROFILE",
            "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI")
        .filter(name -> !environment.getOrDefault(name, "").isEmpty())
        .filter(name -> !environment.get(name).equals(environment.get("E2D_AWS_ACCESS_KEY")))
        .findFirst()
        .filter(name -> shared.first("two credentials"))
        .ifPresent(name ->
            LOG.warn(
                "E2D_AWS_ACCESS_KEY is used for backups, not {}, which is also"
                    + " set; remove the wrong one",
                name));
  }

  private record Chain(S3Connection shared) implements AwsCredentialsProvider {
    @Override
    public AwsCredentials resolveCredentials() {
      try {
        return shared.ofEnvironment();
      } catch (SdkClientException e) {
        throw new Missing(
            "give this machine a role, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", e);
      }
    }
  }
}
