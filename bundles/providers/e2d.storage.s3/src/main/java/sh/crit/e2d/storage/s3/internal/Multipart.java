package sh.crit.e2d.storage.s3.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.UploadPartCopyRequest;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;

/** An S3 multipart upload. Its object is invisible until the upload is complete. */
final class Multipart {
  private static final Logger LOG = LoggerFactory.getLogger(Multipart.class);

  /** S3's name of the request that completes a multipart upload. */
  static final String COMPLETE = "CompleteMultipartUpload";

  private final S3Bucket bucket;
  private final String key;
  private final String id;
  private final List<CompletedPart> parts = new ArrayList<>();
  private final AtomicBoolean over = new AtomicBoolean();

  /** Whether to send the encryption headers with every request, not only with the first. */
  private boolean repeatsEncryption;

  private Multipart(S3Bucket bucket, String key, String id) {
    this.bucket = bucket;
    this.key = key;
    this.id = id;
  }

  static Multipart begin(S3Bucket bucket, String key, String writer) throws E2dException {
    String id =
        bucket.create(
            key,
            s3 ->
                s3.createMultipartUpload(r ->
                        r.bucket(bucket.name()).key(key).metadata(Map.of(S3Bucket.WRITER, writer)))
                    .uploadId());
    return new Multipart(bucket, key, id);
  }

  /** The number of the next part, starting at 1. */
  int next() {
    return parts.size() + 1;
  }

  void upload(PartBuffer buffer) throws E2dException {
    if (next() > PartSizes.MAX_PARTS) {
      throw S3Errors.make(
          ErrorCode.STORAGE_UNUSABLE,
          bucket.location(),
          key,
          "is too large: more than " + PartSizes.MAX_PARTS + " parts",
          null);
    }
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket.name())
            .key(key)
            .uploadId(id)
            .partNumber(next())
            .contentMD5(buffer.md5())
            .build();
    done(
        send((s3, more) ->
                s3.uploadPart(request.copy(r -> r.overrideConfiguration(more)), buffer.body()))
            .eTag());
  }

  /**
   * Copies a range of another object as the next part.
   *
   * @param from the version of the object that is copied
   * @param end the exclusive end offset of the range
   */
  void copy(String fromKey, String from, long begin, long end) throws E2dException {
    UploadPartCopyRequest request =
        UploadPartCopyRequest.builder()
            .sourceBucket(bucket.name())
            .sourceKey(fromKey)
            .copySourceIfMatch(S3Bucket.entityTag(from))
            .copySourceRange("bytes=" + begin + "-" + (end - 1))
            .destinationBucket(bucket.name())
            .destinationKey(key)
            .uploadId(id)
            .partNumber(next())
            .build();
    done(
        send((s3, more) -> s3.uploadPartCopy(request.copy(r -> r.overrideConfiguration(more))))
            .copyPartResult()
            .eTag());
  }

  /**
   * Sends a request, and retries it with the encryption headers if it is denied. If a bucket policy
   * requires encryption, MinIO expects these headers in every request of an upload. Amazon expects
   * them only in the first request, and rejects them in the others.
   */
  private <T> T send(BiFunction<S3Client, AwsRequestOverrideConfiguration, T> request)
      throws E2dException {
    AwsRequestOverrideConfiguration.Builder more = AwsRequestOverrideConfiguration.builder();
    bucket
        .encryption()
        .filter(any -> repeatsEncryption)
        .ifPresent(e -> e.headers().forEach(more::putHeader));
    try {
      return bucket.create(key, s3 -> request.apply(s3, more.build()));
    } catch (E2dException e) {
      if (repeatsEncryption || bucket.encryption().isEmpty() || !S3Errors.isDenied(e)) {
        throw e;
      }
      repeatsEncryption = true;
      return send(request);
    }
  }

  private void done(String entityTag) {
    parts.add(CompletedPart.builder().partNumber(next()).eTag(entityTag).build());
  }

  void complete(String match, String noneMatch) throws E2dException {
    CompleteMultipartUploadRequest request =
        CompleteMultipartUploadRequest.builder()
            .bucket(bucket.name())
            .key(key)
            .uploadId(id)
            .multipartUpload(m -> m.parts(parts))
            .ifMatch(match)
            .ifNoneMatch(noneMatch)
            .build();
    send(
        (s3, more) -> s3.completeMultipartUpload(request.copy(r -> r.overrideConfiguration(more))));
    over.set(true);
  }

  /** Aborts the upload and deletes its parts, unless it is already complete or aborted. */
  void abort() {
    if (!over.compareAndSet(false, true)) {
      return;
    }
    // Clear the interrupt flag temporarily, so that an interrupt that stopped the upload does not
    // prevent the deletion.
    boolean interrupted = Thread.interrupted();
    try {
      bucket.call(
          key, s3 -> s3.abortMultipartUpload(r -> r.bucket(bucket.name()).key(key).uploadId(id)));
    } catch (E2dException e) {
      LOG.warn(
          "parts of a backup could not be deleted; the first backup after a day will do so: {}",
          e.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
