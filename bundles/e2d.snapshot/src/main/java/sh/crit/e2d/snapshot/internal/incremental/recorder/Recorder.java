package sh.crit.e2d.snapshot.internal.incremental.recorder;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainChoice;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainEnds;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;

/**
 * Stores every change of the cluster soon after it was made. Changes are uploaded in objects called
 * chunks, and the chunks after one full backup form a chain. The leader's node does this in
 * repeated turns, each about one interval long. All state is in the store: after a failure, the
 * next turn finds the end of the chain there. Not thread-safe, except where stated.
 *
 * <p>Recording costs one upload for each interval in which something changed, one more for every 4
 * MiB of changes, and up to 8 MiB of memory. After 5,000 chunks in one chain (a merged chunk counts
 * once) or 100,000 uploads, the next full backup is taken early. If recording falls more than
 * 100,000 revisions behind, or has to begin more than 256 MiB behind, a full backup is taken
 * instead of catching up, because sending so many changes would delay etcd's writes. A standby then
 * starts over from that backup.
 *
 * <p>A node that is stopped cleanly first stores its pending changes. Each new chunk is read back
 * before it counts as stored. The chunks after the newest backup are checked against the store's
 * listing every minute while keys are written, and otherwise at least every 15 minutes. If a chunk
 * is damaged or lost, a full backup is taken and the status shows a warning for a day. The time
 * between that chunk and the new backup may be impossible to restore.
 */
public final class Recorder {
  private static final Logger LOG = LoggerFactory.getLogger(Recorder.class);

  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final String BROKEN = "the recording keeps failing; the log has the details";

  private final Duration interval;
  private final Sources sources;
  private final BiConsumer<String, String> listener;
  private final ChainEnds ends;
  private final RecorderReach reach = new RecorderReach();
  private final AwaitedBackup waiting;
  private final BackupRequests requests;
  private final ChainChoice choice;
  private Optional<ChainWatch> session = Optional.empty();
  private Optional<AuthChangeRecorder> users = Optional.empty();
  private String watched = ""; // the URL of the member in the last turn
  private String beginning = "";
  private String lastProblem = "";
  private boolean etcdFailed; // whether etcd has failed since the last successful turn
  private boolean etcdWasDown; // whether the last problem was an etcd failure with no open watch
  private boolean takesOver; // whether nothing was stored since this node became the recorder
  private volatile boolean restart;
  private volatile Consumer<String> loss = line -> {};
  private volatile Consumer<Entry> rollback = backup -> {};
  private volatile BooleanSupplier contradicted = () -> false;
  private String storedAfter = ""; // the ID of the backup in the last report
  private long storedUpTo;
  private long failedAt = -1; // the stored revision when a turn last failed

  /**
   * The services that the recorder uses.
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
   * @param listener receives a summary of how far changes are stored, and the reason why they are
   *     not being stored; each is one line, or empty
   */
  public Recorder(
      Duration interval,
      Sources sources,
      InstantSource clock,
      Consumer<BackupCause> backupWanted,
      BiConsumer<String, String> listener) {
    this.interval = interval;
    this.sources = sources;
    this.listener = listener;
    this.ends = new ChainEnds(sources);
    ChainRecording.RecentTimes times = new ChainRecording.RecentTimes();
    this.waiting = new AwaitedBackup(sources, clock, times);
    this.requests =
        new BackupRequests(clock, times, waiting, backupWanted, why -> listener.accept("", why));
    this.choice = new ChainChoice(sources, clock, times, waiting, requests);
  }

  /**
   * Sets the listener that receives a one-line message when the store has lost changes. May be
   * called from any thread.
   */
  public void onLoss(Consumer<String> listener) {
    this.loss = listener;
  }

  /**
   * Sets the listener for rollbacks. It receives a backup if the cluster lacks writes that are in
   * that backup or its recorded changes. May be called from any thread.
   */
  public void onRollback(Consumer<Entry> listener) {
    this.rollback = listener;
  }

  /**
   * Sets a check for whether the member's data was found to have diverged. While the check returns
   * true, each turn discards the changes that it has collected. May be called from any thread.
   */
  public void discardWhile(BooleanSupplier contradicted) {
    this.contradicted = contradicted;
  }

  /**
   * Makes the recorder also record changes of users and roles in the store. Must be called before
   * the first turn.
   */
  public void watchUsers(MemberUsers ofMember) {
    users = Optional.of(new AuthChangeRecorder(ofMember, sources.store()));
  }

  /**
   * Sets the member's database file, which is used to measure the past changes that a new watch
   * would request. Must be called before the first turn.
   */
  public void measureBacklogIn(Path database) {
    choice.measureBacklogIn(database);
  }

  /** Makes the next turn look for a new backup. May be called from any thread. */
  public void noteNewBackup() {
    choice.wantSearch();
  }

  /**
   * Makes the recorder store the pending changes as soon as they include this revision. May be
   * called from any thread.
   */
  public void flush(long revision) {
    reach.want(revision);
  }

  /**
   * Whether the member reports that it is not the leader. The request is cheap. May be called from
   * any thread.
   */
  public boolean readsFollower() {
    try {
      EtcdCluster.MemberStatus now = sources.member().status();
      return now.leaderId() != now.memberId();
    } catch (E2dException e) {
      LOG.trace("the member does not report its leader", e);
      return false;
    }
  }

  /** Returns the recorder's progress. May be called from any thread. */
  public RecorderReach reach() {
    return reach;
  }

  /** Makes the next turn open a new watch for the newest backup. May be called from any thread. */
  public void restart() {
    restart = true;
  }

  /**
   * Runs one turn, which records changes for about one interval.
   *
   * @param leads whether this node's member is the leader
   * @return the pause before the next turn
   */
  public Duration turn(boolean leads) {
    if (restart) {
      restart = false;
      session.ifPresent(watch -> choice.abandon(watch.chain().base().id()));
      endSession();
    }
    String url = sources.member().url();
    if (!url.equals(watched)) {
      // The member has changed, so close the old watch. If the old member's machine is lost, that
      // watch would never fail, but just deliver nothing.
      watched = url;
      end();
    }
    if (!leads) {
      takesOver = true;
      end();
      requests.endPause();
      lastProblem = "";
      listener.accept("", "");
      return shortPause();
    }
    try {
      if (session.isEmpty() && !begin()) {
        return waiting.turn(shortPause());
      }
      record(session.get());
      waiting.discard();
      return Duration.ZERO;
    } catch (E2dException e) {
      return failed(e);
    }
  }

  /** Returns the short pause after which the recorder checks again for work. */
  public Duration shortPause() {
    return interval.compareTo(BackupRequests.SETTLED) < 0 ? interval : BackupRequests.SETTLED;
  }

  /**
   * Opens a session, which is a watch that continues the chain of the cluster's newest backup.
   * Returns false if the recorder has to wait for a backup.
   */
  private boolean begin() throws E2dException {
    try (Catalog catalog = sources.store().open()) {
      choice.beginSearch();
      long cluster = sources.member().status().clusterId();
      Listing listing = catalog.listing();
      Optional<Entry> base = listing.verifiedOf(cluster);
      if (base.isEmpty()) {
        requests.wantFirst(cluster);
        return false;
      }
      boolean awaited = requests.isAwaited(base.get().id());
      if (requests.isPaused(base.get().id())) {
        return false;
      }
      beginning = base.get().id();
      Chain chain = ends.whole(catalog, base.get());
      noticeLoss(chain);
      session = Optional.of(choice.open(catalog, listing, chain, rollback));
      reach.reached(session.get().restorable().stored());
      if (takesOver) {
        // Store the changes since the leader change immediately: they have already waited, and this
        // node may not stay leader for a whole interval.
        flush(sources.member().status().revision());
      }
      if (sources.chunks().hasOtherFormThan(base.get())) {
        requests.want(BackupCause.FORMAT_CHANGED);
      }
      announce(session.get(), chain, awaited);
      return true;
    }
  }

  /**
   * Reports that recording has started. This clears the status of waiting for a backup or for etcd,
   * but not a reported problem with the store.
   */
  private void announce(ChainWatch watch, Chain chain, boolean awaited) {
    if (etcdWasDown) {
      lastProblem = "";
    }
    if (lastProblem.isEmpty()) {
      LOG.info("recording changes after revision {} of backup {}", chain.reach(), beginning);
      if (awaited || etcdWasDown) {
        listener.accept(watch.restorable().summary(), "");
      }
    }
    etcdWasDown = false;
  }

  /**
   * Detects that a chain has lost its last chunks. Such a chain looks complete, so only the
   * recorder that stored them can notice.
   */
  private void noticeLoss(Chain chain) {
    if (chain.base().id().equals(storedAfter) && chain.reach() < storedUpTo) {
      String what =
          "the store has lost the changes from revision %s to %s after backup %s, so a full backup is taken"
              .formatted(chain.reach() + 1, storedUpTo, storedAfter);
      storedAfter = "";
      LOG.warn("{}", what);
      loss.accept(what);
    }
  }

  private void record(ChainWatch watch) throws E2dException {
    collect(watch);
    if (contradicted.getAsBoolean()) {
      endSession(); // the next leader's node reads these changes from its own member
      return;
    }
    users.ifPresent(seen -> seen.look(watch));
    noteUsers(watch);
    boolean search = choice.isSearchDue(watch);
    if (!watch.isDue() && !search && watch.next().isEmpty()) {
      report(watch.restorable());
      return;
    }
    try (Catalog catalog = sources.store().open()) {
      if (catalog.viewpoint().disowns(watch.restorable().base())) {
        endSession();
        return;
      }
      if (watch.isDue()) {
        String base = watch.restorable().base().id();
        if (catalog.store().find(catalog.names().sidecar(base)).isEmpty()) {
          LOG.warn("backup {} is gone, so no changes can follow it", base);
          endSession();
          return;
        }
        watch.store(catalog);
        noteStored();
      }
      report(watch.restorable());
      if (search && !choice.follow(catalog, watch)) {
        endSession();
      } else if (watch.next().isPresent()) {
        noteUsers(watch);
        watch.advance(catalog);
        report(watch.restorable());
      }
    }
  }

  /**
   * Collects changes. If etcd fails in companion mode, stores the pending changes, because etcd's
   * data may be gone and only this node has them. In other modes the next leader's node reads those
   * changes from its own member.
   */
  private void collect(ChainWatch watch) throws E2dException {
    try {
      watch.collect(watch.next().isPresent() ? shortPause() : interval, reach::wanted);
    } catch (E2dException e) {
      if (watch.next().isEmpty()
          && watch.chain().hasDiverged()
          && !watch.chain().base().hasSuspectChanges()) {
        rollback.accept(watch.chain().base());
      }
      if (sources.member().mayVanish()
          && Failures.isOfEtcd(e)
          && watch.isDue()
          && !Thread.currentThread().isInterrupted()) {
        users.ifPresent(seen -> seen.look(watch));
        noteUsers(watch);
        try (Catalog catalog = sources.store().open()) {
          watch.store(catalog);
        }
        report(watch.restorable());
      }
      throw e;
    }
  }

  /**
   * Clears the last problem. Only a successful write clears it, because a store may be readable and
   * still reject writes.
   */
  private void noteStored() {
    takesOver = false;
    requests.endPause();
    if (!lastProblem.isEmpty()) {
      LOG.info("changes are recorded again");
      lastProblem = "";
    }
  }

  private void noteUsers(ChainWatch watch) throws E2dException {
    if (users.isPresent()) {
      users.get().note(watch);
    }
  }

  private void report(ChainRecording current) {
    etcdFailed = false;
    storedAfter = current.base().id();
    storedUpTo = current.stored();
    reach.reached(current.stored());
    listener.accept(current.summary(), "");
  }

  private Duration failed(E2dException e) {
    LOG.debug("recording changes: a turn failed", e);
    String base = session.map(watch -> watch.chain().base().id()).orElse(beginning);
    boolean superseded = session.flatMap(ChainWatch::next).isPresent();
    etcdWasDown = session.isEmpty() && Failures.isOfEtcd(e) && etcdFailed;
    if (session.isPresent() && failsAgain() && superseded) {
      choice.abandon(base); // a later backup has the changes that cannot be recorded
    }
    endSession();
    return switch (e.code()) {
      case COMPACTED, SNAPSHOT_DAMAGED, SNAPSHOT_UNSUPPORTED -> {
        choice.abandon(base);
        if (superseded) {
          yield turn(true);
        }
        requests.giveUp(base, e.getMessage());
        yield shortPause();
      }
      case PRECONDITION_FAILED -> {
        LOG.info("another node has recorded the changes after {} meanwhile", base);
        yield Duration.ZERO;
      }
      default -> {
        if (Failures.isOfEtcd(e) && (!etcdFailed || Thread.currentThread().isInterrupted())) {
          etcdFailed = true; // do not report it yet: etcd may only be restarting
          yield RETRY;
        }
        if (!e.getMessage().equals(lastProblem)) {
          LOG.warn("changes are currently not recorded: {}", e.getMessage());
        }
        lastProblem = e.getMessage();
        listener.accept("", e.getMessage());
        yield RETRY;
      }
    };
  }

  /** Records a failure, and returns whether nothing was stored since the previous failure. */
  private boolean failsAgain() {
    long before = failedAt;
    failedAt = session.map(watch -> watch.chain().stored()).orElse(0L);
    return failedAt == before;
  }

  /**
   * Recovers from a turn that ended abruptly, for example for lack of memory. If that happens twice
   * with nothing stored in between, requests a new backup, which will contain the changes that
   * cannot be recorded.
   */
  public void recover() {
    String base = session.map(watch -> watch.chain().base().id()).orElse(beginning);
    boolean again = failsAgain();
    end();
    if (again) {
      choice.abandon(base);
      // Request the backup only once. Further backups are taken anyway when incremental backups are
      // overdue.
      if (!lastProblem.equals(BROKEN)) {
        lastProblem = BROKEN;
        requests.giveUp(base, BROKEN);
      }
    }
  }

  private void endSession() {
    reach.reached(0);
    session.ifPresent(ChainWatch::close);
    session = Optional.empty();
  }

  /** Stops recording and drops the pending changes. They are read from etcd again later. */
  public void end() {
    endSession();
    waiting.end();
  }
}
