package sh.crit.e2d.internal.cluster;

import sh.crit.e2d.api.model.CloudMachine;

/**
 * The machine on which a node was seen. The nodes save and share this record, because a terminated
 * machine has no address, and its cloud platform soon forgets it.
 *
 * @param instance the node's {@link NodeInfo#instance}
 * @param memberId the member whose data the node had; 0 for none
 * @param machine the {@link CloudMachine#id}; empty if it is not known
 * @param gone whether the platform or the operator has reported that the machine will never return
 */
public record Placement(String instance, long memberId, String machine, boolean gone) {
  /** Returns a copy that records that the machine will never return. */
  public Placement asGone() {
    return new Placement(instance, memberId, machine, true);
  }
}
