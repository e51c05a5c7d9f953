package sh.crit.e2d.storage.s3.internal;

import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttribute;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Pre-signs a URL with the address and region of a HEAD request that has just succeeded. The SDK's
 * presigner is not used, because it would miss a redirect to the bucket's region, or a region that
 * the server has reported.
 */
final class PresignedUrls implements ExecutionInterceptor {

  /**
   * How long a URL is valid: the maximum that S3 allows. A URL that is signed with temporary
   * credentials stops working as soon as they expire.
   */
  private static final Duration LIFE = Duration.ofDays(7);

  private static final Pattern REGION = Pattern.compile("/([^/]+)/s3/aws4_request");
  private static final ExecutionAttribute<AtomicReference<SdkHttpRequest>> SENT =
      new ExecutionAttribute<>("e2d.sent");

  @Override
  public void beforeTransmission(
      Context.BeforeTransmission context, ExecutionAttributes attributes) {
    attributes.getOptionalAttribute(SENT).ifPresent(sent -> sent.set(context.httpRequest()));
  }

  /**
   * Returns a pre-signed URL for an object; empty if the request to the bucket does not have a
   * standard Signature Version 4 header.
   */
  static Optional<URI> of(S3Client s3, String bucket, String key) {
    AtomicReference<SdkHttpRequest> sent = new AtomicReference<>();
    s3.headObject(r ->
        r.bucket(bucket).key(key).overrideConfiguration(o -> o.putExecutionAttribute(SENT, sent)));
    Matcher region = REGION.matcher(sent.get().firstMatchingHeader("Authorization").orElse(""));
    if (!region.find()) {
      return Optional.empty();
    }
    SdkHttpRequest get = sent.get().toBuilder().method(SdkHttpMethod.GET).clearHeaders().build();
    return Optional.of(
        sign(
            get,
            region.group(1),
            s3.serviceClientConfiguration().credentialsProvider().resolveIdentity().join()));
  }

  private static URI sign(
      SdkHttpRequest request, String region, AwsCredentialsIdentity credentials) {
    return AwsV4HttpSigner.create()
        .sign(r ->
            r.identity(credentials)
                .request(request)
                .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                .putProperty(AwsV4FamilyHttpSigner.SERVICE_SIGNING_NAME, "s3")
                .putProperty(
                    AwsV4FamilyHttpSigner.AUTH_LOCATION,
                    AwsV4FamilyHttpSigner.AuthLocation.QUERY_STRING)
                .putProperty(AwsV4FamilyHttpSigner.EXPIRATION_DURATION, LIFE)
                .putProperty(AwsV4FamilyHttpSigner.PAYLOAD_SIGNING_ENABLED, false)
                .putProperty(AwsV4FamilyHttpSigner.DOUBLE_URL_ENCODE, false)
                .putProperty(AwsV4FamilyHttpSigner.NORMALIZE_PATH, false))
        .request()
        .getUri();
  }
}
