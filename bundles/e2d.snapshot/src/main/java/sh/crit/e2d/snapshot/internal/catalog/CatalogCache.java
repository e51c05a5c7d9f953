package sh.crit.e2d.snapshot.internal.catalog;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Caches what was read from one backup store. Entries are keyed by object name and version, so they
 * cannot become outdated. Thread-safe.
 */
public final class CatalogCache {
  /** The content of a sidecar (the JSON that describes a backup), or why it cannot be read. */
  record Read(Optional<Entry> entry, Optional<String> problem) {}

  private record Key(String name, String version) {
    static Key of(StoredObject object) {
      return new Key(object.name(), object.version());
    }
  }

  private final Map<Key, Read> sidecars = new ConcurrentHashMap<>();
  private final Map<Key, String> contents = new ConcurrentHashMap<>();

  private volatile Optional<Entry> newest = Optional.empty();

  /** Returns the backup that a restore would have used at the last listing. */
  public Optional<Entry> newest() {
    return newest;
  }

  void listed(Listing listing) {
    newest = listing.best();
  }

  Optional<Read> sidecar(StoredObject object) {
    return Optional.ofNullable(sidecars.get(Key.of(object)));
  }

  void remember(StoredObject object, Read read) {
    sidecars.put(Key.of(object), read);
  }

  void keepOnly(Set<StoredObject> there) {
    sidecars.keySet().retainAll(there.stream().map(Key::of).collect(Collectors.toSet()));
  }

  /** Returns the cached SHA-256 of the published object, the store's copy of its newest backup. */
  Optional<String> content(StoredObject published) {
    return Optional.ofNullable(contents.get(Key.of(published)));
  }

  void content(StoredObject published, String sha256) {
    contents.clear();
    contents.put(Key.of(published), sha256);
  }

  /** Forgets the SHA-256 of the published object, so that the object is read again. */
  public void forgetPublished() {
    contents.clear();
  }
}
