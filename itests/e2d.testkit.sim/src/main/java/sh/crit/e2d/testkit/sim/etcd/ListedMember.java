package sh.crit.e2d.testkit.sim.etcd;

import java.util.List;
import sh.crit.e2d.internal.cluster.Member;

/**
 * A member in the cluster's list.
 *
 * @param id its ID
 * @param name empty for an added member that has not started
 * @param peerUrl its peer URL
 * @param clientUrl empty until it has started
 * @param learner whether it has no vote
 */
public record ListedMember(
    long id, String name, String peerUrl, String clientUrl, boolean learner) {
  ListedMember promoted() {
    return new ListedMember(id, name, peerUrl, clientUrl, false);
  }

  ListedMember at(String newPeerUrl) {
    return new ListedMember(id, name, newPeerUrl, clientUrl, learner);
  }

  ListedMember published(String newName, String newClientUrl) {
    return new ListedMember(id, newName, peerUrl, newClientUrl, learner);
  }

  Member member() {
    return new Member(
        id, name, List.of(peerUrl), clientUrl.isEmpty() ? List.of() : List.of(clientUrl), learner);
  }
}
