package sh.crit.e2d.snapshot.internal.service;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.api.service.CompanionView;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.delta.ChainCopy;
import sh.crit.e2d.snapshot.internal.delta.Chains;
import sh.crit.e2d.snapshot.internal.delta.ChunkMerger;
import sh.crit.e2d.snapshot.internal.delta.ChunkStore;
import sh.crit.e2d.snapshot.internal.delta.Points;
import sh.crit.e2d.snapshot.internal.delta.Recorder;
import sh.crit.e2d.snapshot.internal.delta.Replayer;
import sh.crit.e2d.snapshot.internal.delta.Spans;
import sh.crit.e2d.snapshot.internal.export.Copier;
import sh.crit.e2d.snapshot.internal.export.HistoryReader;
import sh.crit.e2d.snapshot.internal.export.StateExporter;
import sh.crit.e2d.snapshot.internal.export.Unpacker;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecorder;
import sh.crit.e2d.snapshot.internal.lease.LeaseStore;
import sh.crit.e2d.snapshot.internal.make.BackupMaker;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.make.FileBackup;
import sh.crit.e2d.snapshot.internal.make.MajorityCheck;
import sh.crit.e2d.snapshot.internal.make.RemainsKeeper;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.owner.CompanionRounds;
import sh.crit.e2d.snapshot.internal.owner.ExportOwner;
import sh.crit.e2d.snapshot.internal.owner.StoreOwner;
import sh.crit.e2d.snapshot.internal.recording.LatestWrites;
import sh.crit.e2d.snapshot.internal.recording.LeaseRounds;
import sh.crit.e2d.snapshot.internal.recording.RecorderElection;
import sh.crit.e2d.snapshot.internal.recording.RecordingCheck;
import sh.crit.e2d.snapshot.internal.recording.RecordingLoop;
import sh.crit.e2d.snapshot.internal.rescue.Rescuer;
import sh.crit.e2d.snapshot.internal.rescue.StoreCheck;
import sh.crit.e2d.snapshot.internal.restore.BackupOffers;
import sh.crit.e2d.snapshot.internal.restore.Fetcher;
import sh.crit.e2d.snapshot.internal.restore.RestoreTester;
import sh.crit.e2d.snapshot.internal.retention.DiskRounds;
import sh.crit.e2d.snapshot.internal.retention.MergeRounds;
import sh.crit.e2d.snapshot.internal.retention.Pruner;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Schedule.Job;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.ClusterTraffic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.LocalDisks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.RestoreSource;
import sh.crit.e2d.snapshot.internal.store.StoreOutlook;
import sh.crit.e2d.snapshot.internal.store.StoreWatchdog;
import sh.crit.e2d.snapshot.internal.store.Stores;
import sh.crit.e2d.spi.etcd.EtcdCluster;
import sh.crit.e2d.spi.notice.Loop;
import sh.crit.e2d.spi.owner.StoreOwnership;
import sh.crit.e2d.spi.snapshot.Backups;
import sh.crit.e2d.spi.snapshot.Replication;
import sh.crit.e2d.spi.snapshot.StoredHistory;
import sh.crit.e2d.spi.vitals.DataComparison;

/** Creates and connects the parts that make backups on this node, and runs their schedules. */
public final class BackupNode {
  private static final Logger LOG = LoggerFactory.getLogger(BackupNode.class);

  /** How soon every node notices what others did to the store. */
  private static final Duration LOOK = Duration.ofMinutes(5);

  /** By then a new leader has made its first backup, unless that fails. */
  private static final Duration BEFORE_FIRST_LOOK = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private static final Duration BEFORE_FIRST_DRILL = Duration.ofMinutes(5);

  private final BackupSettings settings;
  private final Timing timing;
  private final RandomGenerator random;
  private final BooleanSupplier leads;
  private final OwnMember member;
  private final Optional<RecorderElection> election;
  private final BackupStatus status;
  private final ClusterTraffic traffic;
  private final SnapshotService service;
  private final BackupOffers offers;
  private final Optional<RestoreSource> source;
  private final Replication replication;
  private final StoredHistory history;
  private final MajorityCheck majority;
  private final BackupRepair repair;
  private final AtomicReference<DataComparison> comparison = new AtomicReference<>();
  private final RestoreTester tester;
  private final Optional<Recorder> recorder;
  private final Optional<RecordingLoop> recording;
  private final Optional<RecordingCheck> check;
  private final Optional<MergeRounds> merging;
  private final List<Schedule> schedules = new CopyOnWriteArrayList<>();
  private final LeaderBackups leader;
  private final LeaseRounds leases;
  private final SurvivorRounds survivor;
  private final DiskRounds disk;
  private final StoreOwner owner;
  private final CompanionRounds companionRounds;

  /**
   * Creates the parts; {@link #start} starts the schedules.
   *
   * @param cores how many threads may compress
   */
  public BackupNode(
      BackupSettings settings, NodeParts parts, int cores, Timing timing, RandomGenerator random) {
    this.settings = settings;
    this.timing = timing;
    this.random = random;

    traffic = new ClusterTraffic(settings, parts.name(), timing);
    member = member(parts);
    LocalDisks disks = new LocalDisks(settings, member, parts.disks());
    Stores stores = parts.stores().countedBy(traffic.own()).sparing(disks);
    KnownStore known = KnownStore.of(settings.url(), stores, settings, timing);
    ChunkStore chunks =
        new ChunkStore(parts.cipher(), settings.caKey(), settings.form(), settings.files().home());
    Chains chains = new Chains(chunks);
    Points points = new Points(chains, chunks);
    Pruner pruner = new Pruner(settings, points, timing);
    Fetcher fetcher = fetcher(parts, new Replayer(chunks, chains.copies()), disks, pruner);
    owner = new StoreOwner(settings, known, member, chunks, timing, this::backUpSoon);
    companionRounds = new CompanionRounds(owner, member);
    election = election(known);
    leads = election.<BooleanSupplier>map(one -> one::isElected).orElse(parts.leads());
    status = known.status();
    source = RestoreSource.of(settings, known);
    disk = new DiskRounds(disks, pruner, status, timing);
    majority = majorityCheck(known);
    tester = tester(fetcher, points);
    StoreWatchdog watchdog = new StoreWatchdog(known, timing);
    recorder =
        recorder(new Recorder.Sources(watchdog::open, chains, chunks, parts.changes(), member));
    recording = recorder.map(r -> recordingLoop(r, watchdog));
    check = recorder.map(r -> recordingCheck(known, chunks));
    leases = leaseRounds(known, chunks, parts);
    merging = merging(known, new ChunkMerger(chains, chunks, timing));
    service =
        new SnapshotService(known, tools(known, fetcher, chains, points, pruner, cores), timing);
    offers = new BackupOffers(known, known.encrypted(), pruner, fetcher, points, majority.marks());
    leader = new LeaderBackups(settings, service, member, recorder);
    repair = repair();
    survivor = new SurvivorRounds(settings.files(), member, service, status, timing);
    replication = new StandbyStores(settings, stores, chunks, offers, users(), recorder, timing);
    history = new HistoryReader(known, chunks, chains, replication, pruner.inUse());
  }

  private RestoreTester tester(Fetcher fetcher, Points points) {
    return new RestoreTester(
        fetcher, points, fetcher.parts(), settings.files().home().resolve("drill"), timing);
  }

  private void backUpSoon() {
    leader.soon();
  }

  private Fetcher fetcher(NodeParts parts, Replayer replayer, LocalDisks disks, Pruner pruner) {
    return new Fetcher(
        new BackupReader(parts.cipher(), settings.caKey()), parts, replayer, disks, pruner.inUse());
  }

  private OwnMember member(NodeParts parts) {
    return settings.companion()
        ? new OwnMember(parts.cluster(), parts.content(), parts.source(), false, parts.name())
        : new OwnMember(parts.cluster(), parts.content(), settings.clientUrl(), parts.name());
  }

  /** Among companions, the elected one does what the leader's node does among other nodes. */
  private Optional<RecorderElection> election(KnownStore known) {
    return settings.companion()
        ? Optional.of(new RecorderElection(known, member, timing, random))
        : Optional.empty();
  }

  private SnapshotService.Tools tools(
      KnownStore known, Fetcher fetcher, Chains chains, Points points, Pruner pruner, int cores) {
    NodeParts parts = fetcher.parts();
    BackupReader reader = fetcher.reader();
    ChunkStore chunks = fetcher.replayer().chunks();
    LatestWrites latest = new LatestWrites(known, users(), points, recorder);
    ChainCopy chainCopy = new ChainCopy(chains, chunks);
    return new SnapshotService.Tools(
        maker(points, parts, cores),
        reader,
        chains,
        pruner,
        disk,
        tester,
        source,
        new OtherClusters(member, settings.files(), points, timing),
        new Copier(known.stores(), reader, points, chainCopy, latest, pruner.inUse(), timing),
        new Unpacker(fetcher, points, parts.restore(), users(), timing, random::nextInt),
        new StoreOutlook(
            known, catalog -> service.refreshStatus(catalog), new Spans(chains), traffic, timing),
        new StateExporter(
            fetcher,
            points,
            users(),
            new ExportOwner(settings, member, chunks, points),
            known.encrypted(),
            timing,
            random::nextInt),
        new Rescuer(known.url(), parts.stores(), reader, chunks, timing),
        new StoreCheck(known.url(), parts.stores(), random::nextInt),
        remains(known, parts, chains, chunks, points, cores),
        () -> election.map(RecorderElection::view).orElse(CompanionView.NO_RECORDER));
  }

  private RemainsKeeper remains(
      KnownStore known,
      NodeParts parts,
      Chains chains,
      ChunkStore chunks,
      Points points,
      int cores) {
    // The last writes of a lost cluster may use the room that is kept for etcd.
    Stores unreserved = parts.stores().countedBy(traffic.own());
    Catalog.Opening store = () -> new Catalog(unreserved.open(known.url()), known.cache());
    return new RemainsKeeper(
        settings,
        parts.restore(),
        new Recorder.Sources(store, chains, chunks, parts.changes(), member),
        points,
        majority,
        new FileBackup(settings, owner, parts.cipher(), cores, timing, random::nextInt));
  }

  private MemberUsers users() {
    return new MemberUsers(member, settings.database());
  }

  private MajorityCheck majorityCheck(KnownStore known) {
    return new MajorityCheck(
        () -> Optional.ofNullable(comparison.get()),
        new PendingMarks(settings.files().contradicted(), member::mayHaveLed),
        member,
        known::open,
        work -> once(Duration.ZERO, "the comparison after a backup", work));
  }

  private Optional<MergeRounds> merging(KnownStore known, ChunkMerger merger) {
    return recorder
        .filter(r -> !settings.keepChanges().isZero())
        .map(r -> new MergeRounds(known, merger, member, r.reach()::stored, leads, traffic));
  }

  private LeaseRounds leaseRounds(KnownStore known, ChunkStore chunks, NodeParts parts) {
    LeaseStore records = new LeaseStore(chunks);
    return new LeaseRounds(
        new LeaseRecorder(known::open, records, parts.changes(), member, timing),
        // There is one record for each cluster ID, and it belongs to the history that restores use.
        () -> leads.getAsBoolean() && known.cache().left() == 0,
        status,
        timing);
  }

  private BackupRepair repair() {
    Optional<Schedule.Work> backUp =
        settings.interval().isZero() ? Optional.empty() : Optional.of(leader::now);
    return new BackupRepair(majority, service, leads, backUp, settings.auto(), timing);
  }

  /** The changes of a member that differs may be as wrong as its backups. */
  private RecordingLoop recordingLoop(Recorder of, StoreWatchdog watchdog) {
    BooleanSupplier records = () -> leads.getAsBoolean() && !majority.isContradicted();
    return new RecordingLoop(of, settings.deltaInterval(), watchdog, records, timing);
  }

  private RecordingCheck recordingCheck(KnownStore known, ChunkStore chunks) {
    return new RecordingCheck(settings, known, member, chunks, new Remedies(), timing);
  }

  /** From now on, compares the members before a backup counts as verified. */
  public void bind(DataComparison present) {
    comparison.set(present);
    present.addListener(repair);
  }

  public void unbind(DataComparison gone) {
    gone.removeListener(repair);
    comparison.compareAndSet(gone, null);
  }

  /** The changes before a backup are stored first, so that a standby finds none missing. */
  private BackupMaker maker(Points points, NodeParts parts, int cores) {
    BackupMaker maker =
        new BackupMaker(
            settings, owner, majority, points, parts.cipher(), cores, timing, random::nextInt);
    maker.onBegin(
        revision -> {
          recorder.ifPresent(present -> present.flush(revision));
          leases.noteBackup();
        });
    return maker;
  }

  private Optional<Recorder> recorder(Recorder.Sources sources) {
    Duration interval = settings.deltaInterval();
    if (interval.isZero()) {
      return Optional.empty();
    }
    Recorder made = new Recorder(interval, sources, timing, () -> leader.soon(), status::recorded);
    owner.onNewTimeline(made::noteNewBackup);
    made.requestFirstBy(() -> leader.first());
    made.watchUsers(users());
    made.measureBacklogIn(settings.database());
    made.discardWhile(majority::isContradicted);
    made.onLoss(
        what -> {
          status.happened(what);
          leader.soon();
        });
    return Optional.of(made);
  }

  private final class Remedies implements RecordingCheck.Remedies {
    private final AtomicBoolean running = new AtomicBoolean();

    @Override
    public void backUp() {
      if (!running.get()) {
        once(Duration.ZERO, "the backup in place of the missing changes", this::backUpNow);
      }
    }

    private void backUpNow() {
      if (leads.getAsBoolean()) {
        leader.soon();
      } else if (running.compareAndSet(false, true)) {
        try {
          service.makeScheduled(Topic.FOLLOWER, line -> LOG.debug("backup: {}", line));
        } catch (E2dException e) {
          LOG.warn("the backup in place of the missing changes has failed: {}", e.toString());
        } finally {
          running.set(false);
        }
      }
    }

    @Override
    public void restart() {
      recording.orElseThrow().restart();
    }

    @Override
    public long recorded() {
      return recorder.orElseThrow().reach().stored();
    }

    @Override
    public boolean leads(EtcdCluster.MemberStatus now) {
      return election.map(RecorderElection::isElected).orElse(now.leaderId() == now.memberId());
    }
  }

  public SnapshotService service() {
    return service;
  }

  public StoreOwnership ownership() {
    return owner;
  }

  public ClusterTraffic traffic() {
    return traffic;
  }

  public BackupOffers offers() {
    return offers;
  }

  /** Creates what nodes without data restore from. */
  public Backups backups() {
    return source.map(offers::orThoseOf).orElse(offers);
  }

  public StoredHistory history() {
    return history;
  }

  public Replication replication() {
    return replication;
  }

  public List<String> warnings() {
    return Stream.concat(Stream.of(status), source.stream().map(from -> from.source().status()))
        .flatMap(each -> each.warnings(timing.instant(), service.isProgressing()).stream())
        .toList();
  }

  public void start() {
    tester.clean();
    election.ifPresent(RecorderElection::start);
    election.ifPresent(any -> companionRounds.start(timing));
    service.watch();
    repair.start();
    leases.start();
    if (settings.isFolder()) {
      disk.start(service::shorten, leader::soon);
    }
    pollSoon();
    if (!settings.interval().isZero()) {
      leader.start(this::schedule, leads, status);
      recording.ifPresent(RecordingLoop::start);
      check.ifPresent(RecordingCheck::start);
      merging.map(MergeRounds::job).ifPresent(this::schedule);
      if (!settings.companion()) {
        survivor.start();
      }
    }
    FollowerBackups followerBackups =
        new FollowerBackups(service, status, member, check, settings, timing);
    Schedule.Work read = () -> checkStore(followerBackups);
    schedule(
        new Job("check of the backups", LOOK, BEFORE_FIRST_LOOK, () -> true, read, time -> {}));
    if (!settings.drillInterval().isZero()) {
      Duration interval = settings.drillInterval();
      Schedule.Work drill = this::drillUnlessDone;
      schedule(new Job("restore test", interval, BEFORE_FIRST_DRILL, leads, drill, time -> {}));
    }
  }

  /**
   * Lets a node that leads already make its first backup at once. Its store may have just been
   * swapped, and until then a total loss would find no backup there, or an old one.
   */
  public void catchUp() {
    once(
        Duration.ZERO,
        "the first backup",
        () -> {
          if (leads.getAsBoolean()) {
            leader.hurry();
          }
        });
  }

  private void once(Duration delay, String name, Runnable work) {
    timing.after(delay, () -> Loop.once(name, Loop.UNLIMITED, LOG::error, work));
  }

  private void pollSoon() {
    once(POLL_INTERVAL, "the first reading of the backups", this::poll);
  }

  /**
   * Reads the store as soon as the member answers, because people look at the status right after a
   * start. A failure is left to the regular check.
   */
  private void poll() {
    boolean answers = false;
    try {
      member.status();
      answers = true;
      service.list();
    } catch (E2dException e) {
      LOG.debug("the status does not know the backups yet", e);
      if (!answers) {
        pollSoon();
      }
    }
  }

  /**
   * Reads the store, for the status. The leader's node makes a backup at once if a restore would
   * not use one of this cluster, as when the store was emptied.
   */
  private void checkStore(FollowerBackups followerBackups) throws E2dException {
    offers.tidy();
    once(Duration.ZERO, "the saving of the store's traffic", traffic.own()::save);
    Listing listing;
    try {
      listing = service.refreshStatus();
    } catch (E2dException e) {
      followerBackups.rest();
      throw e;
    }
    if (settings.interval().isZero()) {
      return;
    }
    if (!leads.getAsBoolean()) {
      followerBackups.backUpIfLate(listing);
      return;
    }
    followerBackups.rest();
    EtcdCluster.MemberStatus now = member.status();
    if (listing.verifiedOf(now.clusterId()).isEmpty()) {
      leader.first();
    } else if (listing
        .headOf(now.clusterId())
        .filter(last -> last.origin().hasOtherEtcd(now.version()))
        .isPresent()) {
      leader.soon();
    }
  }

  /** Must be called after all threads have ended. */
  public void close() {
    schedules.forEach(Schedule::close);
    leases.close();
    disk.close();
    survivor.close();
    companionRounds.close();
    check.ifPresent(RecordingCheck::close);
    recording.ifPresent(RecordingLoop::close);
    election.ifPresent(RecorderElection::close);
    traffic.own().save();
  }

  /** Starts a restore test, unless another node has made one recently. */
  private void drillUnlessDone() throws E2dException {
    Duration half = settings.drillInterval().dividedBy(2);
    Instant longAgo = timing.instant().minus(half);
    // A time in the future comes from a clock that was wrong.
    Instant soon = timing.instant().plus(half);
    String cluster = HexId.format(member.status().clusterId());
    boolean done =
        service.list().stream()
            .filter(backup -> backup.clusterId().equals(cluster))
            .filter(backup -> !backup.drilled().isEmpty())
            .map(backup -> Instant.parse(backup.drilled()))
            .anyMatch(drilled -> drilled.isAfter(longAgo) && drilled.isBefore(soon));
    if (!done) {
      service.drillOwn(line -> LOG.debug("restore test: {}", line));
    }
  }

  private Schedule schedule(Job job) {
    Schedule schedule = new Schedule(job, timing, random::nextDouble);
    schedules.add(schedule);
    schedule.start();
    return schedule;
  }
}
