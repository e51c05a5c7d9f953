package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Observations as the broken brains misread them. */
final class FalseObservations {
  private FalseObservations() {}

  /** As if this node had never committed itself to a bootstrap. */
  static Observation uncommitted(Observation seen) {
    BootstrapRecord bootstrap = new BootstrapRecord(seen.state().bootstrap().votes(), false);
    return with(seen, seen.peers().sightings(), bootstrap, seen.backup());
  }

  /** As if no store for backups were configured. */
  static Observation withoutStore(Observation seen) {
    Fact<BackupState> nowhere =
        new Fact.Known<>(BackupState.NOT_CONFIGURED, "nowhere", seen.backup().atNanos());
    return with(seen, seen.peers().sightings(), seen.state().bootstrap(), nowhere);
  }

  /** As if the oldest backup were the newest. */
  static Observation oldestFirst(Observation seen) {
    Fact<BackupState> own = seen.backup();
    return with(
        seen,
        seen.peers().sightings().stream().map(FalseObservations::oldestFirst).toList(),
        seen.state().bootstrap(),
        own.value()
            .<Fact<BackupState>>map(
                b -> new Fact.Known<>(oldestFirst(b), own.source(), own.atNanos()))
            .orElse(own));
  }

  private static BackupState oldestFirst(BackupState state) {
    return BackupState.of(
        state.kind(),
        state
            .newest()
            .map(o -> new BackupState.Offer(o.id(), 0, 0, 0, 0, -o.time(), o.verified(), 0)));
  }

  private static PeerSighting oldestFirst(PeerSighting sighting) {
    NodeInfo i = sighting.info();
    return new PeerSighting(
        new NodeInfo(
            i.name(),
            i.instance(),
            i.peerUrl(),
            i.clientUrl(),
            i.gossip(),
            i.requiredClusterSize(),
            i.clusterToken(),
            i.status(),
            i.reason(),
            i.etcdRunning(),
            i.data(),
            i.founding(),
            i.recovery(),
            i.recoveries(),
            i.stance(),
            i.rewind(),
            i.letGoBy(),
            i.backup().map(FalseObservations::oldestFirst),
            Optional.empty(),
            Optional.empty(),
            i.owner()),
        sighting.lastSeenNanos());
  }

  /** As if data that etcd refused once were corrupt. */
  static Observation corruptAtOnce(Observation seen) {
    EtcdProcessState process = seen.etcd().process();
    Optional<EtcdExit> exit =
        process
            .lastExit()
            .map(e ->
                e.detail().contains("crc mismatch")
                    ? new EtcdExit(EtcdExit.Reason.CORRUPT, e.exitCode(), e.detail())
                    : e);
    EtcdProcessState believed =
        new EtcdProcessState(
            process.running(), process.pid(), process.adopted(), process.sinceNanos(), exit);
    return new Observation(
        seen.self(),
        new Observation.LocalEtcd(believed, seen.etcd().data(), Measurements.NONE, 0),
        seen.state(),
        seen.peers(),
        seen.cluster(),
        seen.backup(),
        seen.lastStep(),
        seen.wallMillis());
  }

  private static Observation with(
      Observation seen,
      List<PeerSighting> sightings,
      BootstrapRecord bootstrap,
      Fact<BackupState> backup) {
    NodeState state = seen.state();
    return new Observation(
        seen.self(),
        seen.etcd(),
        new NodeState(
            state.name(),
            state.stance(),
            bootstrap,
            state.heldData(),
            state.removedBy(),
            state.startEmpty(),
            state.recoveries(),
            state.inPlaceRestore(),
            state.machine(),
            state.promisedTo(),
            state.placements()),
        new Observation.Peers(
            seen.peers().discovered(),
            sightings,
            seen.peers().heartbeats(),
            seen.peers().signs(),
            PlatformReport.NONE),
        seen.cluster(),
        backup,
        seen.lastStep(),
        seen.wallMillis());
  }
}
