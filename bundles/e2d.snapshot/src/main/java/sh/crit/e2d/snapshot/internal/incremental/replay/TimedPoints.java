package sh.crit.e2d.snapshot.internal.incremental.replay;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.text.RecordingPause;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.spi.storage.Store;

/**
 * Finds the state that a cluster had at a given time. A state is a full backup, plus the changes
 * from its incremental backups (chunks) up to a revision. Not thread-safe.
 */
public final class TimedPoints {
  private final Points points;
  private final ChunkStore chunks;
  private final Catalog catalog;
  private final Listing listing;
  private final WrongTimes times;

  /** Caches the times of the last revision found and the next one, to avoid reading them again. */
  private final Map<Long, Instant> around = new HashMap<>();

  TimedPoints(Points points, ChunkStore chunks, Catalog catalog, WrongTimes times) {
    this.points = points;
    this.chunks = chunks;
    this.catalog = catalog;
    this.listing = times.listing();
    this.times = times;
  }

  /**
   * Finds the state at the given time.
   *
   * @param id the ID of the full backup to start from; empty for the last backup before that time
   * @param running the ID of the cluster to search; empty for the cluster of the newest backup
   * @throws E2dException NOT_FOUND if there is no such state, or if a wrong clock makes the state
   *     impossible to determine
   */
  public Point find(String id, Instant time, OptionalLong running) throws E2dException {
    if (PointId.parse(id).revision().isPresent()) {
      throw Points.badUsage(id, "both a revision and a time are given; give only one");
    }
    around.clear();
    Point found = id.isEmpty() ? at(time, running) : at(catalog.find(listing, id), time);
    if (isFollowedByWrongTime(found)) {
      throw Points.missing(
          time.toString(),
          ("the state at %s is not known, because a clock was ahead after revision %s. Specify a revision"
                  + " instead of a time, such as %s; e2d snapshot list shows the revision of each backup")
              .formatted(time, found.revision(), found.id()));
    }
    return found;
  }

  /** Returns when the last revision of a state was written. This may require reading a chunk. */
  public Optional<Instant> written(Point state) throws E2dException {
    if (around.containsKey(state.revision())) {
      return Optional.of(around.get(state.revision()));
    }
    AtomicReference<Instant> found = new AtomicReference<>();
    for (Chunk chunk : state.chain().chunks()) {
      if (chunk.head().from() <= state.revision() && state.revision() < chunk.head().to()) {
        chunks.read(
            catalog.store(),
            chunk.object(),
            revision -> {
              if (revision.number() == state.revision()) {
                found.set(revision.observed());
              }
            });
      } else if (state.revision() == chunk.head().to()
          && state.revision() > state.chain().base().origin().revision()) {
        found.set(chunk.head().last());
      }
    }
    return Optional.ofNullable(found.get()).or(() -> state.chain().time(state.revision()));
  }

  /**
   * Returns a warning if the state that was found for a time may lack writes that the cluster had
   * at that time.
   */
  public Optional<String> note(Point state, Instant time) throws E2dException {
    Chain chain = state.chain();
    Instant last = written(state).filter(chain.base().time()::isBefore).orElse(chain.base().time());
    if (state.revision() >= chain.reach()) {
      return listing.entries().stream()
          .filter(e -> e.sameTimeline(chain.base()) && e.origin().revision() > state.revision())
          .filter(e -> e.time().isAfter(time) && state.replays())
          .map(Entry::time)
          .min(Comparator.naturalOrder())
          .map(next ->
              ("the store lacks the changes between %s and the backup of %s,"
                      + " so this state may lack writes")
                  .formatted(HumanText.time(last), HumanText.time(next)));
    }
    Optional<Instant> next = written(new Point(chain, state.revision() + 1, true));
    return next.flatMap(end -> new RecordingPause(last, end).note(time));
  }

  /**
   * Whether the revision or backup that follows a state has a wrong timestamp. If so, it may really
   * have been written before the requested time.
   */
  private boolean isFollowedByWrongTime(Point state) {
    Entry base = state.chain().base();
    long next = state.revision() + 1;
    Optional<Chunk> chunk =
        state.chain().chunks().stream().filter(c -> c.head().to() >= next).findFirst();
    if (chunk.isEmpty()) {
      return listing.entries().stream()
          .filter(e -> e.sameTimeline(base) && e.origin().revision() >= next)
          .min(Comparator.comparingLong(e -> e.origin().revision()))
          .filter(times::hasWrongTime)
          .isPresent();
    }
    Instant end = state.chain().time(state.chain().reach()).orElseThrow();
    return Stream.of(chunk.get().head().first(), state.chain().time(next).orElseThrow())
        .anyMatch(time -> WrongTimes.isAhead(time, end) || times.isWrong(time, base, next));
  }

  /** Returns the state at a time: the last backup before it, and the changes up to then. */
  private Point at(Instant time, OptionalLong running) throws E2dException {
    Optional<Entry> newest = newest(running);
    Entry base =
        lastBefore(time, history(newest).filter(e -> !times.isBehind(e)))
            .orElseThrow(() -> Points.missing(time.toString(), noneBefore(newest, time)));
    return at(base, time);
  }

  /**
   * Returns the ID of the state at a revision, based on the last backup before that revision.
   * Considers the same backups as a search by time.
   */
  public PointId idAt(long revision, OptionalLong running) throws E2dException {

    List<Entry> bases =
        history(newest(running))
            .filter(
                e -> !e.isForeign() && e.problem().isEmpty() && e.origin().revision() <= revision)
            .sorted(
                Comparator.comparingLong((Entry e) -> e.origin().timeline().number())
                    .thenComparing(Entry.BY_REVISION)
                    .reversed())
            .toList();
    if (bases.isEmpty()) {
      throw Points.missing(
          Long.toString(revision),
          "this cluster has no backup at or before that revision; for a previous cluster, specify BACKUP@"
              + revision);
    }
    Entry base = bases.get(0);
    Optional<Entry> earlier = bases.stream().skip(1).filter(base::sameTimeline).findFirst();
    boolean useEarlier =
        earlier.isPresent()
            && mayBeBeyond(base, revision)
            && points.reach(catalog, listing, earlier.get()) >= revision;
    return new PointId((useEarlier ? earlier.get() : base).id(), OptionalLong.of(revision));
  }

  /**
   * Whether a backup may already contain data later than the given revision. A backup can include
   * revisions that were written while it was being taken.
   */
  private boolean mayBeBeyond(Entry base, long revision) throws E2dException {
    Chain chain = points.after(catalog, listing, base, c -> c.reach() > revision);
    return revision == base.origin().revision()
        || (chain.reach() > revision
            && written(new Point(chain, revision + 1, true))
                .filter(base.time()::isBefore)
                .isEmpty());
  }

  private Optional<Entry> newest(OptionalLong running) {
    return (running.isPresent() ? listing.headOf(running.getAsLong()) : Optional.<Entry>empty())
        .or(listing::best);
  }

  /** Returns the backups of the cluster that made the given backup, but not those of its clones. */
  private Stream<Entry> history(Optional<Entry> newest) {
    return newest.stream()
        .flatMap(head ->
            listing.entries().stream()
                .filter(e -> head.equals(e) || e.sameCluster(head))
                .filter(
                    e -> head.origin().timeline().diverged() || !listing.isDivergedFromOwnId(e)));
  }

  /**
   * Returns the last backup before a time. Revisions decide the order, because the older of two
   * concurrent backups may finish later. A backup in a later timeline (which begins with a restore,
   * for example) is always later, regardless of timestamps.
   */
  public static Optional<Entry> lastBefore(Instant time, Stream<Entry> of) {
    List<Entry> before = of.filter(e -> e.problem().isEmpty() && !e.time().isAfter(time)).toList();
    Optional<Entry> last =
        before.stream()
            .max(
                Comparator.comparingLong((Entry e) -> e.origin().timeline().number())
                    .thenComparing(Entry::time));
    return before.stream()
        .filter(e -> e.equals(last.get()) || e.sameTimelineNumber(last.get()))
        .max(Entry.BY_REVISION);
  }

  /**
   * Builds the error message for a time before the cluster's first backup. A restored cluster has a
   * new ID, so earlier backups may belong to its predecessor.
   */
  private String noneBefore(Optional<Entry> newest, Instant time) {
    Optional<Entry> other = lastBefore(time, listing.entries().stream());
    Optional<Long> cluster = newest.map(e -> e.origin().clusterId());
    if (cluster.isEmpty() || other.isEmpty()) {
      return "no backup at %s was taken before %s; if nodes have separate stores, try another node"
          .formatted(catalog.url(), time);
    }
    String id = other.get().id();
    String previous = HexId.format(other.get().origin().clusterId());
    return ("no backup of cluster %s was taken before %s. Backup %s of cluster %s was taken"
            + " at %s; to go back to that cluster, add that backup to your command: --at %s %s")
        .formatted(HexId.format(cluster.get()), time, id, previous, other.get().time(), time, id);
  }

  private Point at(Entry base, Instant time) throws E2dException {
    if (base.isForeign()) {
      throw catalog.missing(base.id());
    }
    if (base.time().isAfter(time)) {
      throw Points.missing(
          time.toString(),
          "backup " + base.id() + " was taken at " + base.time() + ", after " + time);
    }
    Chain chain = points.after(catalog, listing, base, c -> c.hasChangesAfter(time));
    long revision = base.origin().revision();
    for (Chunk chunk : chain.chunks()) {
      if (chunk.head().first().isAfter(time)) {
        around.put(revision + 1, chunk.head().first());
        return new Point(chain, revision, false);
      }
      if (chunk.head().last().isAfter(time)) {
        return new Point(chain, Math.max(revision, within(catalog.store(), chunk, time)), false);
      }
      revision = chunk.head().to();
    }
    chain.requireWhole();
    return new Point(chain, revision, false);
  }

  private long within(Store store, Chunk chunk, Instant time) throws E2dException {
    long[] found = {chunk.head().from()};
    chunks.read(
        store,
        chunk.object(),
        revision -> {
          if (!revision.observed().isAfter(time)) {
            around.clear();
            found[0] = revision.number();
          }
          if (revision.number() <= found[0] + 1) {
            around.put(revision.number(), revision.observed());
          }
        });
    return found[0];
  }

  /**
   * Refuses a time in the future, because a mistyped time would silently select the newest state.
   */
  public static void requirePast(Instant at, Instant now) throws E2dException {

    if (at != null && at.isAfter(now)) {
      throw Points.badUsage(
          at.toString(),
          "--at: %s is in the future; the time is %s; omit --at for the newest state"
              .formatted(at, now));
    }
  }
}
