package sh.crit.e2d.testkit.sim;

import java.util.List;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;

/** Checks that a lost cluster is restored from the best backup that any initial member has. */
record BackupGuard(Invariants invariants, SimStore store, List<EtcdHost> hosts) {
  /**
   * Checks an initial member that is about to restore a backup. A failing store may be ignored, and
   * a node that arrives after the cluster has started may have newer backups.
   */
  void restoring(int node, Ballot ballot) {
    store
        .find(node, ballot.backup())
        .ifPresent(
            offer -> invariants.clusters().get(offer.clusterId()).restoreUpTo(offer.index()));
    List<EtcdHost> initialMembers =
        hosts.stream().filter(h -> ballot.includes(h.peerUrl())).toList();
    boolean begun = initialMembers.stream().anyMatch(h -> h.disk().data().isPresent());
    boolean ordered = ballot.instead() != 0;
    for (EtcdHost initialMember : initialMembers) {
      invariants.require(
          8,
          begun
              || ordered
              || store.hasFailed()
              || !store.isBetterAt(initialMember.node(), ballot.backup()),
          "n%d restores backup %s although n%d has a better one",
          node + 1,
          ballot.backup(),
          initialMember.node() + 1);
    }
  }
}
