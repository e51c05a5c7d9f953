package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.WatchBacklog;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.recorder.AwaitedBackup;
import sh.crit.e2d.snapshot.internal.incremental.recorder.BackupRequests;
import sh.crit.e2d.snapshot.internal.incremental.recorder.ChainRecording;
import sh.crit.e2d.snapshot.internal.incremental.recorder.ChainSwitch;
import sh.crit.e2d.snapshot.internal.incremental.recorder.ChainWatch;
import sh.crit.e2d.snapshot.internal.incremental.recorder.HistoryProbe;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;

/**
 * Chooses the chain to which the recorder's etcd watch appends changes, and switches the watch to
 * the chain of each new backup. A chain is the sequence of chunks (stored batches of changes) after
 * one full backup. Not thread-safe.
 */
public final class ChainChoice {
  private static final Logger LOG = LoggerFactory.getLogger(ChainChoice.class);

  /**
   * A new backup is requested when a chain has this many objects, because long chains are slow to
   * read.
   */
  private static final int MAX_OBJECTS = 5_000;

  /**
   * A new backup is requested when this many chunks were recorded in a chain, because readers keep
   * the end of each one in memory even after merging. The limit exceeds one chunk per second for a
   * day.
   */
  private static final int MAX_ORIGINALS = 100_000;

  /** How often the store is searched for a new backup, which another node may have taken. */
  private static final Duration SEARCH = Duration.ofMinutes(1);

  /**
   * The search interval while etcd has no writes. It is longer because requests cost money, and
   * there are no changes to record after a new backup.
   */
  private static final Duration IDLE_SEARCH = Duration.ofMinutes(15);

  private final Recorder.Sources sources;
  private final InstantSource clock;
  private final ChainRecording.RecentTimes times;
  private final AwaitedBackup waiting;
  private final BackupRequests requests;
  private final ChainEnds ends;
  private HistoryProbe probe;
  private String abandoned = ""; // the ID of the backup whose chain failed most recently
  private Instant searched = Instant.EPOCH;
  private boolean written; // whether etcd had writes since the last search
  private volatile boolean searchWanted;

  public ChainChoice(
      Recorder.Sources sources,
      InstantSource clock,
      ChainRecording.RecentTimes times,
      AwaitedBackup waiting,
      BackupRequests requests) {
    this.sources = sources;
    this.clock = clock;
    this.times = times;
    this.waiting = waiting;
    this.requests = requests;
    this.probe = new HistoryProbe(sources, Optional.empty());
    this.ends = new ChainEnds(sources);
  }

  public void measureBacklogIn(Path file) {
    probe = new HistoryProbe(sources, Optional.of(file));
  }

  /** Requests a search for a new backup. May be called from any thread. */
  public void wantSearch() {
    searchWanted = true;
  }

  public boolean isSearchDue(ChainWatch watch) {
    written |= watch.isDue() || watch.next().isPresent();
    Instant now = clock.instant();
    return searchWanted
        || now.isAfter(searched.plus(written ? SEARCH : IDLE_SEARCH))
        || now.isBefore(searched);
  }

  /**
   * Resets the search timer and flags. Must be called before the store is listed, so that a backup
   * that is completed during the listing is not missed.
   */
  public void beginSearch() {
    searched = clock.instant();
    searchWanted = false;
    written = false;
  }

  /**
   * Marks this backup's chain as failed, so that it is not continued once a newer backup exists.
   */
  public void abandon(String backup) {
    abandoned = backup;
  }

  /**
   * Returns a watch that continues the chain, chosen so that etcd has to resend as few past changes
   * as possible.
   */
  public ChainWatch open(Catalog catalog, Listing listing, Chain chain, Consumer<Entry> rollback)
      throws E2dException {
    ChainRecording newest = ends.recording(catalog, chain);
    Optional<ChainWatch> kept = waiting.takeFor(chain.base());
    if (kept.isPresent()) {
      kept.get().switchTo(newest);
      return kept.get();
    }
    ends.requireReach(chain, rollback);
    Optional<Chain> previous =
        ends.unfinished(catalog, listing, chain).filter(c -> !c.base().id().equals(abandoned));
    if (previous.isPresent() && probe.compareHash(chain) != OwnMember.Lineage.OTHER) {
      try {
        requireSmallBacklog(previous.get());
        ChainWatch watch =
            new ChainWatch(sources, clock, times, listing, ends.recording(catalog, previous.get()));
        watch.switchTo(newest);
        return watch;
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.COMPACTED, ErrorCode.SNAPSHOT_DAMAGED);
        LOG.debug("the chain of the former backup is not continued", e);
      }
    }
    // A chain with chunks needs no check here: the watch begins with the chain's last revision,
    // which is then compared with the stored one.
    if (!chain.hasChunks()) {
      requireSameHistory(catalog, listing, chain);
    }
    requireSmallBacklog(chain);
    return new ChainWatch(sources, clock, times, listing, newest);
  }

  /**
   * Checks that etcd's history matches the chain. If the comparison is inconclusive, the check
   * fails if etcd's version has changed: rollbacks usually happen around upgrades, and an upgrade
   * needs a new backup anyway.
   */
  private void requireSameHistory(Catalog catalog, Listing listing, Chain chain)
      throws E2dException {
    OwnMember.Lineage found = probe.compare(catalog, listing, chain);
    if (found == OwnMember.Lineage.OTHER) {
      throw ChainRecording.gap(chain.base(), chain.reach(), "etcd has a different history there");
    }
    if (found == OwnMember.Lineage.UNKNOWN
        && chain.base().origin().hasOtherEtcd(sources.member().status().version())) {
      throw ChainRecording.gap(chain.base(), chain.reach(), "etcd's version has changed");
    }
  }

  private void requireSmallBacklog(Chain chain) throws E2dException {
    ends.requireNear(chain.base(), chain.reach());
    if (probe.hasLargeBacklog(chain)) {
      throw ChainRecording.gap(
          chain.base(),
          chain.reach(),
          "etcd seems to have more than %s MiB of later changes, and sending them would delay its clients"
              .formatted(WatchBacklog.MAX_BYTES >> 20));
    }
  }

  /**
   * Looks for a new backup, and starts switching the watch to that backup's chain.
   *
   * @return false if the watch cannot continue, for example when the store has lost a part of its
   *     chain
   */
  public boolean follow(Catalog catalog, ChainWatch watch) throws E2dException {
    ChainRecording current = watch.chain();
    ends.requireNear(current.base(), current.reach());
    if (watch.next().filter(ChainSwitch::hasBegun).isPresent()) {
      return true;
    }
    beginSearch();
    Optional<Entry> found = catalog.listing().verifiedOf(sources.member().status().clusterId());
    if (found.isEmpty()) {
      return false;
    }
    Entry newest = found.get();
    if (watch.next().filter(next -> next.target().base().id().equals(newest.id())).isPresent()) {
      return true;
    }
    if (!newest.id().equals(current.base().id())) {
      Chain chain = sources.chains().follow(catalog, newest);
      boolean covered = chain.broken().isEmpty() && watch.covers(newest);
      if (covered) {
        watch.switchTo(ends.recording(catalog, chain));
      }
      return covered;
    }
    if (watch.next().isPresent()) {
      return false;
    }
    // Compare with the stored chain, because another node may have extended it while this recorder
    // was stalled. The next write may not reveal that conflict, because merging frees the names of
    // the other node's chunks.
    Chain stored = sources.chains().follow(catalog, newest);
    if (stored.length() != current.chunks()) {
      return false;
    }
    if (stored.chunks().size() >= MAX_OBJECTS || stored.length() >= MAX_ORIGINALS) {
      requests.want(BackupCause.CHAIN_TOO_LONG);
    } else if (sources.chunks().hasOtherFormThan(newest)) {
      requests.want(BackupCause.FORMAT_CHANGED);
    }
    return true;
  }
}
