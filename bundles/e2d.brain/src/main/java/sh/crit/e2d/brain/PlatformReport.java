package sh.crit.e2d.brain;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.internal.cluster.MachineInfo;

/**
 * What the discovery provider's platform reports about machines.
 *
 * @param machines the machines that match the discovery, and those that are gone; pending until the
 *     platform has been asked once
 * @param own this node's machine when it was last listed
 * @param notice what is planned for this node's machine
 * @param shuttingDown whether the node has been asked to stop
 * @param unlisted the machines that are recorded in the backup store, but do not match the
 *     discovery
 */
public record PlatformReport(
    Fact<List<CloudMachine>> machines,
    Optional<CloudMachine> own,
    MachineNotice notice,
    boolean shuttingDown,
    Unlisted unlisted) {
  /** The report for a discovery provider that knows only addresses, and no machines. */
  public static final PlatformReport NONE =
      new PlatformReport(
          Fact.Unknown.failed(
              "this discovery type does not provide that information", "platform", 0),
          Optional.empty(),
          MachineNotice.NONE,
          false,
          new Unlisted(List.of(), List.of()));

  /**
   * The results of lookups by ID, for {@link StoppedMachines} only.
   *
   * @param returning the machines that are stopped, or whose nodes may still be starting
   * @param pending the IDs whose lookups are still awaited
   */
  public record Unlisted(List<CloudMachine> returning, List<String> pending) {}

  /** The machines that exist; none if that is not known. */
  public List<CloudMachine> existing() {
    return machines.value().orElse(List.of()).stream()
        .filter(m -> m.state() != CloudMachine.State.GONE)
        .toList();
  }

  /**
   * Returns the machine of a running node. Empty if two networks have a machine at that address.
   */
  public Optional<CloudMachine> at(HostPort gossip) {
    List<CloudMachine> found =
        existing().stream()
            .filter(m -> m.host().equals(gossip.host()) && m.state() != CloudMachine.State.STOPPED)
            .toList();
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }

  public boolean terminates(HostPort gossip) {
    return at(gossip).filter(m -> m.state() == CloudMachine.State.TERMINATING).isPresent();
  }

  public boolean lists(HostPort gossip) {
    return existing().stream().anyMatch(m -> m.host().equals(gossip.host()));
  }

  /**
   * Returns whether this node's machine is staying. If the platform fails or lists no running
   * machine, that does not block the node.
   */
  public MachineInfo.Tenure tenure(HostPort self) {
    if (notice != MachineNotice.NONE) {
      return MachineInfo.Tenure.LEAVING;
    }
    if (machines.isPending()) {
      return MachineInfo.Tenure.UNKNOWN;
    }
    return !lists(self)
            && existing().stream().anyMatch(m -> m.state() == CloudMachine.State.RUNNING)
        ? MachineInfo.Tenure.UNLISTED
        : MachineInfo.Tenure.STAYING;
  }

  /** This node's zone; empty if it is not known. */
  public String zone(ClusterSpec spec) {
    return spec.zone().isEmpty() ? own.map(CloudMachine::zone).orElse("") : spec.zone();
  }
}
