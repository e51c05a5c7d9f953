package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.internal.cluster.MachineInfo;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.owner.OwnerRecord;

/** Makes a node behave like an earlier release. */
final class EarlierRelease {
  private EarlierRelease() {}

  /** Returns a message as the last release that knew nothing of machines sends or reads it. */
  static NodeInfo withoutMachine(NodeInfo n) {
    return withoutOwner(n, Optional.empty());
  }

  /** Returns a message as 1.0.0 sends or reads it. */
  static NodeInfo gossipOfFirstRelease(NodeInfo n) {
    return withoutOwner(
        n,
        n.machine().map(m -> new MachineInfo(m.id(), m.zone(), m.tenure(), m.placements(), false)));
  }

  private static NodeInfo withoutOwner(NodeInfo n, Optional<MachineInfo> machine) {
    return new NodeInfo(
        n.name(),
        n.instance(),
        n.peerUrl(),
        n.clientUrl(),
        n.gossip(),
        n.requiredClusterSize(),
        n.clusterToken(),
        n.status(),
        n.reason(),
        n.etcdRunning(),
        n.data(),
        n.founding(),
        n.recovery(),
        n.recoveries(),
        n.stance(),
        n.rewind(),
        n.letGoBy(),
        n.backup(),
        n.vitals(),
        machine,
        Optional.empty());
  }

  /** Switches off the early removal of members, as kept volumes do. */
  static ClusterSpec limit(ClusterSpec spec) {
    return spec.withMachine("", true);
  }

  /** Returns a record without the fields that 1.0.0 drops. */
  static OwnerRecord asFirstRelease(OwnerRecord r) {
    OwnerRecord.Exchange e = r.exchange();
    return new OwnerRecord(
        r.owner(),
        r.fingerprints(),
        r.reason(),
        r.millis(),
        r.timeline(),
        r.replaced(),
        r.mayReturn(),
        new OwnerRecord.Exchange(e.asked(), e.answered(), e.rivals(), "", 0, false),
        Map.of(),
        new OwnerRecord.Exchange(0, 0, List.of(), "", 0, false),
        Map.of());
  }
}
