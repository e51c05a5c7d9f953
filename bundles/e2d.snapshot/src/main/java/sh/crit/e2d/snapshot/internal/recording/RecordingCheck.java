package sh.crit.e2d.snapshot.internal.recording;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.Backoff;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.chain.StoredReach;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.owner.HistoryTracker;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.rules.BackupPolicy;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.StoreWatchdog;

/**
 * Checks, independently of the recorder, that etcd's changes reach the backup store. It remembers
 * an etcd revision, and expects to find it in the store within a deadline (the promise). Every node
 * does this, so a problem is noticed even when no node records. The store is not queried while
 * nothing is written. If snapshot.interval is {@code auto}, the leader's node also skips the query
 * for changes that its recorder has read back, because its regular backup check covers them.
 *
 * <p>Overdue changes cause a warning and a full backup. Further full backups follow after a minute,
 * and then at growing intervals up to snapshot.interval, or 5 minutes with auto. They do not clear
 * the warning, because the next change would be just as late. The warning clears only when changes
 * are recorded, or when the recorder has nothing left to record.
 *
 * <p>There is no warning without writes or a quorum, while the first backup is not yet late, or
 * after a single lost connection to etcd. Nor does a follower's node warn if it cannot read the
 * store or has its own backup directory.
 *
 * <p>Thread-safe. Queries run separately from the timer, because they may hang.
 */
public final class RecordingCheck implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RecordingCheck.class);
  private static final Duration TICK = Duration.ofSeconds(10);

  /**
   * The deadline for storing a change, as a multiple of the incremental backup interval. It allows
   * for one failed upload, and for the duration of the next upload.
   */
  private static final int INTERVALS = 3;

  /** The minimum deadline for storing a change, which is long enough for a leader change. */
  private static final Duration MIN_PROMISE = Duration.ofSeconds(30);

  /** How long a recorder or a query may make no progress before it is restarted. */
  static final Duration STUCK = Duration.ofMinutes(2);

  /** How often a follower's node queries the store with {@code auto}. Queries cost money. */
  private static final Duration FOLLOWER_PAUSE = Duration.ofMinutes(1);

  private static final String NAME = "the check of the recording";
  private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);

  private final BackupSettings settings;
  private final Duration promise;
  private final OwnMember member;
  private final ChunkStore chunks;
  private final BackupStatus status;
  private final HistoryTracker history;
  private final BackupDuty duty;
  private final RecordingLoop recording;
  private final Consumer<BackupCause> request;
  private final Timing timing;
  private final StoreWatchdog questions;
  private final AtomicBoolean asking = new AtomicBoolean();
  private final Loop loop = new Loop(NAME, Loop.LASTING, LOG::error);
  private volatile BooleanSupplier upgrading = () -> false;
  private long cluster;
  private long seen;

  /**
   * Revisions up to this one need not be looked for in the store. Either this node recorded them,
   * or it found at this revision that its backup directory is not shared.
   */
  private long excused;

  /**
   * The revision that the stored changes had reached at the last check. Reset to 0 when this node
   * gains or loses the leadership.
   */
  private long followed;

  /**
   * Whether changes have reached the store while this node was a follower, which shows that the
   * backup directory is shared.
   */
  private boolean othersRecord;

  private boolean leader;
  private StoredReach stored = new StoredReach(Optional.empty(), 0);
  private Optional<Awaited> awaited = Optional.empty();
  private Optional<Outage> outage = Optional.empty();

  /** A revision that has not been seen in the store yet, and when it was seen in etcd. */
  private record Awaited(long revision, Duration since) {}

  /** The timers of a period during which changes are overdue. */
  private static final class Outage {
    private Duration moved;
    private Duration lacked;
    private Duration nextBackup;
    private int backups;

    Outage(Duration now) {
      moved = now;
      lacked = now;
      nextBackup = now;
    }
  }

  public RecordingCheck(
      BackupSettings settings,
      KnownStore known,
      OwnMember member,
      ChunkStore chunks,
      HistoryTracker history,
      BackupDuty duty,
      RecordingLoop recording,
      Consumer<BackupCause> request,
      Timing timing) {
    this.settings = settings;
    this.promise =
        Collections.max(List.of(settings.deltaInterval().multipliedBy(INTERVALS), MIN_PROMISE));
    this.member = member;
    this.chunks = chunks;
    this.status = known.status();
    this.history = history;
    this.duty = duty;
    this.recording = recording;
    this.request = request;
    this.timing = timing;
    this.questions = new StoreWatchdog(known, timing);
  }

  /**
   * Sets the check for whether some node still runs e2d version 1 and records no changes. That node
   * may be the leader, so followers do not warn of missing changes meanwhile.
   */
  public void excuseOthersWhile(BooleanSupplier upgrading) {
    this.upgrading = upgrading;
  }

  public void start() {
    loop.repeatOn(timing::after, TICK, this::tick, TICK);
  }

  /** Returns the revision up to which the store held the cluster's data at the last query. */
  public synchronized StoredReach stored() {
    return stored;
  }

  private Duration tick() {
    if (!asking.get()) {
      timing.after(Duration.ZERO, this::askOnce);
    } else if (questions.isUnresponsive(TICK)) {
      unanswered();
      questions.interruptIfUnresponsive(STUCK);
    }
    return TICK;
  }

  private void askOnce() {
    if (asking.compareAndSet(false, true)) {
      try {
        if (!Loop.once(NAME, Loop.LASTING, LOG::error, () -> questions.watch(this::ask))) {
          unanswered();
        }
      } finally {
        asking.set(false);
      }
    }
  }

  /** Runs one check, and returns whether the member has answered. */
  private boolean ask() {
    MemberStatus now;
    try {
      now = member.status();
    } catch (E2dException e) {
      LOG.debug("the recording cannot be checked without the member", e);
      postpone();
      return false;
    }
    Optional<Awaited> due = due(now);
    if (due.isPresent() && !member.catchUp()) {
      // Postpone the check: no node records without a quorum, and this member may belong to a
      // cluster that was replaced.
      postpone();
    } else if (due.isPresent()) {
      compareWithStore(now, due.get());
    }
    return true;
  }

  private void compareWithStore(MemberStatus now, Awaited due) {
    try (Catalog catalog = questions.open()) {
      Listing listing = catalog.listing();
      history.reportListing(listing, now);
      if (history.isDiverged() != listing.viewpoint().diverged()) {
        // This node and the listing disagree on whether the cluster has diverged from the store's
        // history. Skip the check, because the listing still includes the changes of the abandoned
        // history.
        return;
      }
      StoredReach reach = StoredReach.of(catalog, listing, chunks, now.clusterId(), due.revision());
      if (duty.leads(now) || expectsChanges(listing, now, reach, due)) {
        found(now, due, reach);
      } else {
        excuse();
      }
    } catch (E2dException e) {
      LOG.debug("the store does not tell whether changes are stored", e);
      unanswered();
    }
  }

  /** Whether a follower can expect the leader's node to write changes to the follower's store. */
  private boolean expectsChanges(Listing listing, MemberStatus now, StoredReach reach, Awaited due)
      throws E2dException {
    return (getsChanges(reach, due) || isShared(listing, now))
        && (reach.revision() >= due.revision() || !upgrading.getAsBoolean());
  }

  /**
   * Whether changes recorded by another node arrive in this store. Used only with {@code auto},
   * where they may be the only sign that a new leader's node shares the backup directory.
   */
  private synchronized boolean getsChanges(StoredReach reach, Awaited due) {
    othersRecord |= followed > 0 && reach.changes() > followed;
    followed = reach.changes();
    return settings.auto() && (othersRecord || reach.changes() >= due.revision());
  }

  /**
   * Whether other nodes use this store too. A directory that only this node uses receives no
   * changes while another node is the leader.
   */
  private boolean isShared(Listing listing, MemberStatus now) throws E2dException {
    if (!settings.isFolder() || duty.provesSharedStore()) {
      return true;
    }
    Set<String> makers =
        listing.entries().stream()
            .filter(entry -> entry.origin().clusterId() == now.clusterId())
            .map(entry -> entry.origin().node())
            .filter(node -> !node.isEmpty() && !node.equals(member.node()))
            .collect(Collectors.toSet());
    return !makers.isEmpty()
        && member.members().stream().anyMatch(other -> makers.contains(other.name()));
  }

  /**
   * Records the state of etcd, and returns the revision to look for in the store, if a check is
   * due.
   */
  private synchronized Optional<Awaited> due(MemberStatus now) {
    boolean leads = duty.leads(now);
    if (now.clusterId() != cluster || now.revision() < seen) {
      forget();
    } else if (leads != leader) {
      if (settings.isFolder()) {
        postpone();
      }
      excused = 0;
      followed = 0;
      othersRecord = false;
    }
    cluster = now.clusterId();
    seen = now.revision();
    leader = leads;
    long recorded = settings.auto() && leads && outage.isEmpty() ? recording.recorded() : 0;
    if (awaited.filter(a -> a.revision() <= recorded).isPresent()) {
      postpone();
      excused = recorded;
      status.changesSeen(Math.min(recorded, seen));
    }
    if (awaited.isEmpty()) {
      awaitNext();
      return Optional.empty();
    }
    Duration least = settings.auto() && !leads ? FOLLOWER_PAUSE : Duration.ZERO;
    Duration pause = Collections.max(List.of(least, promise.dividedBy(2)));
    return awaited.filter(a -> outage.isPresent() || isOver(a.since(), pause));
  }

  private void awaitNext() {
    if (seen > Math.max(stored.revision(), excused)) {
      awaited = Optional.of(new Awaited(seen, timing.elapsed()));
    } else if (outage.isPresent()) {
      // No revision is waiting to be stored, so the store cannot show that recording works again.
      // Decide without the store whether the outage is over.
      if (recording.recorded() >= seen || (!leader && isOver(outage.get().lacked, STUCK))) {
        fixed();
      } else {
        restartIfStuck(outage.get());
      }
    }
  }

  private synchronized void found(MemberStatus now, Awaited due, StoredReach reach) {
    boolean late = isOver(due.since(), promise);
    if (reach.changes() > stored.changes()) {
      outage.ifPresent(current -> current.moved = timing.elapsed());
    }
    stored = reach;
    status.changesSeen(reach.changes());
    if (reach.changes() >= (late ? now.revision() : due.revision())) {
      fixed();
    }
    if (reach.revision() >= due.revision()) {
      awaited = Optional.empty();
      awaitNext();
    } else if (late) {
      overdue(due);
    }
  }

  /**
   * Handles a failed query. The leader's node treats the awaited revision as not stored, because it
   * cannot write to a store that it cannot read. Other nodes draw no conclusion.
   */
  private synchronized void unanswered() {
    if (leader) {
      awaited.filter(a -> isOver(a.since(), promise)).ifPresent(this::overdue);
    } else {
      postpone();
    }
  }

  private void overdue(Awaited due) {
    Duration now = timing.elapsed();
    if (outage.isEmpty()) {
      outage = Optional.of(new Outage(now));
      String what =
          "revision %s did not reach the store within %s s, so full backups are taken instead; see the log of the leader's node"
              .formatted(due.revision(), promise.toSeconds());
      status.changesOverdue(what);
      LOG.warn("changes between backups are not stored: revision {} is overdue", due.revision());
    }
    Outage current = outage.get();
    current.lacked = now;
    restartIfStuck(current);
    if (now.compareTo(current.nextBackup) >= 0 && isMyTurn(due)) {
      current.nextBackup =
          now.plus(
              current.backups++ == 0
                  ? FIRST_PAUSE
                  : new Backoff(FIRST_PAUSE, settings.interval()).after(current.backups));
      request.accept(BackupCause.CHANGES_OVERDUE);
    }
  }

  /**
   * Whether this node should request a full backup. It never requests the first backup, which is
   * requested elsewhere. Followers first give the leader's node time to make the backup.
   */
  private boolean isMyTurn(Awaited due) {
    Optional<Duration> took = stored.backup().map(Entry::duration);
    Duration waited = timing.elapsed().minus(due.since());
    return took.isPresent()
        && (leader
            || BackupPolicy.followerStepsIn(
                BackupCause.CHANGES_OVERDUE, waited, promise, took.get()));
  }

  private void restartIfStuck(Outage current) {
    if (isOver(current.moved, STUCK.plus(settings.deltaInterval()))) {
      current.moved = timing.elapsed();
      recording.restart();
    }
  }

  private void fixed() {
    if (outage.isPresent()) {
      outage = Optional.empty();
      status.changesOverdue("");
      LOG.info("changes are no longer overdue");
    }
  }

  private synchronized void postpone() {
    awaited = Optional.empty();
  }

  private synchronized void excuse() {
    forget();
    excused = seen;
  }

  private void forget() {
    postpone();
    excused = 0;
    stored = new StoredReach(Optional.empty(), 0);
    status.changesSeen(0);
    fixed();
  }

  private boolean isOver(Duration since, Duration time) {
    return timing.elapsed().minus(since).compareTo(time) >= 0;
  }

  @Override
  public void close() {
    loop.close();
  }
}
