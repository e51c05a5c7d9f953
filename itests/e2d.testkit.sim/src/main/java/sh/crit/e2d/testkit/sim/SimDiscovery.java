package sh.crit.e2d.testkit.sim;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.discovery.Platform;

/**
 * The discovery of one node. A machine without a process refuses connections, even if it is off.
 */
record SimDiscovery(Simulation sim, int node) implements Discovery {
  @Override
  public List<HostPort> ask() throws E2dException {
    if (sim.discoveryFails()) {
      throw new E2dException(
          ErrorCode.UNREACHABLE, "sim.discover", "discovery", "discovery does not answer");
    }
    if (sim.group().isPresent()) {
      return sim.group().get().discover();
    }
    return sim.machines().stream()
        .filter(m -> m.site() == sim.machine(node).site())
        .filter(m -> m.isNamed() && (m.applianceRuns() || !sim.plan().forgetful()))
        .map(Machine::address)
        .toList();
  }

  @Override
  public Occupant probe(HostPort gossip, int peerPort) {
    return sim.reached(node, gossip).map(this::occupant).orElse(Occupant.UNKNOWN);
  }

  @Override
  public Optional<Platform> platform() {
    return sim.group()
        .filter(g -> g.plan().has(GroupPlan.Support.STATES))
        .map(g -> new SimPlatform(g, g.at(node), sim.variant()));
  }

  private Occupant occupant(Machine machine) {
    if (machine.host().server().isPresent() && !sim.variant().has(Variant.Flaw.OVERLOOKS_ETCDS)) {
      return Occupant.ETCD;
    }
    return machine.applianceRuns() ? Occupant.NODE : Occupant.NOTHING;
  }
}
