package sh.crit.e2d.core.internal.osgi;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.api.model.MachineNotice;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;

/**
 * Creates a discovery provider on first use, on the calling thread. Creating it runs a plugin's
 * code, which may be slow or hang, and must not block the node. Two instances for the same OSGi
 * service are equal. Thread-safe, because the framework gives all threads the same service object.
 */
final class LazyProvider implements DiscoveryProvider {
  private final BundleContext context;
  private final ServiceReference<DiscoveryProvider> reference;
  private volatile DiscoveryProvider made;

  LazyProvider(BundleContext context, ServiceReference<DiscoveryProvider> reference) {
    this.context = context;
    this.reference = reference;
  }

  @Override
  public Answer discover(Query query) throws E2dException {
    return provider().discover(query);
  }

  @Override
  public Optional<List<CloudMachine>> machines(Query query, Set<String> ids) throws E2dException {
    return provider().machines(query, ids);
  }

  @Override
  public Optional<State> state(Query query, String id) throws E2dException {
    return provider().state(query, id);
  }

  @Override
  public MachineNotice notice(Query query) throws E2dException {
    return provider().notice(query);
  }

  @Override
  public boolean lifecycle(Query query, String id, Readiness readiness) throws E2dException {
    return provider().lifecycle(query, id, readiness);
  }

  @Override
  public void noteProgress() {
    if (isMade()) {
      made.noteProgress();
    }
  }

  @Override
  public Duration waitingInterval() {
    return isMade() ? made.waitingInterval() : Duration.ZERO;
  }

  @Override
  public List<Advice> examine(Query query, String id) throws E2dException {
    return provider().examine(query, id);
  }

  private DiscoveryProvider provider() throws E2dException {
    if (!isMade()) {
      throw new E2dException(
          ErrorCode.FAILED,
          "discovery",
          String.valueOf(reference.getBundle()),
          "discovery.type: the provider '"
              + reference.getProperty(TYPE_PROPERTY)
              + "' cannot be created; see e2d plugins and the log");
    }
    return made;
  }

  @Override
  public Watching watch(Query query, Runnable changed) {
    return isMade() ? made.watch(query, changed) : () -> {};
  }

  /**
   * Gets the service if necessary, and returns whether that succeeded. The service is not released,
   * because the framework would deactivate the unused provider, which would lose its caches.
   */
  private boolean isMade() {
    if (made == null) {
      made = context.getService(reference);
    }
    return made != null;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LazyProvider late && late.reference.equals(reference);
  }

  @Override
  public int hashCode() {
    return reference.hashCode();
  }

  /** Returns the value of {@code discovery.type} that selects the provider. */
  static String type(ServiceReference<DiscoveryProvider> reference) {
    return String.valueOf(reference.getProperty(DiscoveryProvider.TYPE_PROPERTY));
  }
}
