package sh.crit.e2d.storage.s3.internal;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Completes a conditional write to S3. The server is asked to check the condition. This class also
 * checks for other writers right before and after the write, because some servers ignore
 * conditions. On those servers, another write between two requests can go unnoticed.
 *
 * <p>Ceph 16 ignores conditions for copies and for multipart uploads.
 */
final class Conditions {
  private static final Logger LOG = LoggerFactory.getLogger(Conditions.class);
  private static final int NOT_IMPLEMENTED = 501;

  /** S3's name of the request that copies an object. */
  static final String COPY = "CopyObject";

  private Conditions() {}

  /** The last request of a write. */
  interface Finish {
    /**
     * Sends the request.
     *
     * @param match the value of the If-Match header, or null
     * @param noneMatch the value of the If-None-Match header, or null
     */
    void send(String match, String noneMatch) throws E2dException;
  }

  /**
   * Finishes a write if the condition holds, and returns the new object.
   *
   * @param writer the ID of this write, which is stored in the object's metadata
   * @param operation S3's name of the last request. Support for conditions is tracked per request
   *     type, because a server may support them only for some
   */
  static StoredObject apply(
      S3Bucket bucket,
      String key,
      Condition condition,
      String writer,
      String operation,
      Finish finish)
      throws E2dException {
    if (!condition.equals(Condition.NONE) && !condition.holds(bucket.find(key))) {
      throw S3Errors.changed(bucket.location(), key, null);
    }
    try {
      send(bucket, condition, operation, withEitherTag(bucket, key, condition, finish));
    } catch (E2dException e) {
      // The write may have succeeded anyway. If a response is lost, the request is retried, and the
      // retry can fail because the first attempt has already written the object.
      Optional<StoredObject> own = own(bucket, key, writer, e);
      if (own.isEmpty()) {
        throw versionWasDeleted(condition, e) ? S3Errors.changed(bucket.location(), key, e) : e;
      }
      return own.get();
    }
    return written(bucket, key, condition, writer, operation);
  }

  /**
   * Works around Ceph and DigitalOcean Spaces, which reject a correct If-Match entity tag if it has
   * the quotation marks that HTTP requires. If the server rejects a condition that does hold, the
   * request is sent again without the quotation marks, and later requests omit them from the start.
   */
  private static Finish withEitherTag(
      S3Bucket bucket, String key, Condition condition, Finish finish) {
    String bare = "bare entity tags at " + bucket.location().base();
    return (match, noneMatch) -> {
      if (match == null) {
        finish.send(null, noneMatch);
        return;
      }
      if (!bucket.shared().isRecorded(bare)) {
        try {
          finish.send(match, noneMatch);
          return;
        } catch (E2dException e) {
          if (e.code() != ErrorCode.PRECONDITION_FAILED || !condition.holds(bucket.find(key))) {
            throw e;
          }
        }
      }
      finish.send(condition.version().orElseThrow(), noneMatch);
      bucket.shared().first(bare);
    };
  }

  private static StoredObject written(
      S3Bucket bucket, String key, Condition condition, String writer, String operation)
      throws E2dException {
    HeadObjectResponse there =
        bucket
            .head(key)
            .orElseThrow(() ->
                S3Errors.make(
                    ErrorCode.STORAGE_UNUSABLE,
                    bucket.location(),
                    key,
                    "was deleted right after it was written",
                    null));
    // A server that ignores conditions may have let another writer replace the object, so check who
    // wrote it. Copies are not checked, because some servers keep the metadata of the source.
    if (!condition.equals(Condition.NONE)
        && !operation.equals(COPY)
        && !writer.equals(there.metadata().getOrDefault(S3Bucket.WRITER, writer))) {
      throw S3Errors.changed(bucket.location(), key, null);
    }
    return bucket.object(key, there);
  }

  private static void send(S3Bucket bucket, Condition condition, String operation, Finish finish)
      throws E2dException {
    String none = "no conditions of " + operation + " at " + bucket.location().base();
    if (condition.equals(Condition.NONE) || bucket.shared().isRecorded(none)) {
      finish.send(null, null);
      return;
    }
    try {
      finish.send(
          condition.version().map(S3Bucket::entityTag).orElse(null),
          condition.absent() ? "*" : null);
    } catch (E2dException e) {
      if (!isUnknown(e)) {
        throw e;
      }
      // Retry without the condition, and warn only if that succeeds: the unsupported feature may be
      // another one that the request uses, such as encryption.
      finish.send(null, null);
      if (bucket.shared().first(none)) {
        LOG.warn(
            "{}: the store does not support conditions for {}: e2d checks for other writers right"
                + " before and after instead, so two clusters must never share a URL",
            bucket.location().base(),
            operation);
      }
    }
  }

  private static Optional<StoredObject> own(
      S3Bucket bucket, String key, String writer, E2dException failure) throws E2dException {
    boolean doubtful =
        failure.code() == ErrorCode.PRECONDITION_FAILED
            || failure.code() == ErrorCode.UNREACHABLE
            || failure.code() == ErrorCode.NOT_FOUND;
    if (!doubtful || Thread.currentThread().isInterrupted()) {
      return Optional.empty();
    }
    try {
      Optional<HeadObjectResponse> head = bucket.head(key);
      return head.filter(h -> writer.equals(h.metadata().get(S3Bucket.WRITER)))
          .map(h -> bucket.object(key, h));
    } catch (E2dException e) {
      failure.addSuppressed(e);
      throw failure;
    }
  }

  /** Whether the object that a condition refers to was deleted. S3 answers 404 in that case. */
  private static boolean versionWasDeleted(Condition condition, E2dException e) {
    return condition.version().isPresent() && e.code() == ErrorCode.NOT_FOUND;
  }

  /** Whether the server has responded that it does not implement the request. */
  static boolean isUnknown(E2dException e) {
    return e.getCause() instanceof AwsServiceException answer
        && (answer.statusCode() == NOT_IMPLEMENTED
            || S3Errors.code(answer).equals("NotImplemented"));
  }
}
