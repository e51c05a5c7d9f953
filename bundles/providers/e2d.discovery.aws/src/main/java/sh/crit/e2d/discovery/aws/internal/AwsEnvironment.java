package sh.crit.e2d.discovery.aws.internal;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.regions.EndpointTag;
import software.amazon.awssdk.regions.PartitionEndpointKey;
import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;

/** Finds the AWS credentials, region and service endpoints, by Amazon's standard rules. */
final class AwsEnvironment {
  private final Map<String, String> environment;
  private final Metadata metadata;
  private final DiscoveryCredentials credentials;

  private AwsEnvironment(Map<String, String> environment, Optional<URI> metadata) {
    this.environment = Map.copyOf(environment);
    this.metadata = new Metadata(metadata, isOn(Metadata.DISABLED));
    this.credentials = new DiscoveryCredentials(this::variable);
  }

  static AwsEnvironment real() {
    return new AwsEnvironment(System.getenv(), Optional.empty());
  }

  /** Creates an instance with the given variables and metadata endpoint. */
  static AwsEnvironment of(Map<String, String> environment, URI metadata) {
    return new AwsEnvironment(environment, Optional.of(metadata));
  }

  private Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).map(String::strip).filter(v -> !v.isEmpty());
  }

  AwsCredentials credentials() throws E2dException {
    return credentials.get();
  }

  /** Discards rejected credentials, so that they are read again the next time. */
  void forgetCredentials() {
    credentials.forget();
  }

  /** Returns the region from the environment, the AWS profile, or the instance metadata. */
  String region() throws E2dException {
    Optional<String> set =
        Stream.of("AWS_REGION", "AWS_DEFAULT_REGION")
            .flatMap(name -> variable(name).stream())
            .findFirst()
            .or(AwsEnvironment::ofProfile);
    if (set.isEmpty()) {
      return metadata.region();
    }
    if (!Metadata.isRegion(set.get())) {
      throw failure(
          "AWS_REGION: '" + set.get() + "' is not a region; use a name like eu-west-3", null);
    }
    return set.get();
  }

  private static Optional<String> ofProfile() {
    try {
      return Optional.ofNullable(new AwsProfileRegionProvider().getRegion()).map(Region::id);
    } catch (SdkClientException none) {
      return Optional.empty();
    }
  }

  Metadata metadata() {
    return metadata;
  }

  /** Returns the ID of the EC2 instance that this process runs on. */
  String instanceId() throws E2dException {
    return metadata.instanceId();
  }

  /** Returns the URL of a service. */
  URI endpoint(AwsService service, String region) throws E2dException {
    String variable =
        variable(service.endpointVariable()).isPresent()
            ? service.endpointVariable()
            : "AWS_ENDPOINT_URL";
    Optional<String> set = variable(variable);
    if (set.isEmpty()) {
      return URI.create("https://" + host(service, region) + "/");
    }
    try {
      URI uri = URI.create(set.get());
      String scheme = String.valueOf(uri.getScheme());
      if (uri.getHost() != null && uri.getUserInfo() == null && scheme.matches("https?")) {
        return uri.getPath().isEmpty() ? uri.resolve("/") : uri;
      }
      throw new IllegalArgumentException("it is not the address of a service");
    } catch (IllegalArgumentException e) {
      // Omit the value and the cause, which may contain a password.
      throw failure(
          variable
              + ": must be https://HOST or https://HOST:PORT, without credentials"
              + (set.get().indexOf('_') < 0 ? "" : ", and a host without underscores"),
          null);
    }
  }

  private String host(AwsService service, String region) {
    List<EndpointTag> tags = new ArrayList<>();
    if (isOn("AWS_USE_DUALSTACK_ENDPOINT")) {
      tags.add(EndpointTag.DUALSTACK);
    }
    if (isOn("AWS_USE_FIPS_ENDPOINT")) {
      tags.add(EndpointTag.FIPS);
    }
    PartitionEndpointKey key = PartitionEndpointKey.builder().tags(tags).build();
    PartitionMetadata partition = PartitionMetadata.of(Region.of(region));
    return partition
        .hostname(key)
        .replace("{service}", service.signingName())
        .replace("{region}", region)
        .replace("{dnsSuffix}", partition.dnsSuffix(key));
  }

  private boolean isOn(String variable) {
    return variable(variable).filter("true"::equalsIgnoreCase).isPresent();
  }

  private static E2dException failure(String message, Exception cause) {
    return new E2dException(ErrorCode.BAD_CONFIGURATION, "discovery.aws", "", message, cause);
  }
}
