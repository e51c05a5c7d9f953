package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.ownership.record.OwnerProtocol;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.StoreContact;

/**
 * Gives the ownership protocol access to the store's owner record and list of backups. An ownership
 * check costs only one request while the record is unchanged, because listings that were made for
 * the node's status are reused. Not thread-safe.
 */
final class StoreLedger {
  private final OwnerObject object;
  private final Timing timing;
  private final StoreContact contact;
  private volatile Optional<Seen> seen = Optional.empty();
  private Optional<List<Object>> listedFor = Optional.empty();

  private record Seen(Listing listing, Duration when) {}

  StoreLedger(ChunkStore chunks, Timing timing, StoreContact contact) {
    this.contact = contact;
    this.object = new OwnerObject(chunks);
    this.timing = timing;
  }

  /** Caches a listing that was made for another purpose. May be called from any thread. */
  void saw(Listing listing) {
    seen = Optional.of(new Seen(listing, timing.elapsed()));
  }

  Optional<OwnerObject.Stored> last() {
    return object.last();
  }

  boolean hasListing() {
    return seen.isPresent();
  }

  /** The access to the store during one ownership check. */
  final class Transaction implements OwnerProtocol.Ledger {
    private final Catalog catalog;
    private final Duration maxAge;
    private Optional<OwnerRecord> record = Optional.empty();
    private boolean unused;

    Transaction(Catalog catalog, Duration maxAge) {
      this.catalog = catalog;
      this.maxAge = maxAge;
    }

    /**
     * Reads the owner record, and returns a listing that is consistent with it.
     *
     * @param timed whether the protocol must read the record again instead of reusing this read,
     *     because it measures how long the read takes
     */
    Listing open(boolean timed) throws E2dException {
      record = object.read(catalog);
      unused = !timed;
      contact.lists();
      Optional<List<Object>> before = listedFor;
      Listing listing = list();
      contact.succeeded(before.isPresent() && !before.equals(listedFor));
      return listing;
    }

    private Listing list() throws E2dException {
      Optional<List<Object>> claim =
          record.map(r -> List.of(r.owner().cluster(), r.millis(), r.timeline()));
      Optional<Seen> recent =
          seen.filter(s ->
              claim.equals(listedFor) && timing.elapsed().minus(s.when()).compareTo(maxAge) < 0);
      // Do not reuse a listing without backups, because the first backup in an emptied store may
      // leave the record unchanged.
      recent = recent.filter(s -> record.isEmpty() || s.listing().head().isPresent());
      Listing listing = recent.isPresent() ? recent.get().listing() : catalog.listing();
      if (recent.isEmpty()) {
        saw(listing);
        listedFor = claim;
      }
      return listing;
    }

    @Override
    public Optional<OwnerRecord> read() throws E2dException {
      record = unused ? record : object.read(catalog);
      unused = false;
      return record;
    }

    @Override
    public Optional<OwnerRecord.History> history() throws E2dException {
      return list().history();
    }

    @Override
    public void write(OwnerRecord next) throws E2dException {
      object.write(catalog, next);
    }
  }
}
