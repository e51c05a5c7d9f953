package sh.crit.e2d.internal.cluster;

import sh.crit.e2d.api.model.CloudMachine;

/**
 * The machine on which a node was heard. A terminated machine has no address any more, and its
 * platform soon forgets it, so the nodes save this and tell each other.
 *
 * @param instance the node's {@link NodeInfo#instance}
 * @param memberId the member whose data it had; 0 for none
 * @param machine the {@link CloudMachine#id}; empty if it is not known
 * @param gone whether the platform or the operator has said that the machine never returns
 */
public record Placement(String instance, long memberId, String machine, boolean gone) {
  /** The same with a machine that never returns. */
  public Placement asGone() {
    return new Placement(instance, memberId, machine, true);
  }
}
