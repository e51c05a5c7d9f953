package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.ownership.start.EarlyStart;
import sh.crit.e2d.ownership.start.EarlyStart.Evidence;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** What an appliance does before anything else, while it has a permit. */
record SimEtcdFirst(Simulation sim, EtcdHost host, SimDisk.DiskContent disk) {
  void start(Optional<RestartPermit> permit) {
    Optional<MemberData> data = host.disk().data();
    if (host.server().isEmpty()
        && data.isPresent()
        && permit.filter(p -> p.peerUrl().equals(host.peerUrl())).isPresent()
        && (sim.variant().has(Variant.Flaw.STARTS_UNASKED) || isAllowed(permit.get()))) {
      sim.world().note("n%d etcd first", host.node() + 1);
      sim.invariants().starting(host);
      host.start(
          new EtcdLaunch(data.get().name(), EtcdLaunch.Mode.RESTART, List.of(), "", false, ""));
    }
  }

  /** Every outage counts as short, as it does with a wrong clock. */
  private boolean isAllowed(RestartPermit permit) {
    EarlyStart verdict =
        EarlyStart.decide(
            permit.others().stream().map(other -> ask(permit, other)).toList(),
            Duration.ZERO,
            this::readStore,
            () -> namesOnlyMembers(permit));
    if (verdict == EarlyStart.RESUMES) {
      disk.owner(disk.owner().with(disk.owner().content(), true));
    }
    return verdict.starts();
  }

  private Evidence readStore() {
    if (disk.owner().content().store().isEmpty()) {
      return Evidence.NO_STORE;
    }
    return disk.owner()
        .bookmark()
        .filter(any -> sim.store().answers(host.node()))
        .filter(b ->
            sim.variant().has(Variant.Flaw.SKIPS_COMPARISON)
                || sim.store().owner(host.node()).equals(Optional.of(b.record())))
        .map(b -> Evidence.of(sim.store().isDirectory(), b.shared()))
        .orElse(Evidence.NONE);
  }

  private boolean namesOnlyMembers(RestartPermit permit) {
    List<HostPort> members = permit.others().stream().map(RestartPermit.Other::gossip).toList();
    return sim.plan().isListStatic()
        && sim.machines().stream()
            .filter(m -> m.site() == sim.machine(host.node()).site())
            .allMatch(m -> m.host().equals(host) || members.contains(m.address()));
  }

  private RestartPermit.Answer withoutEtcd(RestartPermit.Other other) {
    return sim.reached(host.node(), other.gossip())
        .map(m -> gossips(m) ? RestartPermit.Answer.DOUBTFUL : RestartPermit.Answer.REFUSED)
        .orElse(RestartPermit.Answer.SILENT);
  }

  /** A real node gives an etcd that it has started first the time to listen. */
  private static boolean gossips(Machine machine) {
    boolean headStart =
        machine.diskContent().owner().startedFirst()
            && machine.host().server().filter(etcd -> !etcd.booted()).isPresent();
    return machine.applianceRuns() && !headStart;
  }

  private RestartPermit.Answer ask(RestartPermit permit, RestartPermit.Other other) {
    Set<Long> members = new HashSet<>(Set.of(permit.memberId()));
    permit.others().forEach(member -> members.add(member.memberId()));
    return sim.etcds()
        .lists(host.node(), other.peerUrl(), permit.clusterId(), members)
        .map(same -> same ? RestartPermit.Answer.LISTED : RestartPermit.Answer.DOUBTFUL)
        .orElseGet(() -> withoutEtcd(other));
  }
}
