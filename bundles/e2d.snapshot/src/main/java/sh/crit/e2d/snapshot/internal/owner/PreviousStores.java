package sh.crit.e2d.snapshot.internal.owner;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.HomeMachine;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.ownership.record.Partner;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * Marks the stores that this node's cluster has left, so that nodes with an outdated configuration
 * do not restore outdated backups from them. Thread-safe.
 */
final class PreviousStores {
  private static final Logger LOG = LoggerFactory.getLogger(PreviousStores.class);
  private static final Duration RETRY = Duration.ofMinutes(1);

  /**
   * The attempts and their warning end after this time, because the store may have been deleted.
   */
  private static final Duration GIVE_UP = Duration.ofDays(1);

  private final KnownStore known;
  private final StoreSlot slot;
  private final ChunkStore chunks;
  private final Timing timing;
  private final SavedRecord<Owned> saved;
  private final AtomicBoolean marking = new AtomicBoolean();
  private volatile Optional<Duration> failingSince = Optional.empty();

  /** Maps the URL of each store to the machine on which this node last served as its owner. */
  private record Owned(Map<String, HomeMachine.At> stores) {
    Owned {
      stores = Map.copyOf(stores);
    }
  }

  PreviousStores(Path file, KnownStore known, StoreSlot slot, ChunkStore chunks, Timing timing) {
    this.slot = slot;
    this.known = known;
    this.chunks = chunks;
    this.timing = timing;
    this.saved = new SavedRecord<>(file, Owned.class, new Owned(Map.of()));
  }

  /**
   * Reports that the cluster serves as the owner of the first store, which has this listing and
   * record.
   */
  void owns(Participant me, Listing listing, Optional<OwnerRecord> record) {
    edit(stores -> stores.put(known.url(), me.place().machine()));
    if (slot.partner()
        .seen()
        .flatMap(Partner.Sighting::verdict)
        .equals(Optional.of(Ownership.Verdict.OWNER))) {
      edit(stores -> stores.put(slot.partnerUrl(), me.place().machine()));
    }
    Map<String, HomeMachine.At> left = new TreeMap<>(saved.get().stores());
    left.keySet()
        .removeIf(url -> url.equals(known.url()) || !me.hasLeft(url) || isPartner(url, record));
    if (!left.isEmpty()
        && listing.verifiedOf(HexId.parse(me.instance().cluster())).isPresent()
        && marking.compareAndSet(false, true)) {
      timing.once(Duration.ZERO, "marking the previous backup store", () -> markAll(me, left));
    }
  }

  /** Whether this or another member has the store as its second. */
  private boolean isPartner(String url, Optional<OwnerRecord> record) {
    String name = Partner.nameOf(url);
    return name.equals(slot.partner().name())
        || record.filter(read -> read.partners().containsValue(name)).isPresent();
  }

  private synchronized void edit(Consumer<Map<String, HomeMachine.At>> change) {
    Map<String, HomeMachine.At> stores = new HashMap<>(saved.get().stores());
    change.accept(stores);
    saved.set(new Owned(stores));
  }

  private void markAll(Participant me, Map<String, HomeMachine.At> left) {
    timing.after(RETRY, () -> marking.set(false));
    String problem = "";
    for (Map.Entry<String, HomeMachine.At> store : left.entrySet()) {
      try {
        mark(me, store.getKey(), store.getValue());
      } catch (E2dException e) {
        failingSince = failingSince.or(() -> Optional.of(timing.elapsed()));
        if (timing.elapsed().minus(failingSince.orElseThrow()).compareTo(GIVE_UP) < 0) {
          problem =
              e.getMessage()
                  + ". Nodes that are still configured with it would restore its outdated backups; make it writable, or correct their configuration. e2d retries for a day";
          continue;
        }
        LOG.warn("the previous backup store stays unmarked: {}", e.getMessage());
      }
      edit(stores -> stores.remove(store.getKey()));
    }
    known.status().recordResult(Topic.PREVIOUS_STORE, problem);
  }

  /** Nodes with the old configuration may have no key, if the old backups are not encrypted. */
  private ChunkStore inFormOf(Listing old) {
    BackupFormat plain =
        BackupFormat.unpadded(chunks.form().family(), false, chunks.form().packing());
    return old.head().flatMap(Entry::seal).isPresent()
        ? chunks
        : new ChunkStore(chunks.keys(), plain, chunks.spool());
  }

  /** The new URL has no credentials, because the configuration refuses them. */
  private void mark(Participant me, String url, HomeMachine ownedAt) throws E2dException {
    try (Catalog old =
        new Catalog(known.stores().openUrl(url), new CatalogCache(), () -> Viewpoint.NONE)) {

      Listing listing = old.listing();
      Optional<OwnerRecord.History> history = listing.history();
      OwnerObject object = new OwnerObject(inFormOf(listing));
      Optional<OwnerRecord> stored = object.read(old);
      Optional<OwnerRecord> marked =
          history.flatMap(h -> OwnerRecord.inForce(stored, h).leftBy(me, ownedAt, known.url()));
      if (marked.isPresent()) {
        object.write(old, marked.get());
        LOG.info("{} now says that this cluster has moved to {}", url, known.url());
      }
    }
  }
}
