package sh.crit.e2d.core.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.core.internal.engine.discovery.Discovery;
import sh.crit.e2d.core.internal.engine.discovery.Platform;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/** Finds nobody, and has a platform only to give the node a notice. */
record BenchDiscovery(MachineNotice notice) implements Discovery, Platform {
  @Override
  public List<HostPort> ask() {
    return List.of();
  }

  @Override
  public Optional<Platform> platform() {
    return notice == MachineNotice.NONE ? Optional.empty() : Optional.of(this);
  }

  @Override
  public Optional<List<CloudMachine>> machines(Set<String> ids) {
    return Optional.of(List.of());
  }

  @Override
  public Optional<CloudMachine.State> state(String id) {
    return Optional.empty();
  }

  @Override
  public boolean lifecycle(String id, DiscoveryProvider.Readiness readiness) {
    return true;
  }

  @Override
  public Duration waitingInterval() {
    return Duration.ZERO;
  }

  @Override
  public boolean progress(String id) throws E2dException {
    return lifecycle(id, DiscoveryProvider.Readiness.BUSY);
  }
}
