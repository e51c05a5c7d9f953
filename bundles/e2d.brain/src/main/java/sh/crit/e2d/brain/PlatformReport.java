package sh.crit.e2d.brain;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.internal.cluster.MachineInfo;

/**
 * What the discovery provider's platform, such as a cloud provider, reports about machines.
 *
 * @param machines the machines that match the discovery settings, and those that are known to be
 *     gone; pending until the platform has been asked once
 * @param own this node's machine, as it was last listed
 * @param notice what the platform plans for this node's machine
 * @param shuttingDown whether the node has been asked to stop
 * @param unlisted the machines that are recorded in the backup store, but do not match the
 *     discovery settings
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
   * The results of looking up unlisted machines by ID. Only {@link StoppedMachines} uses them.
   *
   * @param returning the machines that are stopped, or whose nodes may still be starting
   * @param pending the IDs whose lookups have not finished
   */
  public record Unlisted(List<CloudMachine> returning, List<String> pending) {}

  /** Returns the machines that are not gone; an empty list if the machines are unknown. */
  public List<CloudMachine> existing() {
    return machines.value().orElse(List.of()).stream()
        .filter(m -> m.state() != CloudMachine.State.GONE)
        .toList();
  }

  /**
   * Returns the machine of the running node at this address. Empty if there is none, or if several
   * machines in different networks have that address.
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
   * Returns the tenure of this node's machine, which says whether it is expected to keep running. A
   * platform that fails or lists no running machine gives STAYING, so that it cannot block the
   * node.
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
