package sh.crit.e2d.storage.s3.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * The settings for access to buckets.
 *
 * @param region the bucket's region; empty to use that of the environment or the machine
 * @param endpoint the URL of an S3 server other than Amazon's
 * @param spacesEndpoint the URL of a Spaces server other than DigitalOcean's
 * @param pathStyle whether the bucket is in the path instead of the host name
 * @param role the IAM role to assume before accessing a bucket
 * @param timeout the time without progress after which a request is retried
 * @param partSize the size of the first parts of an upload, in bytes; later ones may be larger
 * @param copyPart the size in bytes above which an object is copied in parts of this size. A copy
 *     request shows no progress until it is done, so a long one would time out
 */
public record S3Settings(
    Optional<String> region,
    Optional<URI> endpoint,
    Optional<URI> spacesEndpoint,
    boolean pathStyle,
    Role role,
    Security security,
    Duration timeout,
    int partSize,
    long copyPart) {
  /**
   * The IAM role to assume. None is assumed if both values are empty.
   *
   * @param arn the role's ARN; empty for the role that the credentials already have
   * @param session the name of the role's sessions
   */
  record Role(Optional<String> arn, Optional<String> session) {}

  /**
   * The client's trusted CAs and identity, and the server-side encryption.
   *
   * @param caCert CAs to trust besides those of the system
   * @param profile the profile in Amazon's configuration files, which replaces all other sources of
   *     credentials
   */
  record Security(
      Optional<Path> caCert, Optional<String> profile, Optional<ServerEncryption> encryption) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(45);
  private static final int PART = 8 << 20;
  private static final long COPY_PART = 512L << 20;

  static S3Settings of(Config config) throws E2dException {
    return of(config.region(), config.endpoint(), config.pathStyle())
        .withSpaces(config.spacesEndpoint())
        .withRole(config.roleArn(), config.roleSessionName())
        .withSecurity(config.caCert(), "", config.serverSideEncryption(), config.kmsKeyId());
  }

  static S3Settings of(String region, String endpoint, boolean pathStyle) throws E2dException {
    return new S3Settings(
        given(region),
        endpoint(endpoint.strip()),
        Optional.empty(),
        pathStyle,
        new Role(Optional.empty(), Optional.empty()),
        new Security(Optional.empty(), Optional.empty(), Optional.empty()),
        TIMEOUT,
        PART,
        COPY_PART);
  }

  private static Optional<String> given(String text) {
    return Optional.ofNullable(text).map(String::strip).filter(t -> !t.isEmpty());
  }

  private static Optional<URI> endpoint(String text) throws E2dException {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      URI uri = new URI(text);
      boolean http = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
      if (http && uri.getHost() != null && uri.getUserInfo() == null) {
        return Optional.of(uri);
      }
      throw refused();
    } catch (URISyntaxException e) {
      throw refused();
    }
  }

  // The message omits the endpoint, because a user may have put a password into it.
  private static E2dException refused() {
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION,
        "storage.s3",
        "snapshot.s3.endpoint",
        "snapshot.s3.endpoint: is not an endpoint of an S3 server; write https://HOST or"
            + " https://HOST:PORT, without credentials");
  }

  S3Settings withTimeout(Duration value) {
    return with(spacesEndpoint, role, security, value);
  }

  S3Settings withSizes(int part, long copied) {
    return new S3Settings(
        region, endpoint, spacesEndpoint, pathStyle, role, security, timeout, part, copied);
  }

  S3Settings withSpaces(String text) throws E2dException {
    return with(endpoint(text.strip()), role, security, timeout);
  }

  S3Settings withRole(String arn, String session) {
    return with(spacesEndpoint, new Role(given(arn), given(session)), security, timeout);
  }

  S3Settings withSecurity(String caCert, String profile, String encryption, String kmsKeyId) {
    Security other =
        new Security(
            given(caCert).map(Path::of),
            given(profile),
            ServerEncryption.of(given(encryption), given(kmsKeyId)));
    return with(spacesEndpoint, role, other, timeout);
  }

  private S3Settings with(Optional<URI> spaces, Role assumed, Security secured, Duration waiting) {
    return new S3Settings(
        region, endpoint, spaces, pathStyle, assumed, secured, waiting, partSize, copyPart);
  }

  /** The configuration; every value may be empty. */
  @ObjectClassDefinition(name = "e2d storage in S3")
  public @interface Config {
    @AttributeDefinition(
        description = "the bucket's region; defaults to that of the environment or machine")
    String region() default "";

    @AttributeDefinition(description = "https://host:port of an S3 server other than Amazon's")
    String endpoint() default "";

    @AttributeDefinition(
        description = "https://host:port of a Spaces server other than DigitalOcean's")
    String spacesEndpoint() default "";

    @AttributeDefinition(description = "the bucket is in the path, not in the host name")
    boolean pathStyle();

    @AttributeDefinition(description = "the ARN of the role to assume")
    String roleArn() default "";

    @AttributeDefinition(description = "the name of the role's sessions")
    String roleSessionName() default "";

    @AttributeDefinition(description = "a file of additional CAs to trust", required = false)
    String caCert();

    @AttributeDefinition(description = "AES256, aws:kms or aws:kms:dsse", required = false)
    String serverSideEncryption();

    @AttributeDefinition(description = "the key with which the server encrypts", required = false)
    String kmsKeyId();
  }
}
