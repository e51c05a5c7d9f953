package sh.crit.e2d.internal.cluster;

import java.util.List;
import sh.crit.e2d.api.model.CloudMachine;

/**
 * What a node reports to its peers about its own machine and about theirs.
 *
 * @param id the {@link CloudMachine#id}; empty if it is not known
 * @param zone the machine's zone; empty if it is not known
 * @param placements the machines on which the node has seen other nodes
 * @param losesVolume whether {@code cluster.keepVolumes} is known to be off on this node; false if
 *     the node's e2d version does not report the setting
 */
public record MachineInfo(
    String id, String zone, Tenure tenure, List<Placement> placements, boolean losesVolume) {
  /** A tenure that only a later e2d version knows is read as unknown. */
  public MachineInfo {
    tenure = tenure == null ? Tenure.UNKNOWN : tenure;
    placements = List.copyOf(placements);
  }

  /** Whether a machine is expected to keep running. */
  public enum Tenure {
    /** The first query to the machine's cloud platform is still in progress. */
    UNKNOWN,
    STAYING,
    /**
     * The cloud platform lists other machines, but not this one. The node stays a voter if it is
     * one, but is not promoted.
     */
    UNLISTED,
    /** The machine has a termination notice, and its node gives up its voting membership. */
    LEAVING,
    /** The machine has a termination notice, and nothing depends on it any more. */
    RELEASED;

    /** Whether the machine has a termination notice. */
    public boolean ends() {
      return this == LEAVING || this == RELEASED;
    }
  }
}
