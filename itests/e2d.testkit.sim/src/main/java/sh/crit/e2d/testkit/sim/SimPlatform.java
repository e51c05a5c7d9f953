package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.core.internal.engine.discovery.Platform;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Readiness;

/** The platform as one machine of a group reaches it. */
record SimPlatform(MachineGroup group, GroupMachine own, Variant variant) implements Platform {
  @Override
  public Optional<List<CloudMachine>> machines(Set<String> ids) throws E2dException {
    return Optional.of(group.describe(variant.has(Variant.Flaw.PROVES_NOTHING) ? Set.of() : ids));
  }

  @Override
  public Optional<CloudMachine.State> state(String id) throws E2dException {
    return variant.has(Variant.Flaw.HIDES_STOPPED) ? Optional.empty() : group.state(id);
  }

  @Override
  public MachineNotice notice() {
    return group.plan().has(GroupPlan.Support.NOTICES) ? own.notice() : MachineNotice.NONE;
  }

  @Override
  public boolean lifecycle(String id, Readiness readiness) throws E2dException {
    group.requireAnswer();
    if (variant.has(Variant.Flaw.WAITS_FOR_NOBODY) && own.notice() == MachineNotice.TERMINATION) {
      own.kill();
    }
    return own.report(readiness);
  }

  /** Some platforms have a low rate limit. */
  @Override
  public Duration waitingInterval() {
    return Duration.ofSeconds(group.plan().seed() % 7 == 2 ? 24 : 5);
  }

  @Override
  public boolean progress(String id) throws E2dException {
    return lifecycle(id, DiscoveryProvider.Readiness.BUSY);
  }
}
