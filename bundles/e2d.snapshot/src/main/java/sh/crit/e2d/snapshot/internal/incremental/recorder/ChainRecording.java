package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames.Place;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.WrongTimes;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Chunk;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * The state of a chain that is being recorded: its last revision in the store, and the pending
 * changes. A chain is the sequence of chunks (stored batches of changes) after one full backup.
 * After any failure the recording is discarded, and a new one continues from the end of the chain
 * in the store. Not thread-safe.
 */
public final class ChainRecording {
  /** When more lease TTLs than this are cached, the cache is cleared to limit memory use. */
  private static final int MAX_LEASES = 20_000;

  private final Entry base;
  private final PendingRevisions pending = new PendingRevisions();
  private final Map<Long, Long> leases = new LinkedHashMap<>();
  private OwnMember.Position position;
  private Optional<OwnMember.Position> candidate;
  private Optional<Revision> overlap;
  private long number;
  private long reach;
  private String tip;
  private Instant time;
  private boolean diverged;

  /**
   * The times at which the latest revisions were first observed. A revision that is read again,
   * after a disconnect or for another chain, keeps its time. Not thread-safe.
   */
  public static final class RecentTimes {
    private static final int KEPT = 1 << 16;

    private final long[] numbers = new long[KEPT];
    private final long[] millis = new long[KEPT];

    /**
     * Returns the time when a revision was first observed. The result is never before the previous
     * revision's time, unless the clock was far ahead then.
     */
    Instant of(long number, Instant observed, Instant predecessor) {
      int slot = (int) (number % KEPT);
      long least = WrongTimes.isAhead(predecessor, observed) ? 0 : predecessor.toEpochMilli();
      if (numbers[slot] != number) {
        numbers[slot] = number;
        millis[slot] = Math.max(observed.toEpochMilli(), least);
      }
      return Instant.ofEpochMilli(Math.max(millis[slot], least));
    }

    void clear() {
      Arrays.fill(numbers, 0);
    }
  }

  /**
   * @param chain the chain in the store
   * @param overlap the chain's last revision, which etcd must send again unchanged; empty if the
   *     chain has no chunk
   * @param now the member's current raft log position, so that the first chunk has a new leader's
   *     term
   */
  public ChainRecording(Chain chain, Optional<Revision> overlap, Optional<OwnMember.Position> now) {
    this.candidate = now;
    this.base = chain.base();
    this.overlap = overlap;
    this.position = chain.position();
    this.number = chain.length();
    this.reach = chain.reach();
    this.tip = chain.tip();
    this.time = chain.last().map(chunk -> chunk.head().last()).orElse(Instant.EPOCH);
  }

  public Entry base() {
    return base;
  }

  /** Returns the revision that this recording expects next from etcd. */
  long from() {
    return overlap.isEmpty() ? reach() + 1 : reach;
  }

  /** Whether etcd has confirmed the last stored revision, or there is none to compare. */
  boolean isConfirmed() {
    return overlap.isEmpty();
  }

  /** Returns the last revision in the store. */
  long stored() {
    return reach;
  }

  /** Whether the revision was received but is not stored yet. */
  boolean isPending(long revision) {
    return reach < revision && revision <= reach();
  }

  public long reach() {
    return reach + pending.count();
  }

  /** Returns a one-line summary of the revision up to which changes are stored. */
  String summary() {
    return "changes are stored up to revision "
        + reach
        + (number == 0 ? "" : ", as of " + time)
        + ", after backup "
        + base.id();
  }

  /**
   * Whether etcd has reused the last stored revision for other changes, which means that it was
   * rolled back.
   */
  boolean hasDiverged() {
    return diverged;
  }

  public long chunks() {
    return number;
  }

  boolean isFull() {
    return pending.isFull();
  }

  public boolean knows(long lease) {
    return leases.containsKey(lease);
  }

  public void lease(long id, long ttlSeconds) {
    leases.put(id, ttlSeconds);
  }

  /**
   * Adds a revision from etcd.
   *
   * @return false if it is the last stored revision, which etcd sends again for comparison
   * @throws E2dException SNAPSHOT_DAMAGED if the revision does not continue the chain
   */
  boolean take(Revision revision, RecentTimes times) throws E2dException {
    if (overlap.isPresent()) {
      // Compare only the number and the changes, not the time.
      Revision stored = overlap.get();
      if (revision.number() != stored.number() || !revision.changes().equals(stored.changes())) {
        diverged = contradicts(revision, stored);
        throw gap("etcd has a different history there");
      }
      overlap = Optional.empty();
      return false;
    }
    if (revision.number() != reach() + 1) {
      throw gap("the next revision of etcd is " + revision.number());
    }
    time = times.of(revision.number(), revision.observed(), time);
    pending.add(new Revision(revision.number(), time, revision.changes()));
    return true;
  }

  /**
   * Whether etcd has reused a stored revision for other changes. Changes that etcd omits are no
   * contradiction, because a compaction may have removed them.
   */
  static boolean contradicts(Revision sent, Revision stored) {
    return sent.number() == stored.number()
        && !Set.copyOf(stored.changes()).containsAll(sent.changes());
  }

  /** Adds those pending changes of another recording that this recording lacks. */
  void takePending(ChainRecording other, RecentTimes times, Path spool) throws E2dException {
    leases.putAll(other.used());
    other.pending.passTo(
        revision -> {
          if (revision.number() >= from()) {
            take(revision, times);
          }
        },
        spool);
  }

  private E2dException gap(String what) {
    return gap(base, reach(), what);
  }

  /** Returns the error for a chain that cannot be continued, and thus needs a new backup. */
  public static E2dException gap(Entry base, long reach, String what) {
    return new E2dException(
        ErrorCode.SNAPSHOT_DAMAGED,
        "snapshot.delta",
        base.id(),
        "the changes after backup " + base.id() + " end with revision " + reach + ": " + what);
  }

  /**
   * Advances the chain's raft log position to the latest known position that the received changes
   * cover.
   */
  private void locate(Optional<OwnMember.Position> now) {
    for (Optional<OwnMember.Position> place : List.of(candidate, now)) {
      place
          .filter(p -> p.revision() <= reach() && p.isAfter(position))
          .ifPresent(p -> position = p);
    }
    candidate = candidate.filter(p -> p.revision() > reach()).or(() -> now);
  }

  /**
   * Stores the pending changes as the next chunk.
   *
   * @param now the member's current raft log position
   */
  void flush(Catalog catalog, ChunkStore chunks, Optional<OwnMember.Position> now)
      throws E2dException {
    locate(now);
    Chunk.Head head =
        new Chunk.Head(
            base.id(),
            base.origin().clusterId(),
            number + 1,
            reach + 1,
            reach(),
            pending.firstObserved(),
            time,
            position.term(),
            position.index(),
            tip);
    tip = chunks.write(catalog, base, head, used(), pending);
    number++;
    reach = reach();
    pending.clear();
    if (leases.size() > MAX_LEASES) {
      leases.clear();
    }
  }

  /** Stores the pending changes like {@link #flush}, and reads them back. */
  void flushVerified(Catalog catalog, Recorder.Sources sources, Optional<OwnMember.Position> now)
      throws E2dException {
    String object = catalog.names().chunk(new Place(base.id(), number + 1, reach + 1, number + 1));
    flush(catalog, sources.chunks(), now);
    sources.chains().readBack(catalog, object, tip);
  }

  boolean idle() {
    return pending.count() == 0;
  }

  /**
   * Returns the TTLs of the leases that the pending changes use. Each chunk lists its own leases,
   * because other nodes may have written the other chunks.
   */
  private Map<Long, Long> used() {
    Map<Long, Long> used = new LinkedHashMap<>();
    pending.leases().forEach(id -> used.put(id, leases.getOrDefault(id, 0L)));
    return used;
  }
}
