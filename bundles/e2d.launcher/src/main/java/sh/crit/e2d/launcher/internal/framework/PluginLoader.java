package sh.crit.e2d.launcher.internal.framework;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.config.StorageOffers;
import sh.crit.e2d.spi.storage.StorageProvider;
import sh.crit.e2d.spi.storage.Store;

/**
 * Starts an {@link AvailablePlugin} when it is needed: when the configuration specifies one of its
 * discovery types, or when a backup store is opened with one of its URLs. To notice the latter,
 * this class acts as a proxy for the plugins' storage providers. A plugin is never loaded for a
 * type or scheme that an installed bundle provides.
 *
 * <p>Starts an {@link OnDemandBundle} in the same way. The bundle's {@code on-demand} key in the
 * feature file lists the triggers that start it, separated by commas: {@code discovery:NAME} (the
 * discovery type is NAME, or begins with NAME and a slash), {@code storage:SCHEME} (a URL matches,
 * see {@link StorageOffers}), {@code pid:PID} (Config Admin has this configuration) and {@code
 * service:INTERFACE} (this service from e2d.api or e2d.spi is called).
 *
 * <p>Thread-safe.
 */
public final class PluginLoader implements StorageProvider, ConfigurationListener {
  private static final Logger LOG = LoggerFactory.getLogger(PluginLoader.class);
  private static final String CORE = "sh.crit.e2d.core";
  private static final String STORAGE = "storage:";

  private final List<AvailablePlugin> plugins;
  private final Map<AvailablePlugin, Bundle> loaded = new ConcurrentHashMap<>();
  private final List<OnDemandBundle> bundles = new CopyOnWriteArrayList<>();
  private final String firstType;
  private ServiceRegistration<StorageProvider> storage;
  private volatile BundleContext context;

  /**
   * @param discoveryType the type to use while Config Admin has no {@code discovery.type}
   */
  public PluginLoader(List<AvailablePlugin> plugins, String discoveryType) {
    this.plugins = List.copyOf(plugins);
    this.firstType = discoveryType;
  }

  /**
   * Returns framework properties that list the available discovery types and storage schemes.
   * Configuration changes are checked against them.
   */
  public Map<String, String> properties() {
    return Map.of(
        "e2d.available.discovery", String.join(",", offers(BundleOffers.DISCOVERY_TYPES)),
        "e2d.available.storage", String.join(",", offers(BundleOffers.STORAGE_SCHEMES)));
  }

  private List<String> offers(BundleOffers kind) {
    List<String> all = new ArrayList<>();
    for (AvailablePlugin plugin : plugins) {
      all.addAll(plugin.offers(kind));
    }
    return all;
  }

  /**
   * Registers this loader's services and loads the configured discovery plugin, on the first call
   * only.
   */
  void attach(BundleContext framework) {
    if (context != null) {
      return;
    }
    context = framework;
    storage = framework.registerService(StorageProvider.class, this, schemes());
    framework.registerService(ConfigurationListener.class, this, null);
    framework.addBundleListener(event -> {
      // Checks again whether a discovery plugin must be loaded, because the uninstalled bundle may
      // have provided the configured type.
      if (event.getType() == BundleEvent.UNINSTALLED) {
        loadDiscovery();
      }
    });
    loadDiscovery();
  }

  private Dictionary<String, Object> schemes() {
    List<String> entries = offers(BundleOffers.STORAGE_SCHEMES);
    bundles.forEach(bundle -> entries.addAll(bundle.needs(STORAGE)));
    entries.replaceAll(entry -> entry.split(":", 2)[0]);
    return FrameworkUtil.asDictionary(Map.of(SCHEMES_PROPERTY, entries.toArray(new String[0])));
  }

  /**
   * Starts a bundle now if the configuration needs it, and otherwise registers proxies that start
   * it on demand.
   */
  void add(OnDemandBundle bundle) throws E2dException {
    bundles.add(bundle);
    if (isConfigured(bundle)) {
      bundle.load();
      return;
    }
    if (!bundle.needs(STORAGE).isEmpty()) {
      storage.setProperties(schemes());
    }
    for (String name : bundle.needs("service:")) {
      standIn(name, bundle);
    }
  }

  private void standIn(String service, OnDemandBundle bundle) {
    try {
      Class<?> type = Class.forName(service);
      Object proxy =
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (self, method, arguments) ->
                  method.getDeclaringClass() == Object.class
                      ? method.invoke(bundle, arguments)
                      : bundle.call(method, arguments));
      context.registerService(
          service, proxy, FrameworkUtil.asDictionary(Map.of(Constants.SERVICE_RANKING, -1)));
    } catch (ClassNotFoundException e) {
      LOG.error("a feature names the service {}, which is not one of e2d", service);
    }
  }

  private boolean isConfigured(OnDemandBundle bundle) {
    return bundle.needs("discovery:").stream()
            .anyMatch(name -> (discoveryType() + "/").startsWith(name + "/"))
        || bundle.needs("pid:").stream().anyMatch(pid -> configuration(pid).isPresent());
  }

  /**
   * Returns the discovery type. The value in Config Admin takes precedence, because the
   * configuration file may have changed since the launcher read it.
   */
  private String discoveryType() {
    return configuration(CORE)
        .map(now -> now.get("discoveryType"))
        .map(String::valueOf)
        .orElse(firstType);
  }

  private Optional<Dictionary<String, Object>> configuration(String pid) {
    ServiceReference<ConfigurationAdmin> admin =
        context.getServiceReference(ConfigurationAdmin.class);
    try {
      return Optional.ofNullable(
              admin == null
                  ? null
                  : context.getService(admin).listConfigurations("(service.pid=" + pid + ")"))
          .map(found -> found[0].getProperties());
    } catch (IOException | InvalidSyntaxException e) {
      LOG.warn("cannot read the configuration {}: {}", pid, e.toString());
      return Optional.empty();
    }
  }

  @Override
  public void configurationEvent(ConfigurationEvent event) {
    if (event.getType() != ConfigurationEvent.CM_UPDATED) {
      return;
    }
    boolean core = CORE.equals(event.getPid());
    if (core) {
      loadDiscovery();
    }
    for (OnDemandBundle bundle : bundles) {
      try {
        if (bundle.needs("pid:").contains(event.getPid()) || (core && isConfigured(bundle))) {
          bundle.load();
        }
      } catch (E2dException e) {
        LOG.error(e.getMessage(), e);
      }
    }
  }

  private void loadDiscovery() {
    String type = discoveryType();
    Optional<AvailablePlugin> plugin =
        needed(
            BundleOffers.DISCOVERY_TYPES,
            entries -> entries.stream().map(BundleOffers::offered).anyMatch(type::equals));
    try {
      if (plugin.isPresent()) {
        load(plugin.get());
      }
    } catch (E2dException e) {
      LOG.error("discovery.type {}: {}", type, e.getMessage());
    }
  }

  @Override
  public boolean accepts(String url) {
    return bundle(url).isPresent() || storage(url).isPresent();
  }

  private Optional<OnDemandBundle> bundle(String url) {
    return bundles.stream()
        .filter(each -> StorageOffers.serve(each.needs(STORAGE), url))
        .findFirst();
  }

  static List<ServiceReference<?>> services(Bundle bundle) {
    ServiceReference<?>[] all =
        bundle.getState() == Bundle.UNINSTALLED ? null : bundle.getRegisteredServices();
    return all == null ? List.of() : List.of(all);
  }

  private Optional<AvailablePlugin> storage(String url) {
    return needed(BundleOffers.STORAGE_SCHEMES, entries -> StorageOffers.serve(entries, url));
  }

  @Override
  public Store open(String url) throws E2dException {
    Optional<OnDemandBundle> own = bundle(url);
    Optional<AvailablePlugin> plugin = storage(url);
    List<ServiceReference<?>> services = List.of();
    if (own.isPresent() || plugin.isPresent()) {
      services = services(own.isPresent() ? own.get().load() : load(plugin.get()));
    }
    for (ServiceReference<?> each : services) {
      if (each.getProperty(SCHEMES_PROPERTY) != null
          && context.getService(each) instanceof StorageProvider provider
          && provider.accepts(url)) {
        return provider.open(url);
      }
    }
    throw new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "launcher.plugin",
        url,
        "the plugin for '" + url + "' provides no storage; see e2d plugins and the log");
  }

  /**
   * Returns the available plugin that provides the wanted value, unless another bundle provides it.
   */
  private Optional<AvailablePlugin> needed(BundleOffers kind, Predicate<List<String>> wanted) {
    for (AvailablePlugin plugin : plugins) {
      if (wanted.test(plugin.offers(kind))) {
        boolean other =
            Stream.of(context.getBundles())
                .filter(bundle -> !bundle.equals(loaded.get(plugin)))
                .map(bundle -> AvailablePlugin.entries(bundle.getHeaders("").get(kind.header())))
                .anyMatch(wanted);
        return other ? Optional.empty() : Optional.of(plugin);
      }
    }
    return Optional.empty();
  }

  private synchronized Bundle load(AvailablePlugin plugin) throws E2dException {
    Bundle bundle = loaded.get(plugin);
    try {
      if (bundle == null || bundle.getState() == Bundle.UNINSTALLED) {
        bundle = context.installBundle("reference:" + copy(plugin).toUri());
        loaded.put(plugin, bundle);
        LOG.info("loaded {}", plugin.jar());
      }
      bundle.start(Bundle.START_TRANSIENT);
      return bundle;
    } catch (IOException | BundleException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.plugin",
          plugin.jar().toString(),
          plugin.jar()
              + " cannot be loaded: "
              + (e instanceof NoSuchFileException ? "it is missing" : e.getMessage())
              + "; restore it from the package of e2d, and restart the node if e2d was upgraded",
          e);
    }
  }

  /**
   * Copies the plugin and verifies the copy's hash. The plugins that come with e2d need no
   * signature, so the hash must prove that the file is the one from the build, no matter who can
   * write to plugins/.
   */
  private Path copy(AvailablePlugin plugin) throws IOException {
    Path copy = context.getDataFile(plugin.jar().getFileName().toString()).toPath();
    Files.copy(plugin.jar(), copy, StandardCopyOption.REPLACE_EXISTING);
    if (!Sha256.of(copy).equals(plugin.sha256())) {
      Files.delete(copy);
      throw new IOException("it is not the file that came with this e2d");
    }
    return copy;
  }
}
