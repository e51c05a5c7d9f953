package sh.crit.e2d.snapshot.internal.delta;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.BackupState;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.spi.etcd.EtcdChanges;

/**
 * Stores every change of the cluster soon after it was made. The leader's node does this, in
 * regular turns. All state is in the store: after a failure, the next turn finds the end of the
 * chain there. One thread at a time.
 */
public final class Recorder {
  private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);

  /** A longer chain is slow to read, so a new backup begins the next one. */
  private static final int MOST_CHUNKS = 5_000;

  /** How soon backups by other nodes are noticed. */
  private static final Duration LOOK = Duration.ofMinutes(1);

  /** By then a restored cluster has the marker that names its backup. */
  private static final Duration SETTLED = Duration.ofSeconds(5);

  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final String BROKEN = "the recording keeps failing; the log has the details";

  private final Duration interval;
  private final Sources sources;
  private final InstantSource clock;
  private final Runnable backupWanted;
  private final BiConsumer<String, String> listener;
  private final ChainEnds ends;
  private final RecorderReach reach = new RecorderReach();
  private final AwaitedBackup waiting;
  private final ChainRecording.RecentTimes times = new ChainRecording.RecentTimes();
  private Optional<ChainWatch> session = Optional.empty();
  private String beginning = "";
  private String abandoned = ""; // the backup whose chain has failed last
  private Optional<RetryPause> pause = Optional.empty();
  private String lastProblem = "";
  private boolean etcdFailed; // since the last good turn
  private Optional<RetryPause> firstWanted = Optional.empty();
  private OptionalLong firstSeen = OptionalLong.empty();
  private Instant seen = Instant.EPOCH;
  private Instant looked = Instant.EPOCH;
  private volatile boolean refresh;
  private volatile boolean restart;
  private long failedAt = -1; // the stored revision when a turn last failed

  /**
   * The services that it uses.
   *
   * @param member the source of the changes
   */
  public record Sources(
      Catalog.Opening store,
      Chains chains,
      ChunkStore chunks,
      EtcdChanges changes,
      OwnMember member) {}

  /**
   * @param interval the maximum delay before changes are stored
   * @param backupWanted called when the chain cannot be continued without a new backup
   * @param listener receives up to which point changes are stored, and why they are not; one line
   *     each, or empty
   */
  public Recorder(
      Duration interval,
      Sources sources,
      InstantSource clock,
      Runnable backupWanted,
      BiConsumer<String, String> listener) {
    this.interval = interval;
    this.sources = sources;
    this.clock = clock;
    this.backupWanted = backupWanted;
    this.listener = listener;
    this.ends = new ChainEnds(sources);
    this.waiting = new AwaitedBackup(sources, clock, times);
  }

  /** Makes the next turn look for a new backup. Any thread. */
  public void noteNewBackup() {
    refresh = true;
  }

  /** Stores the changes as soon as this revision is among them. Any thread. */
  public void flush(long revision) {
    reach.want(revision);
  }

  /** Returns how far it has come. Any thread. */
  public RecorderReach reach() {
    return reach;
  }

  /** Makes the next turn open a new watch, after the newest backup. Any thread. */
  public void restart() {
    restart = true;
  }

  /**
   * Takes a turn of about one interval.
   *
   * @param leads whether this node leads its cluster
   * @return the pause before the next turn
   */
  public Duration turn(boolean leads) {
    if (restart) {
      restart = false;
      session.ifPresent(watch -> abandoned = watch.chain().base().id());
      endSession();
    }
    if (!leads) {
      end();
      pause = Optional.empty();
      lastProblem = "";
      listener.accept("", "");
      return shortly();
    }
    try {
      if (session.isEmpty() && !begin()) {
        return waiting.turn(shortly());
      }
      record(session.get());
      waiting.discard();
      return Duration.ZERO;
    } catch (E2dException e) {
      return failed(e);
    }
  }

  /** Returns the pause after which it notices that there is something to do. */
  public Duration shortly() {
    return interval.compareTo(SETTLED) < 0 ? interval : SETTLED;
  }

  /** Continues the chain of this cluster's newest backup, if there is one. */
  private boolean begin() throws E2dException {
    try (Catalog catalog = sources.store().open()) {
      looked = clock.instant();
      refresh = false;
      long cluster = sources.member().status().clusterId();
      Listing listing = catalog.look();
      Optional<Entry> base = listing.verifiedOf(cluster);
      if (base.isEmpty()) {
        wantFirst(cluster);
        return false;
      }
      pause = pause.filter(r -> r.subject().equals(base.get().id()));
      if (pause.filter(r -> !r.isOver(clock.instant())).isPresent()) {
        return false;
      }
      beginning = base.get().id();
      Chain chain = ends.whole(catalog, base.get());
      session = Optional.of(open(catalog, listing, chain));
      reach.reached(session.get().restorable().stored());
      if (sources.chunks().hasOtherFormThan(base.get())) {
        backupWanted.run();
      }
      if (lastProblem.isEmpty()) {
        LOG.info("recording changes after revision {} of backup {}", chain.reach(), beginning);
      }
      return true;
    }
  }

  /** Returns a watch for a chain, which asks etcd for as few past changes as possible. */
  private ChainWatch open(Catalog catalog, Listing listing, Chain chain) throws E2dException {
    ChainRecording newest = ends.recording(catalog, chain);
    Optional<ChainWatch> kept = waiting.takeFor(chain.base());
    if (kept.isPresent()) {
      kept.get().switchTo(newest);
      return kept.get();
    }
    ends.requireSameHistory(chain);
    Optional<Chain> former =
        ends.unfinished(catalog, listing, chain).filter(c -> !c.base().id().equals(abandoned));
    if (former.isPresent()) {
      try {
        ends.requireNear(former.get().base(), former.get().reach());
        ChainWatch watch =
            new ChainWatch(sources, clock, times, listing, ends.recording(catalog, former.get()));
        watch.switchTo(newest);
        return watch;
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.COMPACTED, ErrorCode.SNAPSHOT_DAMAGED);
        LOG.debug("the chain of the former backup is not continued", e);
      }
    }
    ends.requireNear(chain.base(), chain.reach());
    return new ChainWatch(sources, clock, times, listing, newest);
  }

  /**
   * After a restore the newest backup belongs to the former cluster, and a store may lose all that
   * it had. So a first backup is requested, because the next scheduled one may be far away.
   */
  private void wantFirst(long cluster) {
    if (!firstSeen.equals(OptionalLong.of(cluster))) {
      firstSeen = OptionalLong.of(cluster);
      seen = clock.instant();
      waiting.discard();
    }
    boolean settled = !clock.instant().isBefore(seen.plus(SETTLED));
    String id = Long.toHexString(cluster);
    Instant now = clock.instant();
    if (settled && firstWanted.filter(p -> p.subject().equals(id) && !p.isOver(now)).isEmpty()) {
      firstWanted = Optional.of(RetryPause.after(firstWanted, id, now));
      LOG.info("requesting a first backup of this cluster, so that changes can be recorded");
      times.clear();
      waiting.start();
      backupWanted.run();
    }
    listener.accept("", BackupState.FIRST_BACKUP_AWAITED);
  }

  private void record(ChainWatch watch) throws E2dException {
    watch.collect(watch.next().isPresent() ? shortly() : interval, reach::wanted);
    Instant now = clock.instant();
    boolean look = refresh || now.isAfter(looked.plus(LOOK)) || now.isBefore(looked);
    if (!watch.isDue() && !look && watch.next().isEmpty()) {
      report(watch.restorable());
      return;
    }
    try (Catalog catalog = sources.store().open()) {
      if (watch.isDue()) {
        String base = watch.restorable().base().id();
        if (catalog.store().find(catalog.names().sidecar(base)).isEmpty()) {
          LOG.warn("backup {} is gone, so no changes can follow it", base);
          endSession();
          return;
        }
        watch.store(catalog);
        pause = Optional.empty();
        // A store may be readable and still take nothing, so only a stored change ends a problem.
        if (!lastProblem.isEmpty()) {
          LOG.info("changes are recorded again");
          lastProblem = "";
        }
      }
      report(watch.restorable());
      if (look && !follow(catalog, watch)) {
        endSession();
      } else if (watch.next().isPresent()) {
        watch.advance(catalog);
        report(watch.restorable());
      }
    }
  }

  /**
   * Looks for a new backup.
   *
   * @return false if the watch cannot go on, as when the store has lost a part of its chain
   */
  private boolean follow(Catalog catalog, ChainWatch watch) throws E2dException {
    ChainRecording current = watch.chain();
    ends.requireNear(current.base(), current.reach());
    if (watch.next().filter(ChainSwitch::hasBegun).isPresent()) {
      return true;
    }
    looked = clock.instant();
    refresh = false;
    Optional<Entry> found = catalog.look().verifiedOf(sources.member().status().clusterId());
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
    if (watch.next().isPresent()
        || sources.chains().follow(catalog, newest).chunks().size() < current.chunks()) {
      return false;
    }
    if (current.chunks() >= MOST_CHUNKS || sources.chunks().hasOtherFormThan(newest)) {
      backupWanted.run();
    }
    return true;
  }

  private void report(ChainRecording current) {
    etcdFailed = false;
    reach.reached(current.stored());
    listener.accept(current.summary(), "");
  }

  private Duration failed(E2dException e) {
    LOG.debug("recording changes: a turn failed", e);
    String base = session.map(watch -> watch.chain().base().id()).orElse(beginning);
    boolean superseded = session.flatMap(ChainWatch::next).isPresent();
    if (session.isPresent() && failsAgain() && superseded) {
      abandoned = base; // a later backup has the changes that cannot be recorded
    }
    endSession();
    switch (e.code()) {
      case COMPACTED, SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED -> {
        abandoned = base;
        return superseded ? turn(true) : giveUp(base, e.getMessage());
      }
      case PRECONDITION_FAILED -> {
        LOG.info("another node has recorded the changes after {} meanwhile", base);
        return Duration.ZERO;
      }
      default -> {
        if (e.operation().startsWith("etcd.") && !etcdFailed) {
          etcdFailed = true; // it may only be restarting; the next turn tells
          return RETRY;
        }
        if (!e.getMessage().equals(lastProblem)) {
          LOG.warn("changes are currently not recorded: {}", e.getMessage());
        }
        lastProblem = e.getMessage();
        listener.accept("", e.getMessage());
        return RETRY;
      }
    }
  }

  /** Notes a failure, and returns whether nothing was stored since the last one. */
  private boolean failsAgain() {
    long before = failedAt;
    failedAt = session.map(watch -> watch.chain().stored()).orElse(0L);
    return failedAt == before;
  }

  /**
   * Recovers from a turn that has ended abruptly, as for lack of memory. If that happens twice at
   * the same changes, a new backup is requested that has them.
   */
  public void recover() {
    String base = session.map(watch -> watch.chain().base().id()).orElse(beginning);
    boolean again = failsAgain();
    end();
    if (again) {
      abandoned = base;
      // Once is enough: further backups follow when changes are found overdue.
      if (!lastProblem.equals(BROKEN)) {
        lastProblem = BROKEN;
        Duration unused = giveUp(base, BROKEN);
      }
    }
  }

  /** Requests a new backup, and tries the chain again later, because the problem may pass. */
  private Duration giveUp(String base, String why) {
    pause = Optional.of(RetryPause.after(pause, base, clock.instant()));
    LOG.warn(
        "requesting a new backup, because changes cannot be recorded after the last one: {}", why);
    times.clear();
    listener.accept(
        "",
        "waiting for a new backup, and checking again at %s: %s"
            .formatted(pause.get().until(), why));
    try {
      waiting.start();
    } finally {
      backupWanted.run();
    }
    return shortly();
  }

  private void endSession() {
    reach.reached(0);
    session.ifPresent(ChainWatch::close);
    session = Optional.empty();
  }

  /** Stops. Pending changes are read from etcd again later. */
  public void end() {
    endSession();
    waiting.end();
  }
}
