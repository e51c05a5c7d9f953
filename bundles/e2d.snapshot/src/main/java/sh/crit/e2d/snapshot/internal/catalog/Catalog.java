package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * The backups of one store. A history folder holds all retained backups, each described by a JSON
 * object, its sidecar. A copy of the newest backup is stored at a fixed name, the published name. A
 * sidecar is written after its backup was read back, and is deleted before its backup, so a backup
 * with a sidecar is complete.
 *
 * <p>Thread-safe while the store is open.
 */
public final class Catalog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
  private static final int ATTEMPTS = 3;

  private final Store store;
  private final BackupObjectNames names;
  private final CatalogCache cache;
  private final Supplier<Viewpoint> viewpoint;
  private final Published published;
  private final Sidecar sidecar;
  private volatile CheckListener checks = (base, chunks) -> chunk -> {};

  /** A listener for the progress of checking incremental backups (chunks) in this catalog. */
  public interface CheckListener {
    /**
     * Receives the chunks that will be checked, and returns a callback to call after each chunk.
     */
    Consumer<StoredObject> checking(Entry base, List<StoredObject> chunks);
  }

  /** Opens the catalog of a store. The caller must close the catalog. */
  public interface Opening {
    Catalog open() throws E2dException;
  }

  /**
   * @param cache the cache of this store; may be reused when the store is opened again
   */
  public Catalog(Store store, CatalogCache cache) {
    this(store, cache, () -> Viewpoint.NONE);
  }

  public Catalog(Store store, CatalogCache cache, Supplier<Viewpoint> viewpoint) {
    this.viewpoint = viewpoint;
    this.store = store;
    this.names = new BackupObjectNames(store.newest());
    this.cache = cache;
    this.published = new Published(store, names, cache);
    this.sidecar = new Sidecar(store, names);
  }

  public BackupObjectNames names() {
    return names;
  }

  public Viewpoint viewpoint() {
    return viewpoint.get();
  }

  public CheckListener checks() {
    return checks;
  }

  public void reportChecksTo(CheckListener listener) {
    checks = listener;
  }

  public Store store() {
    return store;
  }

  /** The URL of the published name, for messages. */
  public String url() {
    return store.url(names.newest());
  }

  @Override
  public void close() {
    store.close();
  }

  /**
   * Reads the whole catalog. A problem with one backup does not prevent the others from being
   * returned.
   *
   * @throws E2dException when the store cannot be reached
   */
  public Listing listing() throws E2dException {
    // Look up the published copy first, so that the later listing includes the sidecar of its
    // original.
    Optional<StoredObject> there = store.find(names.newest());
    return listing(there, new HistoryFolder(store, names).listed());
  }

  /**
   * Reads the catalog for a restore, including backups that an eventually consistent store does not
   * list yet. This takes a few more requests.
   */
  public Listing confirmedListing() throws E2dException {
    Optional<StoredObject> there = store.find(names.newest());
    return listing(there, new HistoryFolder(store, names).confirmed(published));
  }

  /** Returns the ID of the backup that was published last, even if that backup no longer exists. */
  public Optional<String> lastPublished() throws E2dException {
    return published.id();
  }

  private Listing listing(Optional<StoredObject> there, Map<String, StoredObject> history)
      throws E2dException {
    cache.keepOnly(new HashSet<>(history.values()));
    List<Entry> entries = new ArrayList<>();
    List<String> broken = new ArrayList<>();
    Set<String> described = new HashSet<>();
    for (StoredObject object : history.values()) {
      Optional<String> id = names.idOfSidecar(object.name());
      if (id.isPresent()) {
        CatalogCache.Read read = read(object, id.get());
        read.problem().ifPresent(broken::add);
        if (read.entry().isPresent()) {
          described.add(id.get());
          complete(read.entry().get(), history, there, broken).ifPresent(entries::add);
        }
      } else if (names.isKept(object.name())) {
        broken.add(kept(object));
      }
    }
    entries.sort(Entry.LATEST_FIRST);
    List<Entry> all = new ArrayList<>(Timeline.numbered(entries, head(there, entries)));
    List<StoredObject> orphans = new ArrayList<>();
    for (StoredObject object : history.values()) {
      Optional<String> id = names.idOfObject(object.name()).filter(i -> !described.contains(i));
      if (id.isPresent() && history.containsKey(names.sidecar(id.get()))) {
        addUndescribed(all, id.get(), object);
      } else if (id.isPresent() || isLeftNote(object, history)) {
        orphans.add(object);
      }
    }
    Listing listing = new Listing(there, all, broken, orphans, viewpoint());
    cache.listed(listing);
    return listing;
  }

  private boolean isLeftNote(StoredObject object, Map<String, StoredObject> history) {
    return names
        .idOfUsersNote(object.name())
        .filter(id -> !history.containsKey(names.sidecar(id)))
        .isPresent();
  }

  /** Reads the sidecar of a backup, even if the backup's data object is missing. */
  public Optional<Entry> description(String id) throws E2dException {
    Optional<StoredObject> object = store.find(names.sidecar(id));
    return object.isEmpty() ? Optional.empty() : description(object.get(), id);
  }

  /** Returns the content of a sidecar, even if its backup is missing. */
  Optional<Entry> description(StoredObject object, String id) throws E2dException {
    return read(object, id).entry();
  }

  /**
   * Returns the published backup if no sidecar specifies a timeline, because only then is it needed
   * to assign timelines to the backups. Otherwise returns empty.
   */
  private Optional<Entry> head(Optional<StoredObject> there, List<Entry> entries)
      throws E2dException {
    boolean counts = entries.stream().noneMatch(e -> e.origin().timeline().isWritten());
    return counts && there.isPresent() ? published.entry(there.get(), entries) : Optional.empty();
  }

  /**
   * Adds a backup whose sidecar cannot be read. The backup is assumed to belong to the same cluster
   * as the backup before it.
   */
  private static void addUndescribed(List<Entry> all, String id, StoredObject object) {
    Entry alone = Entry.undescribed(id, object, Optional.empty());
    int at = 0;
    while (at < all.size() && Entry.LATEST_FIRST.compare(all.get(at), alone) < 0) {
      at++;
    }
    int next = Math.min(at, all.size() - 1);
    Optional<Entry> like = next < 0 ? Optional.empty() : Optional.of(all.get(next));
    all.add(at, Entry.undescribed(id, object, like));
  }

  private String kept(StoredObject object) {
    if (object.name().equals(names.rescueMarker())) {
      return store.url(object.name())
          + ": the rescue into this store is incomplete; repeat it before you restore, or delete this object to accept the loss";
    }
    return ("%s: was found at %s and could not be read; backups continue, and it is kept until you"
            + " delete it")
        .formatted(store.url(object.name()), url());
  }

  /**
   * Finds a backup.
   *
   * @param id the ID of a backup, which may be another tool's backup at the published name; empty
   *     for the newest backup
   * @throws E2dException NOT_FOUND if there is no such backup
   */
  public Entry find(Listing listing, String id) throws E2dException {
    if (id.isEmpty() && listing.best().isPresent()) {
      return listing.best().get();
    }
    if (!id.isEmpty() && !BackupObjectNames.isForeign(id)) {
      return listing.entry(id).orElseThrow(() -> missing(id));
    }
    Optional<StoredObject> object = foreign(listing);
    if (object.isPresent()) {
      boolean any = id.isEmpty() || id.equals(BackupObjectNames.FOREIGN_ID);
      Entry found =
          any ? Entry.foreign(BackupObjectNames.FOREIGN_ID, object.get()) : lasting(object.get());
      if (any || found.id().equals(id)) {
        return found;
      }
    }
    // Another tool's backup may have been added to the history under a new ID, so search by its
    // content.
    return listing.entries().stream()
        .filter(e -> e.isDescribed() && BackupObjectNames.foreignId(e.stored().sha256()).equals(id))
        .findFirst()
        .orElseThrow(() -> missing(id));
  }

  /**
   * Returns an entry for another tool's backup. Its ID is derived from the content, so it cannot
   * refer to a different object that is later stored at the same name.
   */
  public Entry lasting(StoredObject foreign) throws E2dException {
    return Entry.foreign(BackupObjectNames.foreignId(published.sha256(foreign)), foreign);
  }

  /** The object at the published name, unless it is a copy of one of our backups. */
  public Optional<StoredObject> foreign(Listing listing) throws E2dException {
    Optional<StoredObject> there = listing.published();
    return there.isPresent() && published.isForeign(there.get(), listing.entries())
        ? there
        : Optional.empty();
  }

  public boolean isPublished(Listing listing, Entry entry) throws E2dException {
    return listing.published().isPresent()
        && published.entry(listing.published().get(), List.of(entry)).isPresent();
  }

  /** Whether an e2d node has ever published a backup in this store. */
  public boolean isOurPlace() throws E2dException {
    return published.isOurPlace();
  }

  private CatalogCache.Read read(StoredObject object, String id) throws E2dException {
    Optional<CatalogCache.Read> known = cache.sidecar(object);
    if (known.isPresent()) {
      return known.get();
    }
    CatalogCache.Read read;
    try {
      read = new CatalogCache.Read(Optional.of(sidecar.read(id)), Optional.empty());
    } catch (E2dException e) {
      read = new CatalogCache.Read(Optional.empty(), Optional.of(e.getMessage()));
      if (!Failures.isDamage(e)) {
        Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE, ErrorCode.NOT_FOUND);
        // Only this sidecar is unreadable, perhaps temporarily, so the result is not cached.
        return read;
      }
    }
    cache.remember(object, read);
    return read;
  }

  /**
   * Returns the entry if its data object exists and has the right size. Otherwise adds the problem
   * to {@code broken}, and returns an entry for the backup's published copy, if there is one.
   */
  private Optional<Entry> complete(
      Entry entry,
      Map<String, StoredObject> history,
      Optional<StoredObject> there,
      List<String> broken)
      throws E2dException {
    StoredObject object = history.get(entry.object());
    if (object != null && object.size() == entry.stored().bytes()) {
      return Optional.of(entry);
    }
    String url = store.url(entry.object());
    String what =
        object == null
            ? store.url(names.sidecar(entry.id())) + ": its backup " + url + " is missing"
            : url + ": has " + object.size() + " bytes instead of " + entry.stored().bytes();
    boolean copied = there.isPresent() && published.entry(there.get(), List.of(entry)).isPresent();
    broken.add(what + (copied ? "; its published copy is complete" : "; it is not used"));
    return copied ? Optional.of(entry.at(names.newest())) : Optional.empty();
  }

  /** Adds a backup whose data is completely stored, by writing its sidecar. */
  public void add(Entry entry) throws E2dException {
    add(entry, Condition.ABSENT);
  }

  /** Writes the sidecar of a backup, replacing an existing one if the condition allows that. */
  public void add(Entry entry, Condition condition) throws E2dException {
    sidecar.write(entry, condition);
  }

  /**
   * Records in its sidecar that a backup was read and is intact. Nothing is recorded for another
   * tool's backup. If the sidecar cannot be written, the backup still counts as intact.
   *
   * @param proof a function that adds the result of the check to the entry
   * @param progress receives a message if the result cannot be recorded
   * @return the updated entry
   */
  public Entry recordGood(Entry entry, UnaryOperator<Entry> proof, Consumer<String> progress)
      throws E2dException {
    if (entry.isForeign()) {
      return proof.apply(entry);
    }
    try {
      return update(entry.id(), proof);
    } catch (E2dException e) {
      Failures.rethrowUnless(e, ErrorCode.STORAGE_UNUSABLE, ErrorCode.UNREACHABLE);
      String note =
          "backup %s is intact, but this could not be recorded: %s"
              .formatted(entry.id(), e.getMessage());
      LOG.warn(note);
      progress.accept(note);
      return proof.apply(entry);
    }
  }

  /** Runs a check of a backup. If the check finds damage, the backup is marked as damaged. */
  public <T> T recordingDamage(Entry entry, Failures.Attempt<T> check) throws E2dException {
    try {
      return check.run();
    } catch (E2dException e) {
      if (!entry.isForeign() && e.code() == ErrorCode.SNAPSHOT_DAMAGED) {
        recordDamage(entry, found -> found.failed(e.getMessage()));
      }
      throw e;
    }
  }

  /** Records what is wrong with a backup. A failure to do so is only logged. */
  public void recordDamage(Entry entry, UnaryOperator<Entry> finding) {
    try {
      update(entry.id(), finding);
    } catch (E2dException e) {
      LOG.warn(
          "backup {} is damaged, but this could not be recorded: {}", entry.id(), e.getMessage());
    }
  }

  /**
   * Changes a sidecar, and retries if it is changed concurrently.
   *
   * @throws E2dException NOT_FOUND when the backup was deleted meanwhile
   */
  public Entry update(String id, UnaryOperator<Entry> change) throws E2dException {
    String name = names.sidecar(id);
    for (int attempt = 1; ; attempt++) {
      StoredObject there = store.find(name).orElseThrow(() -> missing(id));
      Entry entry = change.apply(sidecar.read(id));
      try {
        sidecar.write(entry, Condition.unchanged(there));
        return entry;
      } catch (E2dException e) {
        if (e.code() != ErrorCode.PRECONDITION_FAILED || attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Deletes a backup and its incremental backups, but not its published copy. */
  public void remove(Entry entry) throws E2dException {
    store.delete(names.sidecar(entry.id()));
    store.delete(entry.object());
    deleteChain(entry.id());
  }

  /** Deletes the incremental backups of a deleted backup, the last one first. */
  public void deleteChain(String base) throws E2dException {
    List<StoredObject> chain = store.list(names.changes(base));
    for (int i = chain.size() - 1; i >= 0; i--) {
      if (names.place(chain.get(i).name()).isPresent()) {
        store.delete(chain.get(i).name());
      }
    }
  }

  /** Deletes incremental backups that are over a day old and whose full backup no longer exists. */
  public void deleteOrphans(Listing listing, Instant now) throws E2dException {
    Map<String, Boolean> gone = new HashMap<>();
    for (StoredObject object : store.list(names.changes())) {
      Optional<BackupObjectNames.Place> place = names.place(object.name());
      if (place.isEmpty() || !RetentionPolicy.abandoned(object.modified(), now)) {
        continue;
      }
      String base = place.get().base();
      if (!gone.containsKey(base)) {
        // Checks for the sidecar too, because the listing may omit a backup whose sidecar is
        // temporarily unreadable.
        gone.put(base, listing.entry(base).isEmpty() && store.find(names.sidecar(base)).isEmpty());
      }
      if (gone.get(base)) {
        store.delete(object.name());
        LOG.info("{} is deleted: its backup no longer exists", store.url(object.name()));
      }
    }
  }

  /**
   * Deletes the remains of an incomplete backup, even if the thread was interrupted. The sidecar is
   * deleted first; it may exist even though its write reported a failure.
   */
  public void giveUp(String id, String object) {
    boolean interrupted = Thread.interrupted();
    try {
      store.delete(names.sidecar(id));
      store.delete(object);
    } catch (E2dException e) {
      LOG.warn(
          "remains of backup {} could not be deleted; pruning will delete them: {}",
          id,
          e.getMessage());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Copies a backup to the published name.
   *
   * @throws E2dException PRECONDITION_FAILED if the object at that name has changed since the
   *     listing
   */
  public void publish(Listing listing, Entry entry) throws E2dException {
    Condition condition = listing.published().map(Condition::unchanged).orElse(Condition.ABSENT);
    published.point(store.copy(entry.object(), names.newest(), condition), entry.id());
  }

  /** The error for an id that no backup has. */
  public E2dException missing(String id) {
    String which = id.isEmpty() ? "" : " '" + id + "'";
    return new E2dException(
        ErrorCode.NOT_FOUND, "snapshot.catalog", id, url() + ": has no backup" + which);
  }
}
