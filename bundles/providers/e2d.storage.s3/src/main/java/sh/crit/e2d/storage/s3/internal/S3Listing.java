package sh.crit.e2d.storage.s3.internal;

import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.storage.ObjectNames;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.storage.s3.internal.S3Paging.Cursor;
import sh.crit.e2d.storage.s3.internal.S3Paging.Page;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Lists the objects with a prefix. If the server does not support pagination for ListObjectsV2, as
 * DigitalOcean documents for Spaces, the listing starts over with the older ListObjects. Paging by
 * {@code start-after} is no alternative, because such servers may ignore that too.
 *
 * <p>The server is asked to URL-encode the keys, because a control character in one key would make
 * the whole page unreadable.
 */
record S3Listing(S3Bucket bucket, String prefix, int pageSize) {
  List<StoredObject> objects() throws E2dException {
    Map<String, StoredObject> found = new TreeMap<>();
    Consumer<List<S3Object>> collect =
        page ->
            page.stream()
                .filter(o -> ObjectNames.valid(name(o)))
                .forEach(o -> found.put(name(o), object(o)));
    if (!S3Paging.readAll(this::byToken, collect)) {
      found.clear();
      if (!S3Paging.readAll(this::byMarker, collect)) {
        throw S3Paging.incomplete(bucket.location(), keys());
      }
    }
    return List.copyOf(found.values());
  }

  private Page<S3Object> byToken(Cursor from) throws E2dException {
    ListObjectsV2Response page =
        bucket.call(
            keys(),
            s3 ->
                s3.listObjectsV2(r ->
                    r.bucket(bucket.name())
                        .prefix(keys())
                        .encodingType(EncodingType.URL)
                        .maxKeys(pageSize)
                        .continuationToken(from.marker())));
    Cursor next = new Cursor(page.nextContinuationToken(), null);
    boolean truncated =
        S3Paging.isTruncated(
            page.isTruncated(), page.name(), page.contents().size(), page.maxKeys());
    return new Page<>(page.contents(), truncated || next.marker() != null, next);
  }

  private Page<S3Object> byMarker(Cursor from) throws E2dException {
    ListObjectsResponse page =
        bucket.call(
            keys(),
            s3 ->
                s3.listObjects(r ->
                    r.bucket(bucket.name())
                        .prefix(keys())
                        .encodingType(EncodingType.URL)
                        .maxKeys(pageSize)
                        .marker(from.marker())));
    return new Page<>(
        page.contents(),
        S3Paging.isTruncated(
            page.isTruncated(), page.name(), page.contents().size(), page.maxKeys()),
        new Cursor(
            S3Paging.last(page.contents()).map(S3Object::key).orElse(page.nextMarker()), null));
  }

  private String keys() {
    return bucket.location().folder() + prefix;
  }

  private String name(S3Object found) {
    return found.key().substring(bucket.location().folder().length());
  }

  private StoredObject object(S3Object found) {
    return new StoredObject(
        name(found),
        found.size(),
        // Truncate to seconds, so that the time matches the less precise one in a HEAD response.
        found.lastModified().truncatedTo(ChronoUnit.SECONDS),
        S3Bucket.version(found.eTag(), found.lastModified()));
  }
}
