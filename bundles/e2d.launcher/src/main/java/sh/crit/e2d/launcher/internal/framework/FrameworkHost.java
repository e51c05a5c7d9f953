package sh.crit.e2d.launcher.internal.framework;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.felix.framework.FrameworkFactory;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.wiring.FrameworkWiring;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * One OSGi framework in this process. Installs the bundles of an assembly and starts them in order.
 *
 * <p>Threading: {@link #start} is called once, by one thread; {@link #stop} and {@link #awaitStop}
 * may be called by any thread.
 */
public final class FrameworkHost {
  private static final Logger LOG = LoggerFactory.getLogger(FrameworkHost.class);

  /**
   * The start order at which discovery plugins are loaded: after the bundles for the configuration
   * and for plugins, and before the core bundle.
   */
  private static final int DISCOVERY_ORDER = 12;

  private final Framework framework;
  private final PluginLoader available;
  private final Map<String, Long> installedAt = new ConcurrentHashMap<>();

  /**
   * Starts nothing yet.
   *
   * @param storage the directory for the framework's own files; files from an earlier run are
   *     deleted
   * @param properties the values that bundles can read through {@code BundleContext.getProperty}
   * @param available the loader that starts bundles and plugins on demand
   */
  public FrameworkHost(Path storage, Map<String, String> properties, PluginLoader available) {
    this.available = available;
    Map<String, String> settings = new LinkedHashMap<>(properties);
    settings.putAll(available.properties());
    settings.put(Constants.FRAMEWORK_STORAGE, storage.toString());
    settings.put(Constants.FRAMEWORK_STORAGE_CLEAN, Constants.FRAMEWORK_STORAGE_CLEAN_ONFIRSTINIT);
    // Configurations are kept in memory, because every start publishes them again, and a full disk
    // must not prevent that.
    settings.put("felix.cm.pm", "memory");
    settings.put(
        Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
        SystemPackages.export(FrameworkHost.class.getClassLoader()));
    this.framework = new FrameworkFactory().newFramework(settings);
  }

  /**
   * Starts the framework and all bundles of the assembly except those marked to start later.
   *
   * @throws E2dException if a required bundle fails; the message includes its name
   */
  public void start(Assembly assembly) throws E2dException {
    try {
      framework.init();
      LogForwarder.attach(framework.getBundleContext());
      framework.start();
    } catch (BundleException e) {
      throw failed("framework", "the OSGi framework does not start: " + e.getMessage(), e);
    }
    Map<BundleEntry, Bundle> installed = install(assembly.bundles(false));
    if (assembly.plugins()) {
      // Already installs the bundles that start later, because plugins may import from them or
      // replace them.
      install(assembly.bundles(true));
    }
    resolve(installed);
    boolean configured = assembly.configurations().isEmpty();
    for (Map.Entry<BundleEntry, Bundle> each : installed.entrySet()) {
      startIfNeeded(each.getKey(), each.getValue());
      configured = configured || configure(assembly.configurations());
    }
    if (!configured) {
      LOG.warn("Configuration Admin is missing, so the default configurations are not applied");
    }
  }

  /**
   * Starts the bundles that {@link #start} has left for later.
   *
   * @throws E2dException if a required bundle fails; the message includes its name
   */
  public void startLater(Assembly assembly) throws E2dException {
    // A bundle that is already installed is not installed twice: the framework finds it by its
    // location.
    Map<BundleEntry, Bundle> installed = install(assembly.bundles(true));
    resolve(installed);
    for (Map.Entry<BundleEntry, Bundle> each : installed.entrySet()) {
      startIfNeeded(each.getKey(), each.getValue());
    }
  }

  private Map<BundleEntry, Bundle> install(List<BundleEntry> entries) throws E2dException {
    Map<BundleEntry, Bundle> installed = new LinkedHashMap<>();
    BundleContext context = framework.getBundleContext();
    for (BundleEntry entry : entries) {
      try {
        Bundle bundle = context.installBundle("reference:" + entry.jar().toUri());
        installed.put(entry, bundle);
        installedAt.putIfAbsent(entry.name(), bundle.getLastModified());
      } catch (BundleException e) {
        refuse(entry, "cannot be installed", e);
      }
    }
    return installed;
  }

  /**
   * Resolves the bundles all at once, which is faster. An on-demand bundle is resolved when it
   * starts.
   */
  private void resolve(Map<BundleEntry, Bundle> installed) {
    Map<BundleEntry, Bundle> needed = new LinkedHashMap<>(installed);
    needed.keySet().removeIf(entry -> !entry.onDemand().isEmpty());
    framework.adapt(FrameworkWiring.class).resolveBundles(needed.values());
  }

  private void startIfNeeded(BundleEntry entry, Bundle bundle) throws E2dException {
    if (entry.startOrder() >= DISCOVERY_ORDER || !entry.onDemand().isEmpty()) {
      available.attach(framework.getBundleContext());
    }
    if (entry.onDemand().isEmpty()) {
      startBundle(entry, bundle);
    } else {
      available.add(new OnDemandBundle(entry.onDemand(), bundle, () -> startBundle(entry, bundle)));
    }
  }

  private void startBundle(BundleEntry entry, Bundle bundle) throws E2dException {
    boolean fragment = bundle.getHeaders("").get(Constants.FRAGMENT_HOST) != null;
    if (fragment || entry.library()) {
      return;
    }
    try {
      start(bundle);
    } catch (BundleException e) {
      if (!isShipped(entry, bundle)) {
        startShipped(entry, bundle, e);
      } else if (e.getType() == BundleException.RESOLVE_ERROR) {
        refuse(entry, "cannot be resolved", e);
      } else {
        refuse(entry, "does not start", e);
      }
    }
  }

  private static void start(Bundle bundle) throws BundleException {
    // Honours the bundle's activation policy, so that a lazy bundle loads nothing before it is
    // used. The start is transient, because saving it to disk costs time, and the saved state is
    // never read.
    bundle.start(Bundle.START_ACTIVATION_POLICY | Bundle.START_TRANSIENT);
  }

  /** Whether a bundle still has its original content, that is, no plugin has replaced it. */
  private boolean isShipped(BundleEntry entry, Bundle bundle) {
    return bundle.getLastModified() == installedAt.getOrDefault(entry.name(), -1L);
  }

  /**
   * Starts e2d's original bundle after the plugin that replaces it has failed to start. Such a
   * plugin must not prevent the start of a node.
   */
  private void startShipped(BundleEntry entry, Bundle bundle, BundleException plugin)
      throws E2dException {
    LOG.error(
        "the plugin that replaces bundle {} does not start: {}; starting the original bundle",
        entry.name(),
        firstLine(plugin));
    try (InputStream jar = Files.newInputStream(entry.jar())) {
      bundle.update(jar);
      start(bundle);
    } catch (BundleException e) {
      refuse(entry, "does not start", e);
    } catch (IOException e) {
      throw failed(entry.name(), "bundle " + entry.name() + " cannot be read", e);
    }
  }

  private static void refuse(BundleEntry entry, String what, BundleException e)
      throws E2dException {
    String line = "bundle " + entry.name() + " " + what + ": " + firstLine(e);
    if (!entry.optional()) {
      throw failed(entry.name(), line, e);
    }
    LOG.error("{}; continuing without it", line, e);
  }

  /**
   * Returns the first line of the root cause's message. A resolver's message has many lines, and
   * the first says what is missing.
   */
  private static String firstLine(BundleException e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String message = String.valueOf(cause.getMessage());
    return message.lines().findFirst().orElse(cause.getClass().getSimpleName());
  }

  /**
   * Applies the default configurations. Returns false if Configuration Admin is not available yet.
   */
  private boolean configure(Map<String, Map<String, Object>> configurations) throws E2dException {
    BundleContext context = framework.getBundleContext();
    ServiceReference<ConfigurationAdmin> reference =
        context.getServiceReference(ConfigurationAdmin.class);
    if (reference == null) {
      return false;
    }
    ConfigurationAdmin admin = context.getService(reference);
    for (Map.Entry<String, Map<String, Object>> each : configurations.entrySet()) {
      String[] pid = each.getKey().split("~", 2);
      try {
        var target =
            pid.length == 2
                ? admin.getFactoryConfiguration(pid[0], pid[1], "?")
                : admin.getConfiguration(pid[0], "?");
        target.update(FrameworkUtil.asDictionary(each.getValue()));
      } catch (IOException e) {
        throw failed(each.getKey(), "configuration " + each.getKey() + " cannot be set", e);
      }
    }
    return true;
  }

  /**
   * Returns the service with this class name, or null if there is none. Unless the launcher shares
   * the class's package with the bundles, the class comes from a bundle's own class loader.
   */
  public Object service(String type) {
    BundleContext context = framework.getBundleContext();
    if (context == null) {
      return null;
    }
    try {
      ServiceReference<?>[] found = context.getAllServiceReferences(type, null);
      return found == null ? null : context.getService(found[0]);
    } catch (InvalidSyntaxException | IllegalStateException e) {
      LOG.debug("no service {}", type, e);
      return null;
    }
  }

  /** Whether a component with this name has registered its service. */
  public boolean offers(String component) {
    try {
      return framework
              .getBundleContext()
              .getAllServiceReferences(null, "(component.name=" + component + ")")
          != null;
    } catch (InvalidSyntaxException e) {
      throw new IllegalArgumentException(component, e);
    }
  }

  /** Registers a service of the launcher for the bundles. The framework must have been started. */
  public <T> ServiceRegistration<T> register(Class<T> type, T service) {
    return framework.getBundleContext().registerService(type, service, null);
  }

  /** Begins to stop the framework, and returns at once. */
  public void stop() {
    try {
      framework.stop();
    } catch (BundleException e) {
      LOG.error("the OSGi framework does not stop", e);
    }
  }

  /**
   * Waits until the framework has stopped.
   *
   * @param millis the maximum time; 0 for no limit
   * @return whether it has stopped
   */
  public boolean awaitStop(long millis) throws InterruptedException {
    return framework.waitForStop(millis).getType() != FrameworkEvent.WAIT_TIMEDOUT;
  }

  private static E2dException failed(String subject, String message, Throwable cause) {
    return new E2dException(ErrorCode.FAILED, "launcher.start", subject, message, cause);
  }
}
