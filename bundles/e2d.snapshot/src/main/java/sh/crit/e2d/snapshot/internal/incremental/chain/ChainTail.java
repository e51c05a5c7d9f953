package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.Replication.Changes;
import sh.crit.e2d.internal.snapshot.Replication.History;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.UserChanges;
import sh.crit.e2d.snapshot.internal.config.InheritedEncryption;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkReader;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.merge.ChunkMerger;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Reads a primary cluster's chunks (stored batches of changes) as they arrive, for a standby. The
 * chunks after one backup form a chain. Each chunk's name can be derived from the previous chunk,
 * so the store is listed only when a chain ends, or where chunks were merged.
 */
public final class ChainTail implements Replication.Tail {

  /** How many backups are searched for the next changes. Older chains ended long ago. */
  private static final int BACKUPS_SEARCHED = 3;

  /**
   * How long to wait for a stalled chain to reach the revision of a later backup. A chain may stall
   * during a leader change, for example.
   */
  private static final Duration LATE = Duration.ofSeconds(30);

  private final Catalog.Opening opening;
  private final InstantSource clock;
  private final ChunkStore chunks;
  private final History history;
  private final InheritedEncryption inheritance;
  private Optional<Chunk> last = Optional.empty();

  /**
   * The backup whose chain is read, and the newest backup. Changes to etcd's users are recorded
   * next to these backups.
   */
  private volatile List<Entry> watched = List.of();

  /**
   * Whether the last chunk read was so old that the next one may have been merged, and can then
   * only be found by a listing.
   */
  private boolean behind;

  private volatile Optional<E2dException> awaited = Optional.empty();

  public ChainTail(
      Catalog.Opening opening,
      ChunkStore chunks,
      History history,
      InheritedEncryption inheritance,
      InstantSource clock) {
    this.inheritance = inheritance;
    this.clock = clock;
    this.opening = opening;
    this.chunks = chunks;
    this.history = history;
  }

  public static History history(Entry backup) {
    return new History(backup.origin().clusterId(), backup.origin().timeline().number());
  }

  @Override
  public Optional<Changes> after(long revision, boolean search) throws E2dException {
    last = last.filter(chunk -> chunk.head().to() == revision);
    try (Catalog catalog = opening.open()) {
      if (last.isPresent()) {
        Chunk before = last.get();
        Place next =
            new Place(
                before.head().base(),
                before.place().last() + 1,
                revision + 1,
                before.place().last() + 1);
        if (catalog.store().find(catalog.names().chunk(next)).isPresent()) {
          // Forget the last chunk, so that after a failed read the next call searches the store and
          // checks whether a later backup exists.
          last = Optional.empty();
          return read(catalog, next, before.sealed(), Optional.of(before.sha256()), revision);
        }
      }
      boolean overtaken = behind;
      behind = false;
      return search || overtaken ? search(catalog, revision) : Optional.empty();
    }
  }

  @Override
  public long users() throws E2dException {
    long latest = 0;
    try (Catalog catalog = opening.open()) {
      for (Entry backup : watched) {
        latest = Math.max(latest, UserChanges.latest(catalog, backup));
      }
    }
    return latest;
  }

  @Override
  public void requireComplete() throws E2dException {
    Optional<E2dException> missing = awaited;
    if (missing.isPresent()) {
      throw missing.get();
    }
  }

  /**
   * Looks for the changes after a revision. Whether they are late is checked before the chains are
   * read. The new backup's chain begins only after the previous chain has reached that backup's
   * revision, so the reads then find those changes.
   */
  private Optional<Changes> search(Catalog catalog, long revision) throws E2dException {
    awaited = Optional.empty();
    Listing listing = catalog.listing();
    Entry newest = listing.best().orElseThrow(() -> catalog.missing(""));
    String url = catalog.url();
    if (!history(newest).equals(history)) {
      throw failure(
          ErrorCode.SNAPSHOT_DAMAGED,
          url,
          "the primary was restored, recovered or replaced; if that was intended, run e2d follow to reinitialize this standby");
    }
    List<Entry> bases = bases(listing, revision);
    watch(watched.stream().filter(any -> last.isPresent()).findFirst().orElse(newest), newest);
    boolean late =
        newest.origin().revision() > revision && isLate(catalog, listing, bases, revision);
    String problem = "";
    for (Entry base : bases) {
      try {
        Optional<Changes> found = inChain(catalog, base, revision, newest);
        if (found.isPresent()) {
          return found;
        }
      } catch (E2dException e) {
        if (!Failures.isDamage(e) && e.code() != ErrorCode.WRONG_KEY) {
          throw e;
        }
        problem = problem.isEmpty() ? e.getMessage() : problem;
      }
    }
    String what = "the changes after revision " + revision + " are missing or cannot be read";
    if (newest.origin().revision() > revision && !(late && problem.isEmpty())) {
      throw failure(ErrorCode.COMPACTED, url, what);
    }
    if (!problem.isEmpty()) {
      throw failure(ErrorCode.SNAPSHOT_DAMAGED, url, what + ": " + problem);
    }
    awaited = late ? Optional.of(failure(ErrorCode.COMPACTED, url, what)) : Optional.empty();
    return Optional.empty();
  }

  private void watch(Entry base, Entry newest) {
    watched = base.id().equals(newest.id()) ? List.of(base) : List.of(base, newest);
  }

  /** Returns the backups whose chains may have the changes after a revision. */
  private List<Entry> bases(Listing listing, long revision) {
    boolean nothingElse = listing.best().filter(Entry::isContradicted).isPresent();
    return listing.bestFirst().stream()
        .filter(e -> nothingElse || !e.isContradicted())
        .filter(e -> history(e).equals(history) && e.origin().revision() <= revision)
        .limit(BACKUPS_SEARCHED)
        .toList();
  }

  /**
   * Whether the changes up to a later backup may still arrive. That is so if the primary records
   * changes, has not started that backup's chain, and has stored a chunk or that backup very
   * recently.
   */
  private boolean isLate(Catalog catalog, Listing listing, List<Entry> bases, long revision)
      throws E2dException {
    List<Entry> later =
        listing.bestFirst().stream()
            .filter(e -> history(e).equals(history) && e.origin().revision() > revision)
            .toList();
    if (later.size() > BACKUPS_SEARCHED) {
      return false;
    }
    List<Instant> stored = new ArrayList<>();
    for (Entry base : bases) {
      ChainFolder.list(catalog, base.id())
          .last()
          .ifPresent(chunk -> stored.add(chunk.object().modified()));
    }
    if (stored.isEmpty()) {
      return false;
    }
    for (Entry backup : later) {
      if (ChainFolder.list(catalog, backup.id()).last().isPresent()) {
        return false;
      }
    }
    stored.add(later.get(later.size() - 1).time());
    Instant now = clock.instant();
    return stored.stream().anyMatch(time -> Duration.between(time, now).abs().compareTo(LATE) < 0);
  }

  private Optional<Changes> inChain(Catalog catalog, Entry base, long revision, Entry newest)
      throws E2dException {
    List<Place> places = ChainFolder.list(catalog, base.id()).places();
    Optional<Place> begun =
        places.stream().filter(p -> p.from() <= revision + 1).reduce((a, b) -> b);
    Optional<Changes> found =
        begun.isEmpty()
            ? Optional.empty()
            : read(catalog, begun.get(), base.seal().isPresent(), Optional.empty(), revision);
    if (found.isPresent()
        || last.filter(chunk -> chunk.head().base().equals(base.id())).isPresent()) {
      watch(base, newest);
    }
    Optional<Place> later = places.stream().filter(p -> p.from() > revision + 1).findFirst();
    if (found.isEmpty() && later.isPresent()) {
      String url = catalog.store().url(catalog.names().chunk(later.get()));
      throw failure(ErrorCode.SNAPSHOT_DAMAGED, url, "a chunk is missing before it");
    }
    return found;
  }

  /** Reads a whole chunk before any of it is used, because it can only be verified at its end. */
  private Optional<Changes> read(
      Catalog catalog, Place place, boolean sealed, Optional<String> previous, long revision)
      throws E2dException {
    Changes changes = new Changes(new ArrayList<>(), new HashMap<>());
    ChunkReader.Sink sink =
        new ChunkReader.Sink() {
          @Override
          public void revision(Revision next) {
            changes.revisions().add(next);
          }

          @Override
          public void lease(long id, long ttlSeconds) {
            // A merged chunk may list a lease several times, later with an unknown TTL (0), so keep
            // the highest value.
            changes.ttls().merge(id, ttlSeconds, Math::max);
          }
        };
    Chunk chunk = chunks.read(catalog.store(), catalog.names().chunk(place), sink);
    if (!chunk.place().equals(place)
        || chunk.head().clusterId() != history.clusterId()
        || (!chunk.sealed() && (sealed || chunks.encrypted()))
        || !previous.map(chunk.head().previous()::equals).orElse(true)) {
      throw failure(
          ErrorCode.SNAPSHOT_DAMAGED,
          catalog.store().url(chunk.object()),
          "belongs to another chain, or is not encrypted");
    }
    inheritance.requireInForce(catalog.url(), chunk.sealed());
    if (chunk.head().to() > revision || (chunk.head().to() == revision && last.isEmpty())) {
      last = Optional.of(chunk);
      behind =
          chunk.head().to() > revision
              && (place.isMerged()
                  || chunk.head().last().isBefore(clock.instant().minus(ChunkMerger.AGE)));
    }
    return chunk.head().to() > revision ? Optional.of(changes) : Optional.empty();
  }

  private static E2dException failure(ErrorCode code, String url, String what) {
    return Failures.about(code, "snapshot.follow", url, what);
  }
}
