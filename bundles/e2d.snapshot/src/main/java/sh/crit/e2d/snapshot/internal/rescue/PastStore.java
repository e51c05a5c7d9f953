package sh.crit.e2d.snapshot.internal.rescue;

import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.store.ReadingStore;
import sh.crit.e2d.spi.storage.OldVersions;
import sh.crit.e2d.spi.storage.OldVersions.Version;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * A read-only view of a versioned store as it was just before a given time. The view is consistent,
 * because a crash at that time would have left the same content, and e2d orders its writes to
 * tolerate a crash. The view holds one entry for each object that existed then, however many
 * versions there are.
 */
final class PastStore implements ReadingStore {
  private final Store store;
  private final OldVersions versions;
  private final Instant time;
  private final NavigableMap<String, Version> objects = new TreeMap<>();

  /** The read errors by object name, kept so that listing and copying get the same result. */
  private final Map<String, E2dException> failed = new ConcurrentHashMap<>();

  private Optional<Instant> oldest = Optional.empty();
  private Optional<Version> candidate = Optional.empty();

  /**
   * @param time the time of the view; must be a whole second, because Amazon S3 truncates the
   *     timestamps of versions to seconds
   */
  PastStore(Store store, OldVersions versions, Instant time) {
    this.store = store;
    this.versions = versions;
    this.time = time;
  }

  /** Adds the objects whose names have this prefix to the view, which is initially empty. */
  void add(String prefix) throws E2dException {
    versions.list(prefix, this::consider);
    settle();
  }

  /**
   * Returns the time of the oldest version that was seen, even if it is after the requested time.
   */
  Optional<Instant> oldest() {
    return oldest;
  }

  private void consider(Version version) {
    oldest =
        oldest
            .filter(known -> known.isBefore(version.time()))
            .or(() -> Optional.of(version.time()));
    if (candidate.filter(best -> !best.name().equals(version.name())).isPresent()) {
      settle();
    }
    if (version.time().isBefore(time) && candidate.map(c -> follows(version, c)).orElse(true)) {
      candidate = Optional.of(version);
    }
  }

  /**
   * Whether {@code one} is later than {@code other}. Within the same second, a write counts as
   * later than a deletion, because keeping an object too long does no harm.
   */
  private static boolean follows(Version one, Version other) {
    return one.time().isAfter(other.time())
        || (one.time().equals(other.time()) && other.deletion() && !one.deletion());
  }

  private void settle() {
    candidate.filter(best -> !best.deletion()).ifPresent(best -> objects.put(best.name(), best));
    candidate = Optional.empty();
  }

  @Override
  public Store store() {
    return store;
  }

  @Override
  public Optional<StoredObject> find(String name) {
    return Optional.ofNullable(objects.get(name)).map(PastStore::object);
  }

  @Override
  public List<StoredObject> list(String prefix) {
    return objects.subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
        .map(PastStore::object)
        .toList();
  }

  private static StoredObject object(Version version) {
    return new StoredObject(version.name(), version.size(), version.time(), version.id());
  }

  @Override
  public InputStream read(String name, long offset) throws E2dException {
    Version version = objects.get(name);
    if (version == null) {
      throw Failures.about(ErrorCode.NOT_FOUND, Rescuer.OPERATION, url(name), "did not exist then");
    }
    if (failed.containsKey(name)) {
      throw failed.get(name);
    }
    try {
      return versions.read(version, offset);
    } catch (E2dException e) {
      failed.put(name, unreadable(name, e));
      throw failed.get(name);
    }
  }

  /**
   * Returns the error for one version that cannot be read. It includes the version ID, which is
   * needed to restore the version from an archive.
   *
   * @throws E2dException UNREACHABLE or CANCELLED if the failure is not limited to that version
   */
  E2dException unreadable(String name, E2dException cause) throws E2dException {
    if (cause.code() == ErrorCode.CANCELLED || Thread.currentThread().isInterrupted()) {
      throw withCode(ErrorCode.CANCELLED, cause, "");
    }
    try {
      store.list(name);
    } catch (E2dException e) {
      throw withCode(ErrorCode.UNREACHABLE, e, "");
    }
    return withCode(ErrorCode.STORAGE_UNUSABLE, cause, " (version " + objects.get(name).id() + ")");
  }

  private static E2dException withCode(ErrorCode code, E2dException e, String suffix) {
    return new E2dException(code, Rescuer.OPERATION, e.subject(), e.getMessage() + suffix, e);
  }

  /** Does nothing, because the caller that opened the underlying store closes it. */
  @Override
  public void close() {}
}
