package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.UserChanges;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainTail;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.SealedText;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.restore.BackupOffers;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.storage.Condition;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/** Gives a standby cluster, or its primary, access to any backup store by URL. Thread-safe. */
public final class StandbyStores implements Replication {

  private final BackupSettings settings;
  private final Stores stores;
  private final ChunkStore chunks;
  private final BackupOffers own;
  private final MemberUsers users;
  private final Optional<Recorder> recorder;
  private final Function<String, KnownStore> known;
  private final Map<String, Backups> backups = new ConcurrentHashMap<>();
  private final Map<String, KnownStore> followed = new ConcurrentHashMap<>();
  private final Map<String, Note> notes = new ConcurrentHashMap<>();

  /**
   * The key of each store whose cluster uses encryption, by URL. Notes (the small objects that a
   * standby and its primary exchange) are encrypted with it, because such a cluster ignores plain
   * ones, and may lack this node's current key.
   */
  private final Map<String, Optional<String>> encrypted = new ConcurrentHashMap<>();

  public StandbyStores(
      BackupSettings settings,
      Stores stores,
      ChunkStore chunks,
      BackupOffers own,
      MemberUsers users,
      Optional<Recorder> recorder,
      Timing clock) {
    this.recorder = recorder;
    this.settings = settings;
    this.stores = stores;
    this.chunks = chunks;
    this.own = own;
    this.users = users;
    this.known = url -> KnownStore.of(url, stores, settings, clock);
  }

  @Override
  public Backups backups(String url) {
    return backups.computeIfAbsent(url, any -> own.at(known.apply(url), chunks));
  }

  @Override
  public Duration deltaInterval() {
    return settings.deltaInterval();
  }

  @Override
  public void flush(long revision) {
    recorder.ifPresent(present -> present.flush(revision));
  }

  /** Returns the object names of the notes in a store. */
  static List<String> notes(Store store) throws E2dException {
    return store.list(object(store, "")).stream().map(StoredObject::name).toList();
  }

  private static String object(Store store, String name) {
    return store.newest() + ".standby/" + name;
  }

  @Override
  public Optional<Note> read(String url, String name) throws E2dException {
    try (Store store = stores.open(url)) {
      String object = object(store, name);
      String whole = store.url(object);
      Optional<String> version = store.find(object).map(StoredObject::version);
      if (version.isEmpty()) {
        return Optional.empty();
      }
      Note note = notes.get(whole);
      if (note == null || !note.version().equals(version.get())) {
        note = new Note(text(url, store, object), version.get());
        notes.put(whole, note);
      }
      return Optional.of(note);
    }
  }

  private String text(String url, Store store, String object) throws E2dException {
    SealedText read = SealedText.read(chunks, store, object);
    if (read.sealed()) {
      encrypted.put(url, read.keyId());
    }
    return read.text();
  }

  @Override
  public void write(String url, String name, String text, Condition condition) throws E2dException {
    try (Store store = stores.open(url)) {
      Optional<String> keyId =
          url.equals(settings.url())
              ? Optional.empty()
              : encrypted.getOrDefault(url, Optional.empty());
      new SealedText(text, encrypted.containsKey(url), keyId)
          .write(chunks, store, object(store, name), condition);
    }
  }

  @Override
  public History history(String url, String backup) throws E2dException {
    return ChainTail.history(entry(url, backup));
  }

  @Override
  public long term(String url, String backup) throws E2dException {
    return entry(url, backup).origin().term();
  }

  private Entry entry(String url, String backup) throws E2dException {
    try (Catalog catalog = known.apply(url).open()) {
      Entry entry = catalog.find(catalog.confirmedListing(), PointId.parse(backup).id());
      entry.seal().ifPresent(format -> encrypted.putIfAbsent(url, entry.report().keyId()));
      return entry;
    }
  }

  @Override
  public long ownUsers() {
    return users.version();
  }

  @Override
  public Users users(String url) throws E2dException {
    try (Catalog catalog = followed.computeIfAbsent(url, known).open()) {
      Optional<Entry> newest = catalog.listing().best();
      return newest.isEmpty()
          ? new Users(0, 0)
          : new Users(
              newest.get().origin().authVersion(), UserChanges.latest(catalog, newest.get()));
    }
  }

  @Override
  public Tail tail(String url, History history) {
    return new ChainTail(
        known.apply(url)::open, chunks, history, settings.inheritance(), InstantSource.system());
  }
}
