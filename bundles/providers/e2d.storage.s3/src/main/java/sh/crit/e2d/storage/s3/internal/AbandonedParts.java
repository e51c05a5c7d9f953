package sh.crit.e2d.storage.s3.internal;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.storage.s3.internal.S3Paging.Cursor;
import sh.crit.e2d.storage.s3.internal.S3Paging.Page;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/**
 * Removes the parts of multipart uploads that were never completed. These parts are invisible but
 * cost money. Only old uploads are removed, because a running upload looks like an abandoned one.
 * Only uploads to the newest backup's key, or to folders named after that key, are considered.
 */
final class AbandonedParts {
  private static final Logger LOG = LoggerFactory.getLogger(AbandonedParts.class);
  private static final Duration OLD = Duration.ofDays(1);

  private final S3Bucket bucket;
  private final Clock clock;

  AbandonedParts(S3Bucket bucket, Clock clock) {
    this.bucket = bucket;
    this.clock = clock;
  }

  /**
   * Removes abandoned parts, at most once an hour. If the server denies or does not support the
   * removal, this only logs a warning, so that the caller's write can continue.
   */
  void sweep(String key) throws E2dException {
    String newest = bucket.location().url(newest());
    if (!bucket.shared().isSweepDue(newest, clock.instant())) {
      return;
    }
    try {
      for (MultipartUpload upload : old(key)) {
        bucket.call(
            key,
            s3 ->
                s3.abortMultipartUpload(
                    r -> r.bucket(bucket.name()).key(upload.key()).uploadId(upload.uploadId())));
        LOG.info(
            "{}: removed parts of an upload that began at {} and was never completed",
            bucket.location().url(upload.key()),
            upload.initiated());
      }
    } catch (E2dException e) {
      if (!(e.getCause() instanceof AwsServiceException)) {
        throw e;
      }
      warnOnce(e);
    }
  }

  private void warnOnce(E2dException e) {
    if (bucket.shared().first("cannot list uploads for " + bucket.location().url(newest()))) {
      LOG.warn(
          "parts of interrupted uploads are not removed, so let a lifecycle"
              + " rule of the bucket remove incomplete uploads: {}",
          e.getMessage());
    }
  }

  private String newest() {
    return bucket.location().folder() + bucket.location().newest();
  }

  private List<MultipartUpload> old(String key) throws E2dException {
    String newest = newest();
    Instant before = clock.instant().minus(OLD);
    List<MultipartUpload> found = new ArrayList<>();
    if (!S3Paging.<MultipartUpload>readAll(from -> page(key, from), found::addAll)) {
      warnOnce(S3Paging.incomplete(bucket.location(), newest));
    }
    return found.stream()
        .filter(u -> ours(u.key(), newest))
        .filter(u -> u.initiated() != null && u.initiated().isBefore(before))
        .toList();
  }

  private Page<MultipartUpload> page(String key, Cursor from) throws E2dException {
    ListMultipartUploadsResponse page =
        bucket.call(
            key,
            s3 ->
                s3.listMultipartUploads(r ->
                    r.bucket(bucket.name())
                        .prefix(newest())
                        .keyMarker(from.marker())
                        .uploadIdMarker(from.id())));
    Optional<Cursor> last =
        S3Paging.last(page.uploads()).map(u -> new Cursor(u.key(), u.uploadId()));
    return new Page<>(
        page.uploads(),
        Boolean.TRUE.equals(page.isTruncated()),
        new Cursor(page.nextKeyMarker(), page.nextUploadIdMarker()).orAfter(last));
  }

  private static boolean ours(String key, String newest) {
    return key.equals(newest)
        || (key.startsWith(newest + ".") && key.indexOf('/', newest.length()) > 0);
  }
}
