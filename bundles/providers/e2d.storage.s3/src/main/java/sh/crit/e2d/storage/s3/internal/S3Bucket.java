package sh.crit.e2d.storage.s3.internal;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Instant;
import java.util.Map;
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
   * The object metadata field that holds the ID of the write. It lets a writer recognise its own
   * object if the server's response was lost.
   */
  static final String WRITER = "e2d-writer";

  /** The prefix of the substitute version that an object gets if it has no entity tag. */
  private static final String UNTAGGED = "of ";

  private static final int NOT_FOUND = 404;

  private final Location location;
  private final S3Settings.Security security;
  private final LazyClient client;
  private final ProgressHttpClient http;
  private final S3Connection shared;
  private final Clock clock;

  S3Bucket(
      Location location,
      S3Settings settings,
      Map<String, String> environment,
      S3Connection shared,
      Clock clock) {
    this.location = location;
    this.security = settings.security();
    this.client =
        shared.client(location, () -> Clients.of(location, settings, environment, shared));
    this.http = new ProgressHttpClient(settings.timeout(), shared);
    this.shared = shared;
    this.clock = clock;
  }

  Optional<ServerEncryption> encryption() {
    return security.encryption().filter(any -> location.spaces().isEmpty());
  }

  ProgressHttpClient http() {
    return http;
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
      return send(key, request);
    } catch (SdkException e) {
      throw S3Errors.of(location, key, e);
    }
  }

  /** Like {@link #call}, for a request that writes an object. */
  <T> T create(String key, Function<S3Client, T> request) throws E2dException {
    try {
      return send(key, request);
    } catch (SdkException e) {
      throw S3Errors.ofCreation(location, key, e, encryption().isPresent());
    }
  }

  private <T> T send(String key, Function<S3Client, T> request) throws E2dException {
    if (security.caCert().isPresent()) {
      try {
        shared.authority().read(security.caCert().get());
      } catch (IOException | GeneralSecurityException e) {
        String why = location.setting("caCert") + ": " + e.getMessage();
        throw S3Errors.make(ErrorCode.STORAGE_UNUSABLE, location, key, why, e);
      }
    }
    return http.during(() -> client.call(request));
  }

  /**
   * Returns the response to a HEAD request for the object; empty only if the server confirms that
   * the bucket exists and the object does not.
   */
  Optional<HeadObjectResponse> head(String key) throws E2dException {
    try {
      HeadObjectResponse head = send(key, s3 -> s3.headObject(r -> r.bucket(name()).key(key)));
      shared.sawBucket(location, clock.instant());
      return Optional.of(head);
    } catch (S3Exception e) {
      // A HEAD response has no body, so it cannot distinguish a missing bucket from a missing
      // object, or bad credentials from missing permissions. If in doubt, send a GET, whose
      // response body has the error code.
      if (e.statusCode() / 100 == 5) {
        throw S3Errors.of(location, key, e);
      }
      boolean missing =
          e.statusCode() == NOT_FOUND && shared.knowsBucket(location, clock.instant());
      return missing ? Optional.empty() : explain(key);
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
        shared.sawBucket(location, clock.instant());
        return Optional.empty();
      }
      throw e;
    }
    // The GET succeeded, so the object was written after the HEAD request. Repeat the HEAD.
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
   * Returns an object's version: its entity tag without the quotation marks, which only some
   * servers send. Without a tag, the modification time is used. A server that is backed by a
   * directory has no tag for files that were put there directly.
   */
  static String version(String entityTag, Instant modified) {
    return entityTag == null ? UNTAGGED + modified.getEpochSecond() : entityTag.replace("\"", "");
  }

  /** Converts a version to a quoted entity tag for If-Match; null if the object has no tag. */
  static String entityTag(String version) {
    return version.startsWith(UNTAGGED) ? null : "\"" + version + "\"";
  }

  @Override
  public void close() {
    http.close();
  }
}
