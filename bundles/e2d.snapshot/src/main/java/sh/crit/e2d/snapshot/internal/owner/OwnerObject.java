package sh.crit.e2d.snapshot.internal.owner;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.RestoreTrace;
import sh.crit.e2d.ownership.record.OwnerBookmark;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.SealedText;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Reads and writes {@code owner.json}, the record of which cluster owns the backup store. The
 * object is downloaded only when it has changed. Not thread-safe.
 */
public final class OwnerObject {
  private static final Logger LOG = LoggerFactory.getLogger(OwnerObject.class);

  private final ChunkStore chunks;
  private Optional<StoredObject> object = Optional.empty();
  private Optional<OwnerRecord> record = Optional.empty();
  private Optional<String> keyId = Optional.empty();
  private String content = "";

  /** A record with its {@linkplain OwnerBookmark#content stored form}. */
  record Stored(OwnerRecord record, String content) {}

  public OwnerObject(ChunkStore chunks) {
    this.chunks = chunks;
  }

  public static String name(Catalog catalog) {
    return catalog.names().folder() + "owner.json";
  }

  /** Returns the record; empty if it is missing, damaged or not authentic. */
  public Optional<OwnerRecord> read(Catalog catalog) throws E2dException {
    Optional<StoredObject> now = catalog.store().find(name(catalog));
    if (!now.equals(object) || record.isEmpty()) {
      keyId = Optional.empty();
      record = now.isEmpty() ? Optional.empty() : download(catalog);
      object = now;
    }
    return record;
  }

  /** Returns the record that was read last, unless this node has since replaced it. */
  Optional<Stored> last() {
    return record.map(read -> new Stored(read, content));
  }

  private Optional<OwnerRecord> download(Catalog catalog) throws E2dException {
    try {
      byte[] bytes = SealedText.download(catalog.store(), name(catalog));
      content = OwnerBookmark.encode(bytes);
      SealedText read = SealedText.open(chunks, catalog.store().url(name(catalog)), bytes);
      keyId = read.keyId();
      return Optional.ofNullable(Gsons.COMPACT.fromJson(read.text(), OwnerRecord.class));
    } catch (E2dException e) {
      if (!Failures.isDamage(e) && !Failures.isAboutKey(e)) {
        Failures.rethrowUnless(e, ErrorCode.NOT_FOUND, ErrorCode.STORAGE_UNUSABLE);
      }
      LOG.debug("the record of the store's owner cannot be opened", e);
    } catch (RuntimeException e) {
      // Gson has no specific exception type for failures in a record's constructor.
      LOG.debug("the record of the store's owner is damaged", e);
    }
    return Optional.empty();
  }

  /**
   * Replaces the record that was read last. The new record keeps the encryption and the key of the
   * old one. Other clusters query the owner through this record, and the owner would ignore a query
   * that is unencrypted or has an unknown key.
   */
  void write(Catalog catalog, OwnerRecord next) throws E2dException {
    record = Optional.empty();
    new SealedText(Gsons.COMPACT.toJson(next) + "\n", keyId.isPresent(), keyId)
        .write(
            chunks,
            catalog.store(),
            name(catalog),
            object.map(Condition::unchanged).orElse(Condition.ABSENT));
  }

  /** Returns the store's evidence, if any, that a restored cluster has replaced the given one. */
  public RestoreTrace trace(Catalog catalog, Listing listing, ClusterInstance cluster)
      throws E2dException {
    Optional<OwnerRecord> stored = read(catalog);
    return listing
        .history()
        .map(history -> OwnerRecord.inForce(stored, history).trace(cluster, history))
        .orElse(RestoreTrace.NONE);
  }
}
