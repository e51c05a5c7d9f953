package sh.crit.e2d.storage.s3.internal;

import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.StoredObject;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Sends requests to one bucket, and translates failures. */
final class S3Bucket implements AutoCloseable {
  /**
   * The metadata field that identifies the write, so that a writer recognises its own object when
   * the answer was lost.
   */
  static final String WRITER = "e2d-writer";

  /** Begins the versions of objects without an entity tag. */
  private static final String UNTAGGED = "of ";

  private final Location location;
  private final LazyClient client;
  private final S3Connection shared;

  S3Bucket(Location location, LazyClient client, S3Connection shared) {
    this.location = location;
    this.client = client;
    this.shared = shared;
  }

  S3Connection shared() {
    return shared;
  }

  Location location() {
    return location;
  }

  String name() {
    return location.bucket();
  }

  <T> T call(String key, Function<S3Client, T> request) throws E2dException {
    try {
      return client.call(request);
    } catch (SdkException e) {
      throw S3Errors.of(location, key, e);
    }
  }

  /**
   * Returns the object's head; empty only if the store confirms that the bucket exists and the
   * object does not.
   */
  Optional<HeadObjectResponse> head(String key) throws E2dException {
    try {
      return Optional.of(client.get().headObject(r -> r.bucket(name()).key(key)));
    } catch (S3Exception e) {
      // An answer to HEAD has no body that would distinguish a missing bucket from a missing
      // object, and bad credentials from missing permissions. An answer to GET has one.
      if (e.statusCode() / 100 == 5) {
        throw S3Errors.of(location, key, e);
      }
      return explain(key);
    } catch (SdkException e) {
      throw S3Errors.of(location, key, e);
    }
  }

  private Optional<HeadObjectResponse> explain(String key) throws E2dException {
    GetObjectRequest get = GetObjectRequest.builder().bucket(name()).key(key).build();
    try {
      call(
          key,
          s3 -> {
            s3.getObject(get).abort();
            return true;
          });
    } catch (E2dException e) {
      if (e.code() == ErrorCode.NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
    // It was written between the two requests.
    return Optional.of(call(key, s3 -> s3.headObject(r -> r.bucket(name()).key(key))));
  }

  Optional<StoredObject> find(String key) throws E2dException {
    return head(key).map(h -> object(key, h));
  }

  StoredObject object(String key, HeadObjectResponse head) {
    return new StoredObject(
        key.substring(location.folder().length()),
        head.contentLength(),
        head.lastModified(),
        version(head.eTag(), head.lastModified()));
  }

  /**
   * Some servers put entity tags in quotation marks, others do not. One over a directory has none
   * for files that were put there directly.
   */
  static String version(String entityTag, Instant modified) {
    return entityTag == null ? UNTAGGED + modified.getEpochSecond() : entityTag.replace("\"", "");
  }

  /** Returns the tag for conditions; null if the object has none. */
  static String entityTag(String version) {
    return version.startsWith(UNTAGGED) ? null : "\"" + version + "\"";
  }

  @Override
  public void close() {
    client.close();
  }
}
