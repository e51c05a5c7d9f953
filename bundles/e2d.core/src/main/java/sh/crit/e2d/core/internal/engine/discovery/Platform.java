package sh.crit.e2d.core.internal.engine.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Asks the configured discovery provider about machines, as {@link DiscoveryProvider} describes.
 * Blocks, so it is not called on the decision thread.
 */
public interface Platform {
  /** Lists the machines. Their hosts have the form in which their nodes announce them. */
  Optional<List<CloudMachine>> machines(Set<String> ids) throws E2dException;

  Optional<CloudMachine.State> state(String id) throws E2dException;

  /** Returns at once. See {@link DiscoveryProvider#waitingInterval}. */
  Duration waitingInterval();

  MachineNotice notice() throws E2dException;

  boolean lifecycle(String id, DiscoveryProvider.Readiness readiness) throws E2dException;

  /** Reports to the platform that the node is still busy copying or restoring data. */
  boolean progress(String id) throws E2dException;
}
