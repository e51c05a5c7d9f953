package sh.crit.e2d.snapshot.internal.catalog;

import com.google.gson.JsonParseException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A store keeps a copy of its newest backup at a fixed name, the published name. This class finds
 * out which backup the object at that name is a copy of. A small pointer object gives the answer if
 * it refers to the published object's current version. Otherwise, the content is compared.
 */
record Published(Store store, BackupObjectNames names, CatalogCache cache) {
  private static final Logger LOG = LoggerFactory.getLogger(Published.class);
  private static final int ATTEMPTS = 3;

  private record Pointer(String id, String version) {}

  /** Returns the backup of which the object is a copy; empty if it is none of the given entries. */
  Optional<Entry> entry(StoredObject object, List<Entry> entries) throws E2dException {
    List<Entry> alike =
        entries.stream()
            .filter(e -> e.stored().bytes() == object.size() && e.isDescribed())
            .toList();
    if (alike.isEmpty()) {
      return Optional.empty();
    }
    Optional<Entry> found =
        pointer(object).flatMap(p -> alike.stream().filter(e -> e.id().equals(p.id())).findFirst());
    if (found.isPresent()) {
      return found;
    }
    String sha256 = sha256(object);
    return alike.stream().filter(e -> e.stored().sha256().equals(sha256)).findFirst();
  }

  /**
   * Whether the object is not a copy of an e2d backup. A copy of a deleted backup still counts as
   * e2d's if the pointer refers to it and the store has other backups.
   */
  boolean isForeign(StoredObject object, List<Entry> entries) throws E2dException {
    return entry(object, entries).isEmpty() && (entries.isEmpty() || pointer(object).isEmpty());
  }

  boolean isOurPlace() throws E2dException {
    return pointer().isPresent();
  }

  /**
   * Returns the ID of the backup that was published last. If the pointer stays unreadable, for
   * example because it was archived, returns empty so that a restore can still proceed.
   */
  Optional<String> id() throws E2dException {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        return pointer()
            .map(Pointer::id)
            .filter(id -> names.idOfSidecar(names.sidecar(id)).isPresent());
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE);
        LOG.debug("{}: cannot be read", store.url(names.pointer()), e);
      }
    }
    return Optional.empty();
  }

  /**
   * Records in the pointer which backup the object is a copy of, so that other nodes need not read
   * the whole object.
   */
  void point(StoredObject object, String id) {
    try {
      SmallObjects.write(
          store,
          names.pointer(),
          Gsons.COMPACT.toJson(new Pointer(id, object.version())),
          Condition.NONE);
    } catch (E2dException e) {
      LOG.warn("{} must be read completely the next time: {}", object.name(), e.getMessage());
    }
  }

  private Optional<Pointer> pointer(StoredObject to) throws E2dException {
    return pointer().filter(p -> to.version().equals(p.version()));
  }

  private Optional<Pointer> pointer() throws E2dException {
    try {
      return Optional.ofNullable(
          Gsons.COMPACT.fromJson(SmallObjects.read(store, names.pointer()), Pointer.class));
    } catch (JsonParseException e) {
      LOG.debug("{}: is not a pointer", store.url(names.pointer()), e);
      return Optional.empty();
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.NOT_FOUND);
      return Optional.empty();
    }
  }

  /** Returns the SHA-256 of the object, which is read once for each version. */
  String sha256(StoredObject object) throws E2dException {
    Optional<String> known = cache.content(object);
    if (known.isPresent()) {
      return known.get();
    }
    try (InputStream in = store.read(object.name(), 0);
        DigestInputStream digested = new DigestInputStream(in, Sha256.begin())) {
      long read = digested.transferTo(OutputStream.nullOutputStream());
      if (read != object.size()) {
        throw new EOFException("ends after " + read + " of " + object.size() + " bytes");
      }
      String sha256 = Sha256.hex(digested.getMessageDigest().digest());
      cache.content(object, sha256);
      return sha256;
    } catch (IOException e) {
      throw Failures.ofStore(SmallObjects.OPERATION, store.url(object.name()), "cannot be read", e);
    }
  }
}
