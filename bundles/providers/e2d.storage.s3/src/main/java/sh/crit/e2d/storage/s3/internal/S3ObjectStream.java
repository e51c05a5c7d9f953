package sh.crit.e2d.storage.s3.internal;

import java.io.FilterInputStream;
import java.io.InputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.http.ResumingStream;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** The body of one GET response for an S3 object. */
final class S3ObjectStream extends FilterInputStream {
  private final ResponseInputStream<GetObjectResponse> response;

  private S3ObjectStream(ResponseInputStream<GetObjectResponse> response) {
    super(response);
    this.response = response;
  }

  /**
   * Opens one version of an object. The stream reconnects and resumes if a connection breaks.
   *
   * @param versionId the S3 version ID; empty for the current version
   */
  static InputStream open(S3Bucket bucket, String key, Optional<String> versionId, long offset)
      throws E2dException {
    ResponseInputStream<GetObjectResponse> first = get(bucket, key, versionId, offset, null);
    String entityTag = first.response().eTag();
    long end = offset + first.response().contentLength();
    if (end == offset) {
      first.abort();
    }
    AtomicBoolean used = new AtomicBoolean();
    return new ResumingStream(
        bucket.location().url(key),
        position ->
            new S3ObjectStream(
                used.getAndSet(true) ? get(bucket, key, versionId, position, entityTag) : first),
        offset,
        end);
  }

  private static ResponseInputStream<GetObjectResponse> get(
      S3Bucket bucket, String key, Optional<String> versionId, long offset, String match)
      throws E2dException {
    GetObjectRequest request =
        GetObjectRequest.builder()
            .bucket(bucket.name())
            .key(key)
            .versionId(versionId.orElse(null))
            .range(offset == 0 ? null : "bytes=" + offset + "-")
            .ifMatch(match)
            .build();
    return bucket.call(key, s3 -> s3.getObject(request));
  }

  @Override
  public void close() {
    // Abort the response, because closing it would read the rest of the body.
    response.abort();
  }
}
