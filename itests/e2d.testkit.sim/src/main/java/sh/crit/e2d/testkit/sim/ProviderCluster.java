package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.discovery.Platform;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Query;

/**
 * Simulated nodes that use a real discovery provider, in virtual time. Node 1 has the address
 * 10.0.0.1, and so on. All invariants are checked while time passes.
 */
public final class ProviderCluster {
  private static final long SECOND = 1_000_000_000L;
  private final Simulation sim;

  /**
   * Creates twice as many machines as the cluster needs, and starts no node.
   *
   * @param providers creates a provider with the given clock whenever a node starts
   */
  public ProviderCluster(
      int size, Map<String, String> matches, Function<LongSupplier, DiscoveryProvider> providers) {
    Plan plan =
        new Plan(
            1,
            size,
            size,
            true,
            true,
            Plan.Wipes.ANY,
            0,
            0,
            0,
            false,
            false,
            true,
            true,
            false,
            false);
    sim =
        new Simulation(new FaultSchedule(plan, FaultKind.MIXED, List.of(), true, 0), Variant.REAL);
    Query query = new Query(matches, 7980, Duration.ofMinutes(1));
    sim.discoverBy(node -> new Adapter(providers.apply(this::nanos), query));
    sim.writeLater();
  }

  public long nanos() {
    return sim.world().now();
  }

  /** Starts or restarts e2d on these machines. */
  public void start(int... nodes) {
    for (int node : nodes) {
      sim.machine(node - 1).crashAppliance();
      sim.machine(node - 1).startAppliance();
    }
  }

  /** Switches these machines off. */
  public void stop(int... nodes) {
    for (int node : nodes) {
      sim.machine(node - 1).powerOff();
    }
  }

  /** Switches these machines off, and erases their disks. */
  public void destroy(int... nodes) {
    stop(nodes);
    for (int node : nodes) {
      sim.machine(node - 1).wipe(true);
      sim.invariants().consent().unname(node - 1);
    }
  }

  public void pass(int seconds) {
    sim.world().runUntil(nanos() + seconds * SECOND);
  }

  /** Whether the cluster has all its voters. */
  public boolean runs() {
    return sim.machines().stream()
            .flatMap(machine -> machine.snapshot().stream())
            .filter(state -> state.decision().status() == NodeStatus.RUNNING)
            .count()
        == sim.wantedSize();
  }

  /** Returns the seconds until the cluster runs, and fails after five minutes. */
  public int awaitRunning() {
    for (int seconds = 1; seconds <= 300; seconds++) {
      pass(1);
      if (runs()) {
        return seconds;
      }
    }
    throw new AssertionError(new FinalChecks(sim).states());
  }

  private record Adapter(DiscoveryProvider provider, Query query) implements Discovery, Platform {
    @Override
    public List<HostPort> ask() throws E2dException {
      return provider.discover(query).peers();
    }

    @Override
    public Optional<Platform> platform() {
      return Optional.of(this);
    }

    @Override
    public Optional<List<CloudMachine>> machines(Set<String> ids) throws E2dException {
      return provider.machines(query, ids);
    }

    @Override
    public Optional<CloudMachine.State> state(String id) throws E2dException {
      return provider.state(query, id);
    }

    @Override
    public Duration waitingInterval() {
      return provider.waitingInterval();
    }

    @Override
    public MachineNotice notice() {
      return MachineNotice.NONE;
    }

    @Override
    public boolean lifecycle(String id, DiscoveryProvider.Readiness readiness) throws E2dException {
      return provider.lifecycle(query, id, readiness);
    }

    @Override
    public boolean progress(String id) throws E2dException {
      return lifecycle(id, DiscoveryProvider.Readiness.BUSY);
    }
  }
}
