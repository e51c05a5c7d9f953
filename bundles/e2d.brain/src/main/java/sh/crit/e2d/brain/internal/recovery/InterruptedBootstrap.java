package sh.crit.e2d.brain.internal.recovery;

import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Recognizes a bootstrap in which a majority of the initial members crashed before etcd's first
 * write. No volume with data can come back then, so the {@link Recovery} can skip its timeout.
 *
 * <p>The surviving member alone cannot determine this, because the others may have served without
 * it. But a node that did have data notices: if its volume is missing, so is its saved vote for the
 * bootstrap, and if only etcd's files are lost, it remembers that it had data. In both cases that
 * node waits for the timeout, and a recovery needs the consent of all nodes.
 */
final class InterruptedBootstrap {
  private InterruptedBootstrap() {}

  static boolean explains(RuleContext context, QuorumLossDetector loss) {
    boolean lostData = !context.data().isIntact() && context.memory().hadData();
    // A member counts as started when a quorum has committed its client URLs.
    boolean hadQuorum =
        loss.survivors().stream()
            .flatMap(s -> s.data().members().stream())
            .anyMatch(Member::started);
    return !lostData
        && !hadQuorum
        && record(context, loss.freshest().peerUrl())
            .current()
            .filter(ballot -> haveAllVoted(context, ballot))
            .isPresent();
  }

  /**
   * Whether a majority of the initial members has committed to this bootstrap ballot but has no
   * data. These members never start etcd with this ballot, so the other initial members do not
   * either.
   */
  static boolean lacksMajority(RuleContext context, Ballot ballot) {
    long crashed =
        ballot.founders().stream()
            .map(Ballot.InitialMember::peerUrl)
            .filter(url -> isEmpty(context, url))
            .map(url -> record(context, url))
            .filter(r -> r.committed() && r.current().filter(ballot::isSame).isPresent())
            .count();
    return crashed >= ClusterSpec.quorum(ballot.founders().size());
  }

  private static boolean isEmpty(RuleContext context, String peerUrl) {
    if (peerUrl.equals(context.self().peerUrl())) {
      return context.data().isAbsent() && !context.etcd().running();
    }
    return context.clusterPeers().stream()
        .anyMatch(p -> p.peerUrl().equals(peerUrl) && p.data().isAbsent() && !p.etcdRunning());
  }

  private static boolean haveAllVoted(RuleContext context, Ballot ballot) {
    return ballot.founders().stream()
        .map(initialMember -> record(context, initialMember.peerUrl()))
        .allMatch(r -> r.current().filter(ballot::isSame).isPresent());
  }

  private static BootstrapRecord record(RuleContext context, String peerUrl) {
    if (peerUrl.equals(context.self().peerUrl())) {
      return context.state().bootstrap();
    }
    return context.clusterPeers().stream()
        .filter(peer -> peer.peerUrl().equals(peerUrl))
        .map(NodeInfo::founding)
        .findFirst()
        .orElse(BootstrapRecord.NONE);
  }
}
