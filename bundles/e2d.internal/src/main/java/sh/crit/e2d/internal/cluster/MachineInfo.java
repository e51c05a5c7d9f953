package sh.crit.e2d.internal.cluster;

import java.util.List;
import sh.crit.e2d.api.model.CloudMachine;

/**
 * What a node tells its peers about its own machine, and about theirs.
 *
 * @param id the {@link CloudMachine#id}; empty if it is not known
 * @param zone empty if it is not known
 * @param placements where it has heard other nodes
 * @param losesVolume whether {@code cluster.keepVolumes} is known to be off on this node; false if
 *     its version does not send that
 */
public record MachineInfo(
    String id, String zone, Tenure tenure, List<Placement> placements, boolean losesVolume) {
  /** A tenure of a later version is read as unknown. */
  public MachineInfo {
    tenure = tenure == null ? Tenure.UNKNOWN : tenure;
    placements = List.copyOf(placements);
  }

  /** Whether a machine is there to stay. */
  public enum Tenure {
    /** Its platform is being asked for the first time. */
    UNKNOWN,
    STAYING,
    /** Its platform lists other machines, and not this one. It keeps a seat, but takes none. */
    UNLISTED,
    /** It has a notice, and gives up its seat. */
    LEAVING,
    /** It has a notice, and nothing depends on it any more. */
    RELEASED;

    /** Whether the machine has a notice. */
    public boolean ends() {
      return this == LEAVING || this == RELEASED;
    }
  }
}
