package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.function.Supplier;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.Ids;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/**
 * Checks after every event that no member data has vanished: data on a disk must still exist, have
 * been moved aside, or have been lost by a fault.
 */
final class DataGuard {
  private final Invariants invariants;
  private final Supplier<List<EtcdHost>> hosts;
  private final MemberData[] before;

  DataGuard(Invariants invariants, int machines, Supplier<List<EtcdHost>> hosts) {
    this.invariants = invariants;
    this.hosts = hosts;
    this.before = new MemberData[machines];
  }

  void check() {
    for (EtcdHost host : hosts.get()) {
      MemberData was = before[host.node()];
      if (!host.disk().holds(was)) {
        before[host.node()] = host.disk().data().orElse(null);
        invariants.require(
            6,
            was == null || host.disk().accountsFor(was),
            "the data of member %s on n%d was deleted",
            was == null ? "" : Ids.brief(was.memberId()),
            host.node() + 1);
      }
    }
  }
}
