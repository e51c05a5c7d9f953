package sh.crit.e2d.snapshot.internal.make;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.ownership.history.TimelineChoice;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.catalog.UsersNote;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.recorder.HistoryProbe;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.owner.BackupPlacement;
import sh.crit.e2d.snapshot.internal.owner.HistoryTracker;
import sh.crit.e2d.snapshot.internal.pipeline.BackupEncoder;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;

/**
 * Makes a full backup of the etcd member, verifies it by reading it back, and adds it to the
 * catalog. The backup is made regardless of what else is in the store, and overwrites nothing.
 *
 * <p>May be called from any thread, but not concurrently.
 */
public final class BackupMaker {
  private static final Logger LOG = LoggerFactory.getLogger(BackupMaker.class);

  /** The phrase in the incident message for a cluster that was rolled back. */
  public static final String OLDER_DATA = "continues from older data than was backed up";

  private final BackupSettings settings;
  private final OwnMember member;
  private final BackupPlacement placement;
  private final MajorityCheck majority;
  private final Points points;
  private final BackupWriter writer;
  private final BackupReader reader;
  private final Publisher publisher;
  private final BackupNeed need;
  private final RollbackCheck rollback;
  private final InstantSource clock;
  private final IntSupplier random;
  private final HistoryTracker history;
  private final LongConsumer begins;

  /**
   * @param random supplies the random part of backup IDs
   * @param begins is called with the revision of each backup when that backup begins
   */
  public BackupMaker(
      BackupSettings settings,
      BackupPlacement placement,
      MajorityCheck majority,
      Points points,
      HistoryProbe probe,
      SnapshotCipher cipher,
      int cores,
      InstantSource clock,
      IntSupplier random,
      LongConsumer begins) {
    this.settings = settings;
    this.placement = placement;
    this.member = majority.member();
    this.majority = majority;
    this.points = points;
    this.writer = new BackupWriter(settings, settings.form(), new BackupEncoder(cipher, cores));
    this.reader = new BackupReader(settings.keys());
    this.publisher = new Publisher(reader, this::marker, clock);
    this.history = placement.history();
    this.begins = begins;
    this.need = new BackupNeed(settings, member, clock);
    this.rollback = new RollbackCheck(probe);
    this.clock = clock;
    this.random = random;
  }

  /**
   * The result of a backup request.
   *
   * @param entry the backup that holds the current state, alone or with its incremental backups
   * @param fresh whether the backup was just made, rather than reused
   * @param unpublished one line on why the newest backup was not copied to {@code snapshot.file};
   *     or empty
   * @param incident a one-line message for the operator about the cluster; or empty
   * @param storedUntil the time of the last stored change, if later changes are not stored yet
   */
  public record Made(
      Entry entry,
      boolean fresh,
      String unpublished,
      String incident,
      Optional<Instant> storedUntil) {}

  /**
   * Makes a backup, unless this cluster's newest backup has the current state and this node can
   * read it. If an operator requests the backup, it is also made after changes that do not raise
   * the revision, such as lease changes.
   *
   * @param before a listing of the store, which was read before the member's status
   */
  public Made make(Catalog catalog, Listing before, BackupCause cause, Consumer<String> progress)
      throws E2dException {
    writer.requireForm(catalog, before);
    EtcdCluster.MemberStatus source = member.status();
    majority.requireUncontradicted(source.memberId());

    if (history.isDiverged() && before.divergedHead().isEmpty() && majority.findsDifference()) {
      history.reportDamagedMember();
    }
    TimelineChoice side =
        placement.choose(
            catalog, before, member.origin(), cause == BackupCause.REPLACE_NEWER, this::marker);
    // List the store again. While this node waited for the cluster that owns the store to answer,
    // another node may have begun a new timeline (sequence of backups).
    Listing listing = side == TimelineChoice.CONTINUES ? before : catalog.listing();
    listing =
        listing.seenFrom(
            history.viewpoint().withDiverged(history.isDiverged() || history.isUnknown()));
    Made made = carryOut(catalog, listing, new Task(cause, side, source), progress);
    if (made.fresh() && listing.entries().stream().noneMatch(made.entry()::sameTimeline)) {
      placement.begun(catalog, made.entry().origin(), this::marker);
    }
    return made;
  }

  private record Task(BackupCause cause, TimelineChoice side, EtcdCluster.MemberStatus source) {
    boolean doubtsChanges() {
      return cause == BackupCause.CHANGES_BROKEN || cause == BackupCause.CHANGES_OVERDUE;
    }

    boolean replaces() {
      return cause == BackupCause.REPLACE_NEWER;
    }
  }

  private Made carryOut(Catalog catalog, Listing before, Task task, Consumer<String> progress)
      throws E2dException {
    EtcdCluster.MemberStatus source = task.source();
    Optional<Entry> own = before.headOf(source.clusterId());
    Optional<Chain> chain =
        own.isPresent() ? points.readable(catalog, before, own.get(), true) : Optional.empty();
    long stored = chain.map(Chain::reach).orElse(own.map(e -> e.origin().revision()).orElse(0L));
    Origin now = upToDate(catalog, stored);
    Optional<BackupNeed.Last> last =
        own.filter(e -> e.verified().isPresent())
            .map(e -> new BackupNeed.Last(e, chain, rollback.keys(e, now)));
    long kept = RecoveredRevision.since(own, now, settings.files());
    boolean contradicts = last.isPresent() && contradicts(catalog, before, last.get(), now, task);
    boolean rolledBack = (kept < stored || contradicts) && !majority.findsDifference();
    Timeline timeline = timeline(before, task, now, rolledBack);
    Optional<String> keyId = writer.keyId();
    last =
        last.filter(
            l -> isUsable(l.backup(), keyId) && l.backup().origin().timeline().equals(timeline));
    Optional<BackupCause> due = need.due(task.cause(), catalog, before, last, now);
    due.ifPresent(cause -> LOG.info("a full backup is due, because {}", cause.reason()));
    boolean fresh = due.isPresent();
    String incident =
        rolledBack && kept > 0 && !timeline.diverged()
            ? olderDataIncident(own.get(), stored, now)
            : damageIncident(chain, fresh);
    Entry entry =
        fresh
            ? store(
                catalog,
                withUsers(catalog, before, now.on(timeline).madeBy(history.source())),
                source.memberId(),
                own.isEmpty(),
                progress)
            : reuse(own.get(), now, progress);
    warnOfDoubts(entry, progress);
    Optional<Instant> storedUntil =
        chain.filter(c -> !fresh && stored < now.revision()).flatMap(c -> c.time(stored));
    return new Made(
        entry, fresh, publish(catalog, task.replaces(), progress), incident, storedUntil);
  }

  private boolean contradicts(
      Catalog catalog, Listing before, BackupNeed.Last last, Origin now, Task task)
      throws E2dException {
    return rollback.contradicts(catalog, before, last, now, task.doubtsChanges())
        && !majority.isUnconfirmable(last.backup(), task.source().memberId());
  }

  /**
   * Chooses the timeline that the backup belongs to. Older data can replace the history that
   * restores use only after an operator's command or a recovery.
   */
  private Timeline timeline(Listing before, Task task, Origin now, boolean rolledBack)
      throws E2dException {
    if (now.clusterId() != task.source().clusterId()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "snapshot.make",
          settings.url(),
          "etcd's cluster ID changed while the backup was starting");
    }
    boolean ordered = task.replaces();
    Optional<Entry> own = before.headOf(now.clusterId());
    boolean jumped =
        own.filter(last -> history.inspector().hasJumped(last.origin(), now)).isPresent();
    // The recorder of incremental backups may have found a rollback since the side was chosen.
    boolean stale = task.side() == TimelineChoice.CONTINUES && before.viewpoint().diverged();
    if (task.side() == TimelineChoice.DIVERGED || (stale && !ordered)) {
      return NextTimeline.diverged(before, now, rolledBack || jumped);
    }
    Optional<Entry> head = own.filter(last -> own.equals(before.head()) && !jumped);
    if (head.isPresent() && rolledBack && !ordered) {
      history.reportDivergence(head.get());
      return NextTimeline.diverged(before.seenFrom(history.viewpoint()), now, true);
    }
    Optional<Timeline> held =
        head.map(last -> last.origin().timeline()).filter(t -> t.isWritten() && !rolledBack);
    return held.isPresent() ? held.get() : NextTimeline.begin(before, now, ordered, this::marker);
  }

  /**
   * Adds the auth version (the version of etcd's users and roles) to the state. If it has changed,
   * records that in the store first, so that the change is known even if this backup fails or is
   * lost.
   */
  private Origin withUsers(Catalog catalog, Listing before, Origin state) {
    Origin now = new MemberUsers(member, settings.database()).addTo(state);
    try {
      UsersNote.beforeBackup(catalog, before, now);
    } catch (E2dException e) {
      LOG.warn("the change of users and roles is not recorded in the store: {}", e.getMessage());
    }
    return now;
  }

  private static String damageIncident(Optional<Chain> chain, boolean replaced) {
    return chain
        .filter(any -> replaced)
        .flatMap(Chain::broken)
        .filter(Chains::isBreak)
        .map(why -> why.getMessage() + "; a new backup has the current state")
        .orElse("");
  }

  private void warnOfDoubts(Entry entry, Consumer<String> progress) {
    majority.warnIfDisputed(entry, progress);
    if (entry.origin().timeline().diverged()) {
      progress.accept(
          "restores use another history in this store, not this backup; only if they should use this cluster, run: e2d snapshot --replace-newer");
    }
  }

  private Entry reuse(Entry last, Origin now, Consumer<String> progress) {
    progress.accept(
        "revision " + last.origin().revision() + " is in backup " + last.id() + " already");
    // Compare the members only if they are still at the backup's revision. Agreement on later data
    // says nothing about a backed-up value that has since been overwritten.
    if (last.origin().revision() == now.revision()) {
      majority.compareLater(last);
    }
    return last;
  }

  private Optional<RestoreMarker> marker() throws E2dException {
    return RestoreMarker.of(settings.files(), member);
  }

  private String olderDataIncident(Entry own, long stored, Origin now) {
    String last = own.id() + (stored > own.origin().revision() ? "@" + stored : "");
    return ("this cluster is at revision %s and %s. The backups reached revision %s,"
            + " which stays in the history as %s. To restore that state instead: %s")
        .formatted(
            now.revision(), OLDER_DATA, stored, last, history.inspector().restoreCommand(last));
  }

  /**
   * Copies the newest backup to the name in {@code snapshot.file}. A failure is returned as a
   * message instead of being thrown, because the backup is valid without that copy.
   */
  public String publish(Catalog catalog, boolean ordered, Consumer<String> progress) {
    String why;
    try {
      why = publisher.publish(catalog, ordered, progress).orElse("");
    } catch (E2dException e) {
      why = "the newest backup is in the history, but was not published: " + e.getMessage();
    }
    if (!why.isEmpty()) {
      progress.accept(why);
    }
    return why;
  }

  /**
   * Returns the state of the member after it has caught up with the cluster.
   *
   * @throws E2dException PRECONDITION_FAILED if the member is behind the backed-up revision, and
   *     cannot catch up because there is no quorum
   */
  private Origin upToDate(Catalog catalog, long stored) throws E2dException {
    boolean all = member.catchUp();
    Origin now = member.origin().withAuth(member.authVersion(settings.database()));
    if (all || now.revision() >= stored) {
      return now;
    }
    String url = catalog.url();
    throw new E2dException(
        ErrorCode.PRECONDITION_FAILED,
        "snapshot.make",
        url,
        ("%s: has revision %s of this cluster, but this member is only at %s, without a quorum"
                + " that could confirm its state")
            .formatted(url, stored, now.revision()));
  }

  /** Whether the backup can be reused: it is verified, and has the configured format and key. */
  private boolean isUsable(Entry own, Optional<String> keyId) {
    return own.verified().isPresent()
        && own.seal().isPresent() == settings.form().encrypted()
        && own.report().isPadded() == settings.form().padded()
        && !own.hasOtherKey(keyId);
  }

  /**
   * Stores a backup, and writes its metadata file last. Deletes what was written if this fails.
   *
   * @param first whether the cluster has no backup yet, in which case this backup does not wait for
   *     the members' data to be compared
   */
  private Entry store(
      Catalog catalog, Origin origin, long memberId, boolean first, Consumer<String> progress)
      throws E2dException {
    String id = BackupObjectNames.id(clock.instant(), origin.revision(), random.getAsInt());
    String object = writer.object(catalog, id);
    begins.accept(origin.revision());
    try {
      Optional<EtcdContent.Proof> proof = member.proof(origin.revision());
      String url = catalog.store().url(object);
      Report report =
          writer.upload(
              catalog, object, () -> SnapshotGuard.open(member, origin, settings, url), progress);
      Entry written = Entry.of(id, object, clock.instant(), origin, report).withProof(proof);
      progress.accept("backup " + id + " is stored; reading it back");
      reader.verify(catalog.store(), written, progress);
      CompletableFuture<Set<Long>> compared =
          first ? CompletableFuture.completedFuture(Set.of()) : majority.compare();
      Set<Long> agreed = majority.await(compared);
      majority.requireUncontradicted(memberId);
      Entry entry =
          written.with(new Entry.Agreement(memberId, agreed, "")).verifiedAt(clock.instant());
      catalog.add(entry);
      if (first) {
        majority.compareLater(entry);
      } else if (agreed.isEmpty()) {
        majority.recordLater(entry, compared);
      }
      rollback.noteBackup(entry);
      LOG.info(
          "backup {}: revision {}, {} bytes, verified",
          id,
          origin.revision(),
          entry.stored().bytes());
      return entry;
    } catch (E2dException e) {
      catalog.giveUp(id, object);
      throw e;
    }
  }
}
