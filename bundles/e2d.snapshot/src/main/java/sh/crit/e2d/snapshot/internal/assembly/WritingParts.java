package sh.crit.e2d.snapshot.internal.assembly;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import sh.crit.e2d.internal.crypto.SnapshotCipher;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.merge.ChunkMerger;
import sh.crit.e2d.snapshot.internal.incremental.recorder.HistoryProbe;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecorder;
import sh.crit.e2d.snapshot.internal.lease.LeaseStore;
import sh.crit.e2d.snapshot.internal.make.BackupMaker;
import sh.crit.e2d.snapshot.internal.make.FileBackup;
import sh.crit.e2d.snapshot.internal.make.MajorityCheck;
import sh.crit.e2d.snapshot.internal.make.OtherHistory;
import sh.crit.e2d.snapshot.internal.make.RemainsKeeper;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.owner.BackupPlacement;
import sh.crit.e2d.snapshot.internal.owner.StoreOwner;
import sh.crit.e2d.snapshot.internal.recording.BackupDuty;
import sh.crit.e2d.snapshot.internal.recording.LeaseRounds;
import sh.crit.e2d.snapshot.internal.recording.RecordingCheck;
import sh.crit.e2d.snapshot.internal.recording.RecordingLoop;
import sh.crit.e2d.snapshot.internal.retention.DiskRounds;
import sh.crit.e2d.snapshot.internal.retention.MergeRounds;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.BackupQueue;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.service.BackupRepair;
import sh.crit.e2d.snapshot.internal.service.BackupRunner;
import sh.crit.e2d.snapshot.internal.service.BackupScheduler;
import sh.crit.e2d.snapshot.internal.service.StoreSurvey;
import sh.crit.e2d.snapshot.internal.service.UsersCheck;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.StoreWatchdog;

/**
 * The components that write to the backup store: full backups, incremental backups (changes),
 * leases, and the record of which cluster owns the store. Each component depends only on those
 * created before it.
 */
final class WritingParts {
  final AtomicReference<DataComparison> comparison = new AtomicReference<>();
  final BackupQueue queue = new BackupQueue();
  final BackupDuty duty;
  final MajorityCheck majority;
  final Optional<Recorder> recorder;
  final Optional<RecordingLoop> recording;
  final LeaseRounds leases;
  final StoreOwner owner;
  final StoreSurvey survey;
  final DiskRounds disk;
  final BackupRunner runner;
  final BackupScheduler scheduler;
  final BackupRepair repair;
  final Optional<RecordingCheck> check;
  private final UsersCheck users;
  private final AtomicBoolean recorderFailed = new AtomicBoolean();
  private final StoreParts store;
  private final BackupSettings settings;
  private final KnownStore known;
  private final OwnMember member;
  private final Timing timing;

  WritingParts(StoreParts store, int cores) {
    this.store = store;
    settings = store.settings;
    known = store.known;
    member = store.member;
    timing = store.timing;
    duty = store.role.duty(store);
    majority = majority();
    Duration interval = settings.deltaInterval();
    StoreWatchdog watchdog = new StoreWatchdog(known, timing);
    recorder = interval.isZero() ? Optional.empty() : Optional.of(recorder(watchdog));
    recording = recorder.map(r -> new RecordingLoop(r, interval, watchdog, this::records, timing));
    leases = leases();
    owner = owner();
    settings
        .slot()
        .showEncryption(() ->
            !owner.isOfOtherPair() && known.cache().newest().flatMap(Entry::seal).isPresent());
    OtherHistory others = new OtherHistory(store.history.inspector(), member, store.points, timing);
    survey = new StoreSurvey(known, store.reader, owner, others, store::marker);
    disk = new DiskRounds(store.disks, store.pruner, known.status(), timing);
    runner = runner(cores);
    scheduler = new BackupScheduler(settings, queue, runner, member, duty, recorder, timing);
    repair = new BackupRepair(settings, majority, runner, scheduler, survey, timing);
    users = users();
    check =
        recording.map(loop ->
            new RecordingCheck(
                settings,
                known,
                member,
                store.chunks,
                store.history,
                duty,
                loop,
                scheduler::report,
                timing));
  }

  private UsersCheck users() {
    // Among companions, only the elected one checks for changed users and roles, because the query
    // adds an entry to etcd's Raft log.
    BooleanSupplier isOnDuty = () -> store.role == BackupRole.NODE || duty.leads();
    return new UsersCheck(
        settings, known::open, member, store.parts.restore(), duty, isOnDuty, queue, timing);
  }

  private StoreOwner owner() {
    return new StoreOwner(
        known,
        store.history,
        store::marker,
        store.chunks,
        timing,
        settings,
        queue::request,
        () -> recorder.ifPresent(Recorder::noteNewBackup));
  }

  private MajorityCheck majority() {
    return new MajorityCheck(
        () -> Optional.ofNullable(comparison.get()),
        new PendingMarks(settings.slot().own(settings.files().contradicted()), member::mayHaveLed),
        member,
        store::openIdentified,
        work -> timing.once(Duration.ZERO, "the comparison after a backup", work));
  }

  private Recorder recorder(StoreWatchdog watchdog) {
    Recorder.Sources sources = store.sources(watchdog::open);
    Recorder made =
        new Recorder(settings.deltaInterval(), sources, timing, queue::request, this::recorded);
    made.reach().onStored(known.status()::changesSeen);
    made.watchUsers(store.users);
    made.measureBacklogIn(settings.database());
    made.discardWhile(() -> majority.isContradicted() || store.history.isUnknown());
    made.onLoss(what -> {
      known.status().reportIncident(what);
      queue.request(BackupCause.CHANGES_BROKEN);
    });
    made.onRollback(store.history::reportDivergence);
    return made;
  }

  /** Retries a failed backup when the store takes changes again, instead of after its backoff. */
  private void recorded(String reach, String problem) {
    known.status().recorded(reach, problem);
    if (recorderFailed.getAndSet(!problem.isEmpty())
        && !reach.isEmpty()
        && known.status().has(BackupStatus.Topic.BACKUP)) {
      queue.request(BackupCause.CHECK);
    }
  }

  /**
   * Whether this node records incremental backups. It does not if its member's data differs from
   * the majority's, because they could be as wrong as its full backups.
   */
  private boolean records() {
    return duty.leads() && !majority.isContradicted() && !store.history.isUnknown();
  }

  /**
   * Creates the loop that backs up leases. The store has just one lease record per cluster ID, so a
   * cluster writes it only if it is known not to have diverged from the history that a restore
   * would use.
   */
  private LeaseRounds leases() {
    LeaseStore records = new LeaseStore(store.chunks);
    return new LeaseRounds(
        new LeaseRecorder(known::open, records, store.parts.changes(), member, timing),
        () -> duty.leads() && !store.history.isDiverged() && !store.history.isUnknown(),
        known.status(),
        timing);
  }

  private BackupRunner runner(int cores) {
    SnapshotCipher cipher = store.parts.cipher();
    IntSupplier random = store.random::nextInt;
    BackupPlacement placement = new BackupPlacement(owner, store.hasCore(), timing);
    Recorder.Sources sources = store.sources(store::openUnreserved);
    HistoryProbe probe = new HistoryProbe(sources, Optional.of(settings.database()));
    BackupMaker maker =
        new BackupMaker(
            settings,
            placement,
            majority,
            store.points,
            probe,
            cipher,
            cores,
            timing,
            random,
            this::begins);
    FileBackup full = new FileBackup(settings, placement, cipher, cores, timing, random);

    RemainsKeeper remains =
        new RemainsKeeper(settings, store.parts.restore(), sources, store.points, majority, full);
    return new BackupRunner(known, maker, remains, store.pruner, disk, survey, timing);
  }

  /**
   * Called when a full backup begins. Flushes the changes up to its revision, so that a standby
   * finds no gap in the incremental backups, and uploads the leases.
   */
  private void begins(long revision) {
    recorder.ifPresent(present -> present.flush(revision));
    leases.noteBackup();
  }

  void start(Function<Schedule.Job, Schedule> schedule) {
    duty.start();
    runner.watch();
    repair.start();
    leases.start();
    if (settings.isFolder()) {
      disk.start(runner::shorten, () -> queue.request(BackupCause.SPACE_FREED));
    }
    if (!settings.interval().isZero()) {
      scheduler.start(schedule, known.status());
      users.start();
      recording.ifPresent(RecordingLoop::start);
      check.ifPresent(RecordingCheck::start);
      if (recorder.isPresent() && !settings.keepChanges().isZero()) {
        var _ = schedule.apply(merging(recorder.get()).job());
      }
    }
  }

  private MergeRounds merging(Recorder of) {
    ChunkMerger merger = new ChunkMerger(store.chains, store.chunks, timing);
    return new MergeRounds(known, merger, member, of.reach()::stored, duty::leads);
  }

  void close() {
    users.close();
    leases.close();
    disk.close();
    check.ifPresent(RecordingCheck::close);
    recording.ifPresent(RecordingLoop::close);
    duty.close();
  }
}
