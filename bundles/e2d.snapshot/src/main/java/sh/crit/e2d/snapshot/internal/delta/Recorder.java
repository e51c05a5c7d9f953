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
import sh.crit.e2d.api.model.BackupState;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.EtcdChanges.Change;
import sh.crit.e2d.spi.etcd.EtcdChanges.Put;
import sh.crit.e2d.spi.etcd.EtcdChanges.Revision;
import sh.crit.e2d.spi.etcd.EtcdCluster;

/**
 * Stores every change of the cluster soon after it was made. The leader's node does this, in
 * regular turns. All state is in the store: after a failure, the next turn finds the end of the
 * chain there. One thread at a time.
 */
public final class Recorder {
  private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** A chunk of this size is written at once. */
  private static final long MOST_BYTES = 4 << 20;

  /** A longer chain is slow to read, so a new backup begins the next one. */
  private static final int MOST_CHUNKS = 5_000;

  /** How soon backups by other nodes are noticed. */
  private static final Duration LOOK = Duration.ofMinutes(1);

  /** By then a restored cluster has the marker that names its backup. */
  private static final Duration SETTLED = Duration.ofSeconds(5);

  /** How soon {@link #flush} is noticed. */
  private static final Duration GLANCE = Duration.ofMillis(50);

  private static final long UNKNOWN_TTL = 0;
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final Duration interval;
  private final Sources sources;
  private final InstantSource clock;
  private final Runnable backupWanted;
  private final BiConsumer<String, String> listener;
  private final ChainRecording.RecentTimes times = new ChainRecording.RecentTimes();
  private Optional<ChainRecording> session = Optional.empty();
  private Optional<EtcdChanges.Feed> feed = Optional.empty();
  private String beginning = "";
  private Optional<RetryPause> pause = Optional.empty();
  private String lastProblem = "";
  private Optional<RetryPause> firstWanted = Optional.empty();
  private OptionalLong firstSeen = OptionalLong.empty();
  private Instant seen = Instant.EPOCH;
  private Instant looked = Instant.EPOCH;
  private volatile boolean refresh;
  private volatile long last;

  /**
   * The pause before a chain that could not be continued is tried again, or a first backup is
   * requested again.
   *
   * @param subject the backup that the chain follows, or the cluster that has none
   */
  private record RetryPause(String subject, Instant until, Duration length) {
    private static final Duration FIRST = Duration.ofSeconds(30);
    private static final Duration LONGEST = Duration.ofMinutes(10);

    /** Doubles the pause after each failure with the same chain. */
    static RetryPause after(Optional<RetryPause> former, String subject, Instant now) {
      Duration twice =
          former
              .filter(pause -> pause.subject().equals(subject))
              .map(pause -> pause.length().multipliedBy(2))
              .orElse(FIRST);
      Duration length = twice.compareTo(LONGEST) < 0 ? twice : LONGEST;
      return new RetryPause(subject, now.plus(length), length);
    }

    /** Also true when the clock was set back. */
    boolean isOver(Instant now) {
      return !now.isBefore(until) || now.isBefore(until.minus(length));
    }
  }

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
  }

  /** Makes the next turn look for a new backup. Any thread. */
  public void look() {
    refresh = true;
  }

  /** Ends the turn early that has this revision as its last. Any thread. */
  public void flush(long revision) {
    last = revision;
  }

  /**
   * Takes a turn of about one interval.
   *
   * @param leads whether this node leads its cluster
   * @return the pause before the next turn
   */
  public Duration turn(boolean leads) {
    if (!leads) {
      end();
      pause = Optional.empty();
      lastProblem = "";
      listener.accept("", "");
      return interval;
    }
    try {
      if (session.isEmpty() && !begin()) {
        return interval.compareTo(SETTLED) < 0 ? interval : SETTLED;
      }
      record(session.orElseThrow());
      return Duration.ZERO;
    } catch (E2dException e) {
      return failed(e);
    }
  }

  /** Continues the chain of this cluster's newest backup, if there is one. */
  private boolean begin() throws E2dException {
    try (Catalog catalog = sources.store().open()) {
      looked = clock.instant();
      refresh = false;
      long cluster = sources.member().status().clusterId();
      Optional<Entry> base = catalog.look().verifiedOf(cluster);
      if (base.isEmpty()) {
        wantFirst(cluster);
        return false;
      }
      String id = base.get().id();
      pause = pause.filter(r -> r.subject().equals(id));
      if (pause.filter(r -> !r.isOver(clock.instant())).isPresent()) {
        return false;
      }
      beginning = base.get().id();
      Chain chain = sources.chains().follow(catalog, base.get());
      if (chain.newerVersion().isPresent()) {
        throw ChainRecording.gap(chain.base(), chain.reach(), "a newer version of e2d went on");
      }
      chain.requireWhole();
      Optional<Revision> last = sources.chunks().last(catalog.store(), chain);
      ChainRecording begun = new ChainRecording(chain, last, sources.member().position());
      requireSameHistory(chain);
      String endpoint = sources.member().endpoint();
      feed = Optional.of(sources.changes().watch(endpoint, begun.from(), DEADLINE));
      session = Optional.of(begun);
      if (sources.chunks().hasOtherFormThan(base.get())) {
        backupWanted.run();
      }
      if (lastProblem.isEmpty()) {
        LOG.info("recording changes after revision {} of backup {}", chain.reach(), beginning);
      }
      return true;
    }
  }

  /** Checks that the cluster continues the history of the chain. */
  private void requireSameHistory(Chain chain) throws E2dException {
    EtcdCluster.MemberStatus now = sources.member().status();
    if (now.revision() < chain.reach()) {
      // A new leader may not have applied all committed entries.
      sources.member().askQuorum();
      now = sources.member().status();
    }
    if (now.revision() < chain.reach()) {
      throw ChainRecording.gap(
          chain.base(), chain.reach(), "etcd is only at revision " + now.revision());
    }
    // If there is a chunk, its last revision is compared when etcd sends it.
    if (!chain.leads()
        && sources.member().lineage(chain.base(), now.version()) == OwnMember.Lineage.OTHER) {
      throw ChainRecording.gap(chain.base(), chain.reach(), "etcd has a different history there");
    }
  }

  /**
   * After a restore the newest backup belongs to the former cluster, and a store may lose all that
   * it had. So a first backup is requested, because the next scheduled one may be far away.
   */
  private void wantFirst(long cluster) {
    if (!firstSeen.equals(OptionalLong.of(cluster))) {
      firstSeen = OptionalLong.of(cluster);
      seen = clock.instant();
    }
    boolean settled = !clock.instant().isBefore(seen.plus(SETTLED));
    String id = Long.toHexString(cluster);
    Instant now = clock.instant();
    if (settled && firstWanted.filter(p -> p.subject().equals(id) && !p.isOver(now)).isEmpty()) {
      firstWanted = Optional.of(RetryPause.after(firstWanted, id, now));
      LOG.info("requesting a first backup of this cluster, so that changes can be recorded");
      times.clear();
      backupWanted.run();
    }
    listener.accept("", BackupState.FIRST_BACKUP_AWAITED);
  }

  private void record(ChainRecording current) throws E2dException {
    Instant end = clock.instant().plus(interval);
    Duration left = interval;
    // The remaining time is too long if the clock was set back.
    while (left.compareTo(Duration.ZERO) > 0
        && left.compareTo(interval) <= 0
        && (current.idle() || (current.bytes() < MOST_BYTES && current.reach() != last))) {
      boolean glances = !current.idle() && GLANCE.compareTo(left) < 0;
      Optional<Revision> next = feed.orElseThrow().next(glances ? GLANCE : left);
      if (next.isPresent()) {
        take(current, next.get());
      }
      left = Duration.between(clock.instant(), end);
    }
    Instant now = clock.instant();
    boolean look = refresh || now.isAfter(looked.plus(LOOK)) || now.isBefore(looked);
    if (current.idle() && !look) {
      report(current);
      return;
    }
    try (Catalog catalog = sources.store().open()) {
      if (!current.idle()) {
        if (catalog.store().find(catalog.names().sidecar(current.base().id())).isEmpty()) {
          LOG.warn("backup {} is gone, so no changes can follow it", current.base().id());
          end();
          return;
        }
        current.flush(catalog, sources.chunks(), sources.member().position());
        pause = Optional.empty();
        logSuccess();
      }
      report(current);
      if (look) {
        follow(catalog, current);
      }
    }
  }

  /** A store may be readable and still take nothing, so only a stored change ends a problem. */
  private void logSuccess() {
    if (!lastProblem.isEmpty()) {
      LOG.info("changes are recorded again");
      lastProblem = "";
    }
  }

  private void take(ChainRecording current, Revision revision) throws E2dException {
    if (!current.take(revision, times)) {
      return;
    }
    for (Change change : revision.changes()) {
      if (change instanceof Put put && put.lease() != 0 && !current.knows(put.lease())) {
        String endpoint = sources.member().endpoint();
        OptionalLong ttl = sources.changes().grantedTtl(endpoint, put.lease(), DEADLINE);
        current.lease(put.lease(), ttl.orElse(UNKNOWN_TTL));
      }
    }
  }

  /** Ends this chain when there is a new backup, or when the store has lost a part of it. */
  private void follow(Catalog catalog, ChainRecording current) throws E2dException {
    looked = clock.instant();
    refresh = false;
    long cluster = sources.member().status().clusterId();
    Optional<Entry> newest = catalog.look().verifiedOf(cluster);
    if (newest
        .filter(e -> e.sameTimeline(current.base()) && e.origin().revision() > current.reach())
        .isPresent()) {
      // A standby needs every revision, so this chain goes on until the next one begins.
      refresh = true;
      return;
    }
    if (newest.isEmpty()
        || !newest.get().id().equals(current.base().id())
        || sources.chains().follow(catalog, newest.get()).chunks().size() < current.chunks()) {
      end();
    } else if (current.chunks() >= MOST_CHUNKS || sources.chunks().hasOtherFormThan(newest.get())) {
      backupWanted.run();
    }
  }

  private void report(ChainRecording current) {
    listener.accept(
        "changes are stored up to revision "
            + current.reach()
            + (current.chunks() == 0 ? "" : ", of " + current.time())
            + ", after backup "
            + current.base().id(),
        "");
  }

  private Duration failed(E2dException e) {
    LOG.debug("recording changes: a turn failed", e);
    String base = session.map(s -> s.base().id()).orElse(beginning);
    end();
    switch (e.code()) {
      case COMPACTED, SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED -> {
        giveUp(base, e);
        return interval;
      }
      case PRECONDITION_FAILED -> {
        LOG.info("another node has recorded the changes after {} meanwhile", base);
        return Duration.ZERO;
      }
      default -> {
        if (!e.getMessage().equals(lastProblem)) {
          LOG.warn("changes are currently not recorded: {}", e.getMessage());
        }
        lastProblem = e.getMessage();
        listener.accept("", e.getMessage());
        return RETRY;
      }
    }
  }

  /**
   * Requests a new backup, and tries the chain again after a pause, because the problem may be
   * temporary.
   */
  private void giveUp(String base, E2dException e) {
    pause = Optional.of(RetryPause.after(pause, base, clock.instant()));
    Instant until = pause.get().until();
    LOG.warn(
        "requesting a new backup, because changes cannot be recorded after the last one: {}",
        e.getMessage());
    times.clear();
    listener.accept(
        "",
        "waiting for a new backup, and checking again at %s: %s".formatted(until, e.getMessage()));
    backupWanted.run();
  }

  /** Stops. Pending changes are read from etcd again later. */
  public void end() {
    feed.ifPresent(EtcdChanges.Feed::close);
    feed = Optional.empty();
    session = Optional.empty();
  }
}
