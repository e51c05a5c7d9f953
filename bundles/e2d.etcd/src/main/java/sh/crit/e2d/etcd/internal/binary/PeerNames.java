package sh.crit.e2d.etcd.internal.binary;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Ballot;

/** Checks the host names by which the initial members of a cluster reach each other. */
public final class PeerNames {
  private PeerNames() {}

  /**
   * Checks that this machine can resolve the other initial members. etcd would start anyway, but
   * the new cluster would never have a quorum.
   *
   * @param own the member name of this node
   * @throws E2dException REFUSED_FOR_NOW
   */
  public static void require(List<Ballot.InitialMember> initialMembers, String own)
      throws E2dException {
    List<String> unknown =
        initialMembers.stream()
            .filter(initialMember -> !initialMember.name().equals(own))
            .map(initialMember -> URI.create(initialMember.peerUrl()).getHost())
            .filter(host -> host != null && !resolves(host))
            .toList();
    if (!unknown.isEmpty()) {
      String names = String.join(", ", unknown);
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "etcd.found",
          names,
          "this machine cannot resolve the names of other nodes: "
              + names
              + "; add them to DNS or to /etc/hosts here, or set host to an address there");
    }
  }

  private static boolean resolves(String host) {
    try {
      return InetAddress.getByName(host) != null;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
