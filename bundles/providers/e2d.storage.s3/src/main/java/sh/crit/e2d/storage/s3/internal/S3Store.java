package sh.crit.e2d.storage.s3.internal;

import java.io.InputStream;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.ObjectLink;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoreDiagnostics;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.storage.Upload;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** A backup store in one folder of an S3 bucket. An object's version is its entity tag. */
final class S3Store implements Store {
  private static final int RANGE_NOT_SATISFIABLE = 416;

  private final Location location;
  private final S3Settings settings;
  private final S3Bucket bucket;
  private final AbandonedParts abandoned;
  private final Set<S3Upload> uploads = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;

  private S3Store(S3Bucket bucket, S3Settings settings, Clock clock) {
    this.location = bucket.location();
    this.settings = settings;
    this.bucket = bucket;
    this.abandoned = new AbandonedParts(bucket, clock);
  }

  /**
   * Opens the store without sending a request.
   *
   * @param shared the state shared with earlier stores that had the same settings
   */
  static S3Store open(
      Location location,
      S3Settings settings,
      Map<String, String> environment,
      S3Connection shared,
      Clock clock) {
    return new S3Store(
        new S3Bucket(location, settings, environment, shared, clock), settings, clock);
  }

  @Override
  public String newest() {
    return location.newest();
  }

  @Override
  public String url(String name) {
    return location.url(location.folder() + name);
  }

  @Override
  public Optional<StoredObject> find(String name) throws E2dException {
    return bucket.find(key(name));
  }

  private String key(String name) throws E2dException {
    String key = location.key(name);
    if (closed) {
      throw S3Errors.make(ErrorCode.FAILED, location, key, "the store is closed", null);
    }
    return key;
  }

  @Override
  public List<StoredObject> list(String prefix) throws E2dException {
    return new S3Listing(bucket, prefix, S3Paging.PAGE_SIZE).objects();
  }

  @Override
  public InputStream read(String name, long offset) throws E2dException {
    String key = key(name);
    try {
      return S3ObjectStream.open(bucket, key, Optional.empty(), offset);
    } catch (E2dException e) {
      // Return an empty stream if the offset is at the end of the object, because S3 rejects an
      // empty range.
      if (e.getCause() instanceof AwsServiceException answer
          && answer.statusCode() == RANGE_NOT_SATISFIABLE) {
        return InputStream.nullInputStream();
      }
      throw e;
    }
  }

  @Override
  public Upload write(String name) throws E2dException {
    return write(name, 0);
  }

  @Override
  public Upload write(String name, long expectedBytes) throws E2dException {
    String key = key(name);
    abandoned.sweep(key);
    S3Upload upload =
        new S3Upload(
            bucket, key, PartSizes.of(settings.partSize(), expectedBytes), uploads::remove);
    uploads.add(upload);
    return upload;
  }

  @Override
  public StoredObject copy(String from, String to, Condition condition) throws E2dException {
    return new ObjectCopier(bucket, settings).copy(key(from), key(to), condition);
  }

  @Override
  public void delete(String name) throws E2dException {
    String key = key(name);
    bucket.call(key, s3 -> s3.deleteObject(r -> r.bucket(bucket.name()).key(key)));
  }

  @Override
  public Optional<ObjectLink> link(String name) throws E2dException {
    String key = key(name);
    return bucket
        .call(key, s3 -> PresignedUrls.of(s3, bucket.name(), key))
        .map(url -> new ObjectLink(url, settings.security().caCert()));
  }

  @Override
  public Optional<OldVersions> oldVersions() {
    return Optional.of(new S3Versions(bucket));
  }

  @Override
  public Optional<StoreDiagnostics> diagnostics() {
    return Optional.of(new S3Diagnostics(bucket));
  }

  @Override
  public boolean countRequests(Runnable counter) {
    bucket.http().countRequests(counter);
    return true;
  }

  @Override
  public void close() {
    closed = true;
    bucket.http().abortAll();
    uploads.forEach(S3Upload::close);
    bucket.close();
  }
}
