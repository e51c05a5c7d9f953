package sh.crit.e2d.snapshot.internal.incremental.replay;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainFolder;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chain.RelatedChains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkCopies;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Spans;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Finds restorable states. A state is a backup plus the changes up to a revision. The changes are
 * stored in objects called chunks, and the chunks after one backup form its chain. Thread-safe.
 */
public final class Points {
  private static final Logger LOG = LoggerFactory.getLogger(Points.class);
  private static final String OPERATION = "snapshot.point";

  private final Chains chains;
  private final RelatedChains related;
  private final ChunkStore chunks;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  public Points(Chains chains, ChunkStore chunks) {
    this.chains = chains;
    this.related = new RelatedChains(chains);
    this.chunks = chunks;
  }

  /** Returns the copies of the chunks that were read to find a state for a restore. */
  public ChunkCopies copies() {
    return chains.copies();
  }

  /** Clears the chunk cache. This is needed when a chunk that was read before has disappeared. */
  public void forget() {
    chains.forget();
  }

  /** Returns a finder that looks up states by time. */
  public TimedPoints byTime(Catalog catalog, Listing listing, Instant now) {
    return new TimedPoints(this, chunks, catalog, new WrongTimes(listing, now));
  }

  /**
   * Finds a state.
   *
   * @param id the state as ID or ID@REVISION; empty for the newest
   * @throws E2dException NOT_FOUND if there is no such state
   */
  public Point find(Catalog catalog, Listing listing, String id) throws E2dException {
    PointId wanted = PointId.parse(id);
    Entry base = catalog.find(listing, wanted.id());
    return id.isEmpty() ? furthest(catalog, listing, base) : at(catalog, listing, base, wanted);
  }

  /**
   * Returns the last state after a backup, or the backup itself when no changes follow it.
   *
   * @throws E2dException FAILED if only a newer e2d version can read the latest changes, which must
   *     not be left out
   */
  public Point furthest(Catalog catalog, Listing listing, Entry base) throws E2dException {
    if (base.isForeign()) {
      return Point.of(base);
    }
    Chain chain = after(catalog, listing, base);
    if (chain.newerVersion().isPresent()) {
      throw chain.newerVersion().get();
    }
    return new Point(chain, chain.reach(), false);
  }

  /**
   * Returns all changes that follow a backup. They may be in the chains of other backups, because
   * the leader's node records only into the chain of the newest backup that it knows of.
   */
  public Chain after(Catalog catalog, Listing listing, Entry base) throws E2dException {
    return joined(catalog, listing, chains.follow(catalog, base), chain -> false, true);
  }

  /**
   * Reads the changes after a backup until {@code enough} accepts the chain. Requests unlisted
   * chunks of other backups by name only if the listed chunks are not enough.
   */
  Chain after(Catalog catalog, Listing listing, Entry base, Predicate<Chain> enough)
      throws E2dException {
    Chain own = chains.follow(catalog, base);
    Chain listed = joined(catalog, listing, own, enough, false);
    return enough.test(listed) ? listed : joined(catalog, listing, own, enough, true);
  }

  /**
   * Continues the chain of a backup with the chains of other backups.
   *
   * @param enough whether the chain is long enough, so that the rest need not be read
   * @param asksByName whether to ask for unlisted chunks in the chains of other backups
   */
  private Chain joined(
      Catalog catalog, Listing listing, Chain own, Predicate<Chain> enough, boolean asksByName)
      throws E2dException {
    Chain chain = logBreak(own);
    if (enough.test(chain)) {
      return chain;
    }
    Map<Entry, ChainFolder.Listed> others =
        related.recordedSince(catalog, listing, chain.base(), asksByName);
    while (!enough.test(chain)) {
      long reach = chain.reach();
      Optional<Entry> next =
          others.keySet().stream()
              .filter(other -> other.origin().revision() <= reach)
              .max(Comparator.comparingLong(other -> other.origin().revision()));
      if (next.isEmpty()) {
        return chain;
      }
      chain = continued(catalog, chain, next.get(), others.remove(next.get()));
    }
    return chain;
  }

  /**
   * Extends a chain with the later changes from another backup's chain. That backup's last chunk is
   * read first, to see whether its chain reaches any further.
   */
  private Chain continued(Catalog catalog, Chain chain, Entry other, ChainFolder.Listed last)
      throws E2dException {
    Optional<Chunk> end = chains.readable(catalog, last);
    boolean beyond =
        end.map(chunk -> chunk.head().to()).orElse(last.place().from()) > chain.reach();
    if (end.isPresent() && !beyond) {
      return chain;
    }
    Chain further = logBreak(chains.follow(catalog, other));
    if (further.broken().filter(Chains::isBreak).isPresent() && further.reach() <= chain.reach()) {
      further = logBreak(chains.beyond(catalog, other, chain.reach()).orElse(further));
    }
    // If the other chain has later changes that damage makes unreachable, append it anyway, so that
    // the result reports the damage.
    return further.reach() > chain.reach() || (beyond && chain.broken().isEmpty())
        ? chain.append(further)
        : chain;
  }

  /**
   * Returns the IDs of the other backups whose chains may reach further than the chain of the given
   * backup. Reads only the last chunk of each chain.
   */
  public Set<String> continuing(Catalog catalog, Listing listing, Entry base) throws E2dException {
    long reach = new Spans(chains).listed(catalog, base).lastRevision();
    Set<String> ids = new HashSet<>();
    for (ChainFolder.Listed last : related.recordedSince(catalog, listing, base, true).values()) {
      if (last.place().from() > reach
          || chains.readable(catalog, last).filter(chunk -> chunk.head().to() <= reach).isEmpty()) {
        ids.add(last.place().base());
      }
    }
    return ids;
  }

  /**
   * Returns the last revision that can be reached from a backup with the stored changes. Unreadable
   * changes are ignored, so that they do not block a restore.
   */
  public long reach(Catalog catalog, Listing listing, Entry base) throws E2dException {
    return readable(catalog, listing, base, true)
        .map(Chain::reach)
        .orElse(base.origin().revision());
  }

  /** Returns the ID of the last state after a backup, in the form that commands accept. */
  public String lastState(Catalog catalog, Listing listing, Entry base) throws E2dException {
    long reach = reach(catalog, listing, base);
    return reach > base.origin().revision() ? base.id() + "@" + reach : base.id();
  }

  /**
   * Returns the IDs of the backups whose chains hold changes after the given backup, and which
   * therefore must not be deleted.
   */
  public Set<String> needed(Catalog catalog, Listing listing, Entry base) throws E2dException {
    Optional<Chain> chain = readable(catalog, listing, base, false);
    // If the chain continues with changes that only a newer version can read, any backup may be
    // needed.
    return chain.flatMap(Chain::newerVersion).isPresent()
        ? listing.entries().stream().map(Entry::id).collect(Collectors.toSet())
        : chain.map(Chain::bases).orElse(Set.of());
  }

  /**
   * Returns the changes after a backup; empty if this node lacks their encryption key.
   *
   * @param now whether to use only the changes that are currently readable and listed by the store
   */
  public Optional<Chain> readable(Catalog catalog, Listing listing, Entry base, boolean now)
      throws E2dException {
    try {
      Chain own = now ? chains.listed(catalog, base) : chains.follow(catalog, base);
      return Optional.of(joined(catalog, listing, own, chain -> false, !now));
    } catch (E2dException e) {
      if (!Failures.isAboutKey(e) && !(now && e.code() == ErrorCode.STORAGE_UNUSABLE)) {
        throw e;
      }
      LOG.warn("the changes after backup {} cannot be read: {}", base.id(), e.getMessage());
      return Optional.empty();
    }
  }

  /** Logs why a chain is broken, once for each message, and returns the chain. */
  private Chain logBreak(Chain chain) {
    String why = chain.broken().map(E2dException::getMessage).orElse("");
    if (!why.isEmpty() && logged.add(why)) {
      LOG.warn("{}", why);
    }
    return chain;
  }

  /**
   * Returns the state that an ID specifies.
   *
   * @param base the backup that the ID specifies
   * @throws E2dException NOT_FOUND if the chain ends before that state; if the chain is broken
   *     there, the error that broke it
   */
  public Point at(Catalog catalog, Listing listing, Entry base, PointId id) throws E2dException {
    if (id.revision().isEmpty()) {
      return Point.of(base);
    }
    if (base.isForeign()) {
      throw catalog.missing(id.toString());
    }
    long revision = id.revision().getAsLong();
    if (revision < base.origin().revision()) {
      throw missing(
          base.id() + "@" + revision,
          "backup %s begins at revision %s, after %s; an earlier backup may reach it"
              .formatted(base.id(), base.origin().revision(), revision));
    }
    Chain chain = after(catalog, listing, base, c -> c.reach() >= revision);
    if (revision > chain.reach()) {
      chain.requireWhole();
      throw missing(
          base.id() + "@" + revision,
          "the changes after backup %s end at revision %s; specify that revision or an earlier one"
              .formatted(base.id(), chain.reach()));
    }
    return new Point(chain, revision, true);
  }

  /** Returns the error for an invalid ID or time. */
  public static E2dException badUsage(String argument, String message) {
    return new E2dException(ErrorCode.BAD_USAGE, "snapshot.find", argument, message);
  }

  static E2dException missing(String subject, String what) {
    return new E2dException(ErrorCode.NOT_FOUND, OPERATION, subject, what);
  }
}
