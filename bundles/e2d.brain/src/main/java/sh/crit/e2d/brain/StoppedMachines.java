package sh.crit.e2d.brain;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.ownership.Ownership;

/**
 * Finds the machines that may come back with the cluster's data. Discovery omits stopped machines,
 * so nodes without data would otherwise consider their cluster lost.
 *
 * <p>If this node's backup store has a record of the cluster's machines, the node waits only for
 * those, even if they do not match the discovery settings. Otherwise it considers every machine
 * that the platform lists.
 */
public final class StoppedMachines {
  private final Observation seen;
  private final Placements placements;
  private final PlatformReport platform;
  private final Set<String> recorded;

  public StoppedMachines(ClusterSpec spec, Observation seen, long nowNanos) {
    this.seen = seen;
    this.placements = new Placements(spec, seen, nowNanos);
    this.platform = seen.peers().platform();
    this.recorded = seen.peers().signs().store().value().map(Ownership::machines).orElse(Set.of());
  }

  /** The machines that this node waits for. */
  public List<CloudMachine> awaited() {
    return unreachable().stream()
        .filter(machine -> recorded.isEmpty() || recorded.contains(machine.id()))
        .filter(machine -> !placements.isForgotten(machine.id()))
        .toList();
  }

  /** The machines that may come back, and on which no node is reachable. */
  public List<CloudMachine> unreachable() {
    return Stream.concat(
            platform.existing().stream().filter(StoppedMachines::mayComeBack),
            platform.unlisted().returning().stream())
        .filter(machine -> !hasNode(machine))
        .sorted(Comparator.comparing(CloudMachine::id))
        .toList();
  }

  /** The IDs of the machines that the backup store records, and that are still being looked up. */
  public List<String> pending() {
    return platform.unlisted().pending().stream()
        .filter(id -> !isAnnounced(id) && !placements.isForgotten(id))
        .toList();
  }

  /**
   * Whether the platform's list is missing or incomplete, and so may omit a machine to wait for.
   */
  public boolean areUnknown() {
    if (platform.equals(PlatformReport.NONE) || platform.lists(seen.self().gossip())) {
      return false;
    }
    return recorded.isEmpty()
        || !recorded.stream().allMatch(id -> isAnnounced(id) || placements.isForgotten(id));
  }

  private static boolean mayComeBack(CloudMachine machine) {
    return switch (machine.state()) {
      case STOPPED, STARTING -> true;
      // A running machine counts too, because discovery is polled separately, and may disagree with
      // the platform's list just after the machine starts or stops.
      case RUNNING -> !machine.host().isEmpty();
      case TERMINATING, GONE -> false;
    };
  }

  private boolean hasNode(CloudMachine machine) {
    return isAnnounced(machine.id())
        || Stream.concat(
                Stream.of(seen.self().gossip()), placements.present().map(NodeInfo::gossip))
            .anyMatch(address -> isAt(machine, address));
  }

  /**
   * Whether the address belongs to the machine. A running machine may have taken over the address
   * of a stopped one.
   */
  private boolean isAt(CloudMachine machine, HostPort address) {
    return platform.at(address).map(machine::equals).orElse(machine.host().equals(address.host()));
  }

  private boolean isAnnounced(String id) {
    return platform.own().filter(own -> own.id().equals(id)).isPresent()
        || placements
            .present()
            .flatMap(node -> node.machine().stream())
            .anyMatch(machine -> machine.id().equals(id));
  }
}
