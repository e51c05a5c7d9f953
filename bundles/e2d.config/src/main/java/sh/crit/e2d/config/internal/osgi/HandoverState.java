package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationListener;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.internal.edit.EditRequest;

/**
 * Stores the active configuration in Config Admin, so that the next version of this bundle can take
 * it over after an update in a running node. Otherwise that version would load the file as at
 * startup, and apply changes that need a restart or were rejected.
 */
final class HandoverState {
  private static final String PID = "sh.crit.e2d.config";
  private static final String FRAMEWORK = "framework";
  private static final String DIRECT = "direct";

  private final BundleContext context;
  private final ConfigurationAdmin admin;
  private final String framework;

  HandoverState(BundleContext context, ConfigurationAdmin admin) {
    this.context = context;
    this.admin = admin;
    this.framework = context.getProperty(Constants.FRAMEWORK_UUID);
  }

  /**
   * @throws IOException if Config Admin cannot store the configuration
   */
  void save(Configuration inForce, DirectChanges direct) throws IOException {
    Map<String, Object> all = FlattenedConfiguration.of(inForce);
    all.put(FRAMEWORK, framework);
    if (!direct.isEmpty()) {
      all.put(
          DIRECT, new EditRequest(Path.of(""), "", direct.all()).words().toArray(String[]::new));
    }
    admin.getConfiguration(PID, "?").update(FrameworkUtil.asDictionary(all));
  }

  /**
   * Returns the configuration that the previous version of this bundle has stored. Empty when the
   * node starts, because what an earlier run of the framework stored is ignored.
   *
   * @param loader provides the defaults for keys that the previous version did not have
   * @throws IOException if Config Admin cannot read the configuration
   * @throws E2dException if the defaults cannot be loaded
   */
  Optional<Configuration> find(ConfigurationLoader loader) throws IOException, E2dException {
    Dictionary<String, Object> left = admin.getConfiguration(PID, "?").getProperties();
    if (left == null || !framework.equals(left.get(FRAMEWORK))) {
      return Optional.empty();
    }
    Configuration defaults =
        loader
            .remembering(dataDir -> NodeMemory.NONE)
            .load(new ConfigurationSource.None(), Map.of())
            .configuration();
    return Optional.of(FlattenedConfiguration.read(FrameworkUtil.asMap(left), defaults));
  }

  /**
   * Returns the changes that others made in Config Admin, and that the previous version of this
   * bundle accepted. Call {@link #find} first.
   */
  DirectChanges directChanges() throws IOException, E2dException {
    return admin.getConfiguration(PID, "?").getProperties().get(DIRECT) instanceof String[] words
        ? new DirectChanges(EditRequest.of(List.of(words)).changes())
        : DirectChanges.NONE;
  }

  /**
   * Stores the state again, and returns a latch that opens when the event for that write arrives.
   * Config Admin delivers its events in order, so the components have handled all earlier ones by
   * then.
   */
  CountDownLatch afterDelivery(Configuration inForce, DirectChanges direct) throws IOException {
    CountDownLatch delivered = new CountDownLatch(1);
    AtomicReference<ServiceRegistration<?>> listening = new AtomicReference<>();
    ConfigurationListener listener =
        event -> {
          if (event.getPid().equals(PID)) {
            delivered.countDown();
            Optional.ofNullable(listening.getAndSet(null))
                .ifPresent(ServiceRegistration::unregister);
          }
        };
    listening.set(context.registerService(ConfigurationListener.class, listener, null));
    save(inForce, direct);
    return delivered;
  }
}
