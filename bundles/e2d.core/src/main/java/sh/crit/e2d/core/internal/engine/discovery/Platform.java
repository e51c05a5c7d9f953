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
 * Queries the configured discovery provider about machines; see {@link DiscoveryProvider}. Calls
 * block, so they must not be made on the engine's decision thread.
 */
public interface Platform {
  /** Lists the machines. Each host is written in the form that the machine's node announces. */
  Optional<List<CloudMachine>> machines(Set<String> ids) throws E2dException;

  Optional<CloudMachine.State> state(String id) throws E2dException;

  /** See {@link DiscoveryProvider#waitingInterval}. Does not block. */
  Duration waitingInterval();

  MachineNotice notice() throws E2dException;

  boolean lifecycle(String id, DiscoveryProvider.Readiness readiness) throws E2dException;

  /** Reports to the platform that the node is still busy copying or restoring data. */
  boolean progress(String id) throws E2dException;
}
