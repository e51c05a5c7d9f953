package sh.crit.e2d.snapshot.internal.assembly;

import java.util.Optional;
import java.util.random.RandomGenerator;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.controlplane.ControlPlaneBackups;
import sh.crit.e2d.snapshot.internal.export.Copier;
import sh.crit.e2d.snapshot.internal.export.StateExporter;
import sh.crit.e2d.snapshot.internal.export.Unpacker;
import sh.crit.e2d.snapshot.internal.incremental.chain.ChainCopy;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.incremental.chunk.Spans;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.incremental.replay.Replayer;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.owner.ExportOwner;
import sh.crit.e2d.snapshot.internal.owner.HistoryTracker;
import sh.crit.e2d.snapshot.internal.recording.LatestWrites;
import sh.crit.e2d.snapshot.internal.rescue.Rescuer;
import sh.crit.e2d.snapshot.internal.rescue.StoreCheck;
import sh.crit.e2d.snapshot.internal.restore.Fetcher;
import sh.crit.e2d.snapshot.internal.restore.RestoreTester;
import sh.crit.e2d.snapshot.internal.retention.Pruner;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.service.OtherClusters;
import sh.crit.e2d.snapshot.internal.service.SnapshotService;
import sh.crit.e2d.snapshot.internal.store.ClusterTraffic;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.LocalDisks;
import sh.crit.e2d.snapshot.internal.store.NodeParts;
import sh.crit.e2d.snapshot.internal.store.RestoreSource;
import sh.crit.e2d.snapshot.internal.store.StoreOutlook;
import sh.crit.e2d.snapshot.internal.store.Stores;

/**
 * The local etcd member, the backup store and the objects that read from them. All other backup
 * components are built on these.
 */
final class StoreParts {
  final BackupSettings settings;
  final NodeParts parts;
  final Timing timing;
  final RandomGenerator random;
  final BackupRole role;
  final OwnMember member;
  final MemberUsers users;
  final ClusterTraffic traffic;
  final LocalDisks disks;
  final ChunkStore chunks;
  final Chains chains;
  final Points points;
  final HistoryTracker history;
  final KnownStore known;
  final Optional<RestoreSource> source;
  final BackupReader reader;
  final Pruner pruner;
  final Fetcher fetcher;
  final ControlPlaneBackups controlPlane;

  StoreParts(BackupSettings settings, NodeParts parts, Timing timing, RandomGenerator random) {
    this.settings = settings;
    this.parts = parts;
    this.timing = timing;
    this.random = random;
    role = settings.companion() ? BackupRole.COMPANION : BackupRole.NODE;
    member = role.member(settings, parts);
    users = new MemberUsers(member, settings.database());
    traffic = new ClusterTraffic(settings, parts.name(), timing);
    disks = new LocalDisks(settings, member, parts.disks());
    chunks = new ChunkStore(settings.keys(), settings.form(), settings.files().home());
    chains = new Chains(chunks);
    points = new Points(chains, chunks);
    Stores stores = counted().sparing(disks);
    KnownStore plain = KnownStore.of(settings.url(), stores, settings, timing);
    history =
        new HistoryTracker(role.inspector(settings, sources(plain::open)), parts.takesTurns());
    known = plain.seenFrom(history::viewpoint);
    settings.keys().follow(() -> plain.cache().newest().flatMap(newest -> newest.report().keyId()));

    source = RestoreSource.of(settings, known);
    reader = new BackupReader(settings.keys());
    pruner = new Pruner(settings, settings.companion(), points, timing);
    controlPlane =
        new ControlPlaneBackups(
            settings, settings.companion(), known, this::openUnlessForeign, member, timing);
    fetcher =
        new Fetcher(reader, parts, new Replayer(chunks, chains.copies()), disks, pruner.inUse());
  }

  /**
   * Whether this is a running node with its own etcd. On such a node, e2d's core bundle regularly
   * reads which cluster owns the backup store, and reports which machines the cluster runs on.
   */
  boolean hasCore() {
    return role == BackupRole.NODE && parts.takesTurns();
  }

  private Stores counted() {
    return parts.stores().namedBy(settings.slot().key()).countedBy(traffic.own());
  }

  Recorder.Sources sources(Catalog.Opening store) {
    return new Recorder.Sources(store, chains, chunks, parts.changes(), member);
  }

  /**
   * Opens the backup store in order to flag backups that may have wrong data. Fails until it is
   * known whether this cluster continues the stored history, because the members of a cloned
   * cluster have the same IDs as those of the original.
   */
  Catalog openIdentified() throws E2dException {
    history.requireKnown(known.url());
    return known.open();
  }

  /** Opens the store for a companion's own objects, which another pair's store must not get. */
  Catalog openUnlessForeign() throws E2dException {
    return settings.slot().isSecond() ? openIdentified() : known.open();
  }

  /**
   * Opens the backup store without protecting the disk space that is reserved for etcd, because
   * saving the last writes of a lost cluster is allowed to use that space.
   */
  Catalog openUnreserved() throws E2dException {
    return new Catalog(counted().open(known.url()), known.cache(), known.viewpoint());
  }

  Optional<RestoreMarker> marker() throws E2dException {
    return RestoreMarker.of(settings.files(), member);
  }

  SnapshotService.Tools tools(WritingParts writing, RestoreTester tester) {
    LatestWrites latest = new LatestWrites(known, users, points, writing.recorder);
    ChainCopy copy = new ChainCopy(chains, chunks);
    ExportOwner owner = new ExportOwner(history.inspector(), chunks, points);
    return new SnapshotService.Tools(
        writing.survey,
        reader,
        chains,
        tester,
        source,
        new OtherClusters(member, settings.files(), points, timing),
        new Copier(known.stores(), reader, points, copy, latest, pruner.inUse(), timing),
        new Unpacker(fetcher, points, parts.restore(), users, timing, random::nextInt),
        new StoreOutlook(known, writing.survey::refresh, new Spans(chains), traffic, timing),
        new StateExporter(
            fetcher,
            points,
            users,
            owner,
            controlPlane,
            known.encrypted(),
            timing,
            random::nextInt),
        new Rescuer(known.url(), parts.stores(), reader, chunks, timing),
        new StoreCheck(settings, parts.stores(), timing, random::nextInt),
        controlPlane,
        writing.duty::view);
  }
}
