package sh.crit.e2d.storage.s3.internal;

import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.spi.storage.ObjectNames;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.storage.s3.internal.S3Paging.Cursor;
import sh.crit.e2d.storage.s3.internal.S3Paging.Page;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/** Lists, reads and erases the object versions in a bucket that has S3 versioning. */
record S3Versions(S3Bucket bucket) implements OldVersions {
  /** The version ID of an object that was written while versioning was off. */
  private static final String NO_ID = "null";

  @Override
  public void list(String prefix, Consumer<Version> each) throws E2dException {
    String keys = bucket.location().folder() + prefix;
    Consumer<List<Version>> valid =
        page -> page.stream().filter(v -> ObjectNames.valid(v.name())).forEach(each);
    if (!S3Paging.readAll(from -> page(keys, from), valid)) {
      throw S3Paging.incomplete(bucket.location(), keys);
    }
  }

  private Page<Version> page(String keys, Cursor from) throws E2dException {
    ListObjectVersionsRequest request =
        ListObjectVersionsRequest.builder()
            .bucket(bucket.name())
            .prefix(keys)
            .encodingType(EncodingType.URL)
            .keyMarker(from.marker())
            .versionIdMarker(from.id())
            .build();
    ListObjectVersionsResponse page =
        call(keys, "s3:ListBucketVersions", s3 -> s3.listObjectVersions(request));
    List<Version> versions = versions(page);
    Optional<Cursor> last =
        S3Paging.last(versions).map(v -> new Cursor(bucket.location().folder() + v.name(), v.id()));
    return new Page<>(
        versions,
        S3Paging.isTruncated(page.isTruncated(), page.name(), versions.size(), page.maxKeys()),
        new Cursor(page.nextKeyMarker(), page.nextVersionIdMarker()).orAfter(last));
  }

  /**
   * Merges versions and delete markers, which the SDK returns separately. They are sorted by name,
   * newest first, and the sort is stable for equal times.
   */
  private List<Version> versions(ListObjectVersionsResponse page) {
    return Stream.concat(
            page.versions().stream()
                .map(v -> version(v.key(), v.versionId(), v.lastModified(), v.size(), false)),
            page.deleteMarkers().stream()
                .map(m -> version(m.key(), m.versionId(), m.lastModified(), 0, true)))
        .sorted(
            Comparator.comparing(Version::name)
                .thenComparing(Version::time, Comparator.reverseOrder()))
        .toList();
  }

  private Version version(String key, String id, Instant time, long size, boolean deletion) {
    String name = key.substring(bucket.location().folder().length());
    return new Version(name, Objects.requireNonNullElse(id, NO_ID), time, size, deletion);
  }

  @Override
  public InputStream read(Version version, long offset) throws E2dException {
    String key = bucket.location().key(version.name());
    try {
      return S3ObjectStream.open(bucket, key, Optional.of(version.id()), offset);
    } catch (E2dException e) {
      throw needing("s3:GetObjectVersion", key, e);
    }
  }

  @Override
  public Optional<Retention> retention() throws E2dException {
    String key = bucket.location().key(bucket.location().newest());
    BucketVersioningStatus status;
    try {
      status =
          call(
                  key,
                  "s3:GetBucketVersioning",
                  s3 -> s3.getBucketVersioning(r -> r.bucket(bucket.name())))
              .status();
    } catch (E2dException e) {
      if (Conditions.isUnknown(e)) {
        return Optional.empty();
      }
      throw e;
    }
    if (status == null) {
      return Optional.empty();
    }
    List<LifecycleRule> rules = rules();
    return Optional.of(
        new Retention(
            rules.stream()
                .map(LifecycleRule::noncurrentVersionExpiration)
                .filter(Objects::nonNull)
                // Treat a missing age as zero. MinIO accepts a rule that limits only the number of
                // versions.
                .map(expiry ->
                    Duration.ofDays(Objects.requireNonNullElse(expiry.noncurrentDays(), 0)))
                .min(Comparator.naturalOrder()),
            rules.stream()
                .map(LifecycleRule::expiration)
                .anyMatch(e -> e != null && Boolean.TRUE.equals(e.expiredObjectDeleteMarker()))));
  }

  /** Returns the lifecycle rules that apply to the backups. */
  List<LifecycleRule> rules() throws E2dException {
    String key = bucket.location().key(bucket.location().newest());
    try {
      return call(
              key,
              "s3:GetLifecycleConfiguration",
              s3 -> s3.getBucketLifecycleConfiguration(r -> r.bucket(bucket.name())))
          .rules()
          .stream()
          .filter(rule -> covers(rule, key))
          .toList();
    } catch (E2dException e) {
      if (e.code() == ErrorCode.NOT_FOUND || Conditions.isUnknown(e)) {
        return List.of();
      }
      throw e;
    }
  }

  /**
   * Whether a rule applies to full or incremental backups. A rule that filters by tags never does,
   * because backups have no tags.
   */
  // The deprecated prefix() is needed, because rules from before 2016, and those of some tools,
  // have their prefix outside of a filter.
  @SuppressWarnings("deprecation")
  private static boolean covers(LifecycleRule rule, String newest) {
    LifecycleRuleFilter filter =
        Objects.requireNonNullElse(rule.filter(), LifecycleRuleFilter.builder().build());
    boolean tags = filter.tag() != null || (filter.and() != null && !filter.and().tags().isEmpty());
    String prefix =
        Stream.of(
                rule.prefix(), filter.prefix(), filter.and() == null ? null : filter.and().prefix())
            .filter(Objects::nonNull)
            .reduce("", String::concat);
    return rule.status() == ExpirationStatus.ENABLED
        && !tags
        &&
        // The names in these folders begin with the year, hence the 2.
        Stream.of(newest + ".history/2", newest + ".deltas/2")
            .anyMatch(names -> names.startsWith(prefix) || prefix.startsWith(names));
  }

  @Override
  public Erasure erase(String name) throws E2dException {
    String key = bucket.location().key(name);
    Optional<HeadObjectResponse> head = bucket.head(key);
    String id = head.map(HeadObjectResponse::versionId).orElse(NO_ID);
    if (id.equals(NO_ID)) {
      return Erasure.UNVERSIONED;
    }
    try {
      bucket.call(key, s3 -> s3.deleteObject(r -> r.bucket(bucket.name()).key(key).versionId(id)));
      return Erasure.ERASED;
    } catch (E2dException e) {
      // Treat any rejection as a refused deletion, because MinIO answers 400 for a locked version.
      if (e.code() == ErrorCode.STORAGE_UNUSABLE && e.getCause() instanceof AwsServiceException) {
        return isMinio(head.orElseThrow()) ? Erasure.UNRELIABLE : Erasure.REFUSED;
      }
      throw e;
    }
  }

  /**
   * Whether the server is MinIO, where a refused deletion does not prove that versions are safe.
   * MinIO supports forced deletion, and lets a writer choose the ID and the time of a version.
   */
  private static boolean isMinio(HeadObjectResponse answer) {
    return answer.sdkHttpResponse().firstMatchingHeader("Server").orElse("").startsWith("MinIO");
  }

  private <T> T call(String key, String permission, Function<S3Client, T> request)
      throws E2dException {
    try {
      return bucket.call(key, request);
    } catch (E2dException e) {
      throw needing(permission, key, e);
    }
  }

  private E2dException needing(String permission, String key, E2dException e) {
    return S3Errors.isDenied(e)
        ? unusable(key, "access is denied; the credentials need " + permission, e)
        : e;
  }

  private E2dException unusable(String key, String why, Exception cause) {
    return S3Errors.make(ErrorCode.STORAGE_UNUSABLE, bucket.location(), key, why, cause);
  }
}
