package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.codec.Compression;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.replay.LeaseTtls;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Report;

/**
 * One etcd watch, and the chain that it fills. A chain is the sequence of chunks (stored batches of
 * changes) after one backup. After a new backup the watch stays open, and only its chain is
 * replaced. Must be closed. Not thread-safe.
 *
 * <p>While there is no backup to follow, the chain is <em>provisional</em>: it buffers the changes
 * for the backup that is being taken. Changes that do not fit into memory are stored under an ID
 * that no backup has, where no restore finds them.
 *
 * <p>The watch stays open because opening a new one at a backup's revision would fail after a
 * compaction, and would delay etcd's writes. Beginning the new chain at a later revision is not an
 * option either, because earlier e2d versions would consider that chain damaged.
 */
public final class ChainWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ChainWatch.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** How often {@code collect} checks for a request to store the pending changes immediately. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private static final String NO_SHA256 = "0".repeat(64);

  private final Recorder.Sources sources;
  private final InstantSource clock;
  private final ChainRecording.RecentTimes times;
  private final Set<String> earlierBackups;
  private final String source;
  private final EtcdChanges.Feed feed;
  private final LeaseTtls leases;
  private ChainRecording chain;
  private boolean provisional;
  private Optional<ChainSwitch> next = Optional.empty();

  /**
   * Opens the watch at the end of a chain.
   *
   * @param listing the content of the store before the watch is opened
   */
  public ChainWatch(
      Recorder.Sources sources,
      InstantSource clock,
      ChainRecording.RecentTimes times,
      Listing listing,
      ChainRecording chain)
      throws E2dException {
    this.sources = sources;
    this.clock = clock;
    this.times = times;
    this.earlierBackups = listing.entries().stream().map(Entry::id).collect(Collectors.toSet());
    this.chain = chain;
    this.leases = new LeaseTtls(sources);
    this.source = sources.member().endpoint();
    this.feed = sources.changes().watch(source, chain.from(), DEADLINE);
  }

  /** Opens a watch at the member's current revision, with a provisional chain. */
  static ChainWatch provisional(
      Recorder.Sources sources,
      InstantSource clock,
      ChainRecording.RecentTimes times,
      Listing listing)
      throws E2dException {
    Origin now = sources.member().origin();
    Instant time = clock.instant();
    String id = BackupObjectNames.id(time, now.revision(), ThreadLocalRandom.current().nextInt());
    Entry none =
        Entry.of(id, "", time, now, Report.unread(0, Compression.NONE, Optional.empty()))
            .describedBy(now.clusterId(), NO_SHA256);
    Chain empty = new Chain(none, List.of(), Optional.empty());
    ChainRecording chain = new ChainRecording(empty, Optional.empty(), Optional.empty());
    ChainWatch watch = new ChainWatch(sources, clock, times, listing, chain);
    watch.provisional = true;
    return watch;
  }

  /** Returns the client URL of the member that is watched. */
  String source() {
    return source;
  }

  /** Returns the chain that the watch fills. */
  public ChainRecording chain() {
    return chain;
  }

  /** Returns the chain that a restore would use. */
  ChainRecording restorable() {
    return provisional ? next.orElseThrow().target() : chain;
  }

  /** Returns the switch to the chain of a new backup, while it is in progress. */
  public Optional<ChainSwitch> next() {
    return next;
  }

  /**
   * Reads changes for the given time, or until they fill a chunk.
   *
   * @param wanted supplies a revision that must be stored without delay, and so ends the reading
   */
  void collect(Duration time, LongSupplier wanted) throws E2dException {
    Instant end = clock.instant().plus(time);
    Duration left = time;
    // Also stop if the remaining time exceeds the total, which means that the clock was set back.
    while (left.compareTo(Duration.ZERO) > 0
        && left.compareTo(time) <= 0
        && !chain.isFull()
        && (provisional || !chain.isPending(wanted.getAsLong()))) {
      boolean polls = !provisional && !chain.idle() && POLL_INTERVAL.compareTo(left) < 0;
      Optional<Revision> revision = feed.next(polls ? POLL_INTERVAL : left);
      if (revision.isPresent() && chain.take(revision.get(), times)) {
        leases.take(revision.get(), chain);
      }
      left = Duration.between(clock.instant(), end);
    }
    leases.confirm(chain);
  }

  /** Whether there are changes that have to be stored now. */
  public boolean isDue() {
    return provisional ? chain.isFull() : !chain.idle();
  }

  void store(Catalog catalog) throws E2dException {
    chain.flushVerified(catalog, sources, sources.member().position());
  }

  /**
   * Whether this watch has seen, or will see, all changes after a backup. If this node has taken
   * the backup since the watch began, their histories need no comparison, because the watch would
   * have failed had etcd stopped in between.
   */
  public boolean covers(Entry backup) throws E2dException {
    Origin first = chain.base().origin();
    OwnMember member = sources.member();
    return !earlierBackups.contains(backup.id())
        && backup.sameCluster(chain.base())
        && backup.origin().revision() >= first.revision()
        && (backup.origin().node().equals(member.node())
            || member.lineage(backup, member.status().version()) != OwnMember.Lineage.OTHER);
  }

  /** Starts the switch to the chain of a later backup. */
  public void switchTo(ChainRecording target) {
    next = Optional.of(new ChainSwitch(target, sources.chunks(), clock, times));
  }

  /** Performs one step of the switch to a new chain, if one is in progress. */
  void advance(Catalog catalog) throws E2dException {
    if (next.isPresent() && next.get().step(catalog, chain)) {
      discard();
      chain = next.get().target();
      next = Optional.empty();
      provisional = false;
      LOG.debug("changes now follow backup {}", chain.base().id());
    }
  }

  /** Deletes the chunks of a provisional chain. */
  private void discard() {
    if (provisional && chain.chunks() > 0) {
      try (Catalog catalog = sources.store().open()) {
        catalog.deleteChain(chain.base().id());
      } catch (E2dException e) {
        LOG.info("changes that follow no backup are left for pruning: {}", e.getMessage());
      }
    }
  }

  /** Closes the watch, and deletes the chunks of a provisional chain. */
  void abandon() {
    close();
    discard();
  }

  @Override
  public void close() {
    feed.close();
  }
}
