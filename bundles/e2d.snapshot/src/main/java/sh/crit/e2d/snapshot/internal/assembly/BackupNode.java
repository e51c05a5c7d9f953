package sh.crit.e2d.snapshot.internal.assembly;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.controlplane.ControlPlaneBackups;
import sh.crit.e2d.snapshot.internal.export.HistoryReader;
import sh.crit.e2d.snapshot.internal.owner.FirstListing;
import sh.crit.e2d.snapshot.internal.recording.RecordingCheck;
import sh.crit.e2d.snapshot.internal.restore.BackupOffers;
import sh.crit.e2d.snapshot.internal.restore.RestoreTester;
import sh.crit.e2d.snapshot.internal.rules.BackupCause;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Schedule.Job;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.service.BackupScheduler;
import sh.crit.e2d.snapshot.internal.service.FollowerBackups;
import sh.crit.e2d.snapshot.internal.service.KeyRotation;
import sh.crit.e2d.snapshot.internal.service.SnapshotService;
import sh.crit.e2d.snapshot.internal.service.StandbyStores;
import sh.crit.e2d.snapshot.internal.service.StoreRounds;
import sh.crit.e2d.snapshot.internal.store.ClusterTraffic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.RestoreSource;

/** Assembles the services for one backup store on this node, and starts and stops their loops. */
public final class BackupNode implements CodedWarnings {
  private final StoreParts store;
  private final WritingParts writing;
  private final StoreOwnership ownership;
  private final RestoreTester tester;
  private final SnapshotService service;
  private final BackupOffers offers;
  private final Replication replication;
  private final StoredHistory history;
  private final KeyRotation rotation;
  private final List<Runnable> stops = new CopyOnWriteArrayList<>();

  /**
   * @param cores how many threads may compress
   */
  public BackupNode(
      BackupSettings settings, NodeParts parts, int cores, Timing timing, RandomGenerator random) {
    store = new StoreParts(settings, parts, timing, random);
    writing = new WritingParts(store, cores);
    KnownStore known = store.known;
    ownership = store.hasCore() ? new FirstListing(writing.owner, known, timing) : writing.owner;
    Path testRestores = settings.slot().own(settings.files().home().resolve("drill"));
    tester =
        new RestoreTester(
            store.fetcher, store.points, parts, store.controlPlane, testRestores, timing);
    service = new SnapshotService(known, writing.runner, store.tools(writing, tester), timing);
    offers =
        new BackupOffers(
            known,
            known.encrypted(),
            store.pruner,
            store.fetcher,
            store.points,
            writing.majority.marks(),
            settings.slot());
    replication =
        new StandbyStores(
            settings, known.stores(), store.chunks, offers, store.users, writing.recorder, timing);
    history =
        new HistoryReader(known, store.chunks, store.chains, replication, store.pruner.inUse());
    rotation =
        new KeyRotation(
            store.role == BackupRole.COMPANION,
            known,
            store.chunks,
            store.member,
            writing.scheduler,
            writing.queue);
  }

  /**
   * Binds the service that compares the members' data. While it is bound, a backup counts as
   * verified only after such a comparison.
   */
  public void bind(DataComparison present) {
    writing.comparison.set(present);
    present.addListener(writing.repair);
  }

  public void unbind(DataComparison gone) {
    gone.removeListener(writing.repair);
    writing.comparison.compareAndSet(gone, null);
  }

  /**
   * Sets the check for whether an upgrade is in progress, during which the leader may record no
   * incremental backups. See {@link RecordingCheck#excuseOthersWhile}.
   */
  public void excuseOthersWhile(BooleanSupplier upgrading) {
    writing.check.ifPresent(check -> check.excuseOthersWhile(upgrading));
  }

  String url() {
    return store.known.url();
  }

  public SnapshotService service() {
    return service;
  }

  public ControlPlaneBackups controlPlane() {
    return store.controlPlane;
  }

  public BackupOffers offers() {
    return offers;
  }

  public StoredHistory history() {
    return history;
  }

  public Replication replication() {
    return replication;
  }

  public StoreOwnership ownership() {
    return ownership;
  }

  public KeyRotation rotation() {
    return rotation;
  }

  public ClusterTraffic traffic() {
    return store.traffic;
  }

  /** Returns the backups from which nodes without data restore. */
  public Backups backups() {
    return store.source.map(offers::orThoseOf).orElse(offers);
  }

  @Override
  public List<Notice> notices() {
    boolean progressing = writing.runner.isProgressing();
    Stream<Notice> ofStores =
        Stream.concat(Stream.of(store.known), store.source.stream().map(RestoreSource::source))
            .flatMap(each -> each.status().notices(store.timing.instant(), progressing).stream());
    StoreSlot slot = store.settings.slot();
    return Stream.concat(
            slot.partner().exists() ? ofStores.map(this::naming) : ofStores,
            slot.isSecond() ? Stream.empty() : rotation.notices().stream())
        .toList();
  }

  private Notice naming(Notice notice) {
    String url = store.known.url().split("\\?", 2)[0];
    return notice.message().contains(url)
        ? notice
        : new Notice(notice.code(), notice.message() + " (store " + url + ")");
  }

  /** Whether the store belongs to a cluster that has another first store. */
  boolean isOfOtherPair() {
    return writing.owner.isOfOtherPair();
  }

  public void start() {
    tester.clean();
    writing.start(this::schedule);
    stops.add(store.role.start(store, writing));
    BackupSettings settings = store.settings;
    Timing timing = store.timing;
    BackupScheduler scheduler = writing.scheduler;
    FollowerBackups follower =
        new FollowerBackups(
            scheduler, store.known.status(), store.member, writing.check, settings, timing);
    new StoreRounds(
            settings,
            store.member,
            service,
            writing.survey,
            scheduler,
            follower,
            this::tidy,
            timing)
        .start(this::schedule);
  }

  private void tidy() {
    offers.tidy();
    store.timing.once(Duration.ZERO, "saving the store's traffic counters", traffic().own()::save);
  }

  /**
   * Requests the first backup immediately if this node is already the leader. The configuration may
   * have just switched to another backup store. Until that store has a new backup, a restore after
   * a total loss would find no backup there, or only an old one.
   */
  public void catchUp() {
    store.timing.once(
        Duration.ZERO,
        "the first backup",
        () -> {
          if (writing.duty.leads()) {
            writing.queue.request(BackupCause.CHECK);
          }
        });
  }

  private Schedule schedule(Job job) {
    Schedule schedule = new Schedule(job, store.timing, store.random::nextDouble);
    stops.add(schedule::close);
    schedule.start();
    return schedule;
  }

  /**
   * Stops the loops and saves the traffic counters. Must be called after all threads have ended.
   */
  public void close() {
    stops.forEach(Runnable::run);
    writing.close();
    traffic().own().save();
  }
}
