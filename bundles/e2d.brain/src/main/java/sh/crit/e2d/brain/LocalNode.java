package sh.crit.e2d.brain;

import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.Ballot;

/**
 * The name and addresses of this node.
 *
 * @param name the etcd member name
 * @param instance a random ID that changes each time e2d starts
 * @param peerUrl advertised etcd peer URL
 * @param clientUrl advertised etcd client URL
 * @param gossip advertised gossip address
 */
public record LocalNode(
    String name, String instance, String peerUrl, String clientUrl, HostPort gossip) {
  /** This node as an initial member. */
  public Ballot.InitialMember initialMember() {
    return new Ballot.InitialMember(name, peerUrl);
  }
}
