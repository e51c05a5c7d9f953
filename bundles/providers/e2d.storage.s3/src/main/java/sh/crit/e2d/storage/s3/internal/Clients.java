package sh.crit.e2d.storage.s3.internal;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Creates the SDK clients for Amazon S3 and for S3-compatible servers. */
final class Clients {
  private static final Logger LOG = LoggerFactory.getLogger(Clients.class);

  // The region to sign requests with if no other is known. DigitalOcean Spaces requires this one.
  private static final Region ANY = Region.US_EAST_1;
  private static final int ATTEMPTS = 5;

  private Clients() {}

  static LazyClient of(
      Location location,
      S3Settings settings,
      Map<String, String> environment,
      S3Connection shared) {
    boolean guessed =
        location.spaces().isEmpty()
            && settings.endpoint().isPresent()
            && settings.region().isEmpty();
    return new LazyClient(
        () -> SdkClassLoader.with(() -> build(location, settings, environment, shared)),
        (used, answer) ->
            guessed
                && shared.learnsRegion(answer, used.serviceClientConfiguration().region(), ANY));
  }

  private static LazyClient.Made build(
      Location location,
      S3Settings settings,
      Map<String, String> environment,
      S3Connection shared) {
    SdkHttpClient http = new ProgressHttpClient.OfCaller();
    Optional<URI> endpoint =
        location.spaces().isPresent()
            ? settings.spacesEndpoint().or(location::spaces)
            : settings.endpoint();
    Optional<Region> known =
        location.spaces().isPresent() ? Optional.of(ANY) : region(settings, shared);
    Region region = known.orElse(ANY);
    AwsCredentialsProvider credentials =
        location.spaces().isPresent()
            ? S3Credentials.ofSpaces(environment)
            : S3Credentials.ofAws(environment, settings, shared, region, http);
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClient(http)
            .credentialsProvider(credentials)
            .region(region)
            .forcePathStyle(settings.pathStyle())
            // Disable the SDK's default checksums, which some servers do not support. Every
            // uploaded part has an MD5 instead, which all servers check.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(c -> c.chunkedEncodingEnabled(false))
            .overrideConfiguration(overrides(location, settings, shared));
    endpoint.ifPresentOrElse(
        builder::endpointOverride,
        // Without a custom endpoint, let the SDK find a bucket that is in another region than this
        // machine.
        () -> builder.crossRegionAccessEnabled(true));
    return new LazyClient.Made(builder.build(), known.isEmpty());
  }

  private static ClientOverrideConfiguration overrides(
      Location location, S3Settings settings, S3Connection shared) {
    ClientOverrideConfiguration.Builder overrides =
        ClientOverrideConfiguration.builder()
            .retryStrategy(
                AwsRetryStrategy.standardRetryStrategy().toBuilder()
                    .maxAttempts(ATTEMPTS)
                    // Disable the circuit breaker: the client is shared, so after a long outage the
                    // breaker would allow no retries.
                    .circuitBreakerEnabled(false)
                    .build())
            .addExecutionInterceptor(new PresignedUrls())
            .addExecutionInterceptor(new Refused(shared));
    if (location.spaces().isEmpty()) {
      settings.security().encryption().ifPresent(overrides::addExecutionInterceptor);
    }
    return overrides.build();
  }

  /** An interceptor that discards the cached credentials when the server rejects them. */
  private record Refused(S3Connection shared) implements ExecutionInterceptor {
    @Override
    public void onExecutionFailure(Context.FailedExecution failed, ExecutionAttributes unused) {
      if (failed.exception() instanceof AwsServiceException answer
          && S3Errors.isOfCredentials(answer)) {
        shared.forgetCredentials();
      }
    }
  }

  /**
   * Returns the region for a server other than Amazon's: the one that the server has reported, or
   * else the one from the environment or the AWS profile. This machine's own region is never used.
   */
  private static Region elsewhere(S3Connection shared) {
    return shared
        .region()
        .orElseGet(() -> {
          try {
            return new AwsRegionProviderChain(
                    new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                .getRegion();
          } catch (SdkClientException none) {
            return ANY;
          }
        });
  }

  private static Optional<Region> region(S3Settings settings, S3Connection shared) {
    if (settings.region().isPresent()) {
      return settings.region().map(Region::of);
    }
    if (settings.endpoint().isPresent()) {
      return Optional.of(elsewhere(shared));
    }
    try {
      return Optional.of(new DefaultAwsRegionProviderChain().getRegion());
    } catch (SdkClientException e) {
      if (shared.first("no region")) {
        LOG.warn(
            "neither the environment nor this machine's metadata specifies a region, so e2d asks {} where the bucket is; set snapshot.s3.region",
            ANY);
      }
      return Optional.empty();
    }
  }
}
