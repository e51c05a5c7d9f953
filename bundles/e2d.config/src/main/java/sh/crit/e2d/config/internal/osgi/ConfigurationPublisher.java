package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.osgi.annotation.bundle.Export;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.config.internal.edit.Refusals;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.external.ExternalEtcdFinder;
import sh.crit.e2d.config.internal.external.ExternalEtcdWatch;
import sh.crit.e2d.config.internal.model.Discloser;
import sh.crit.e2d.config.internal.model.Exporter;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.node.NodeAddress;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;

/**
 * Publishes the configuration to Config Admin, and watches the file while the node runs. Before
 * activation returns, it overwrites everything that Config Admin stored in an earlier run.
 *
 * <p>This component also reviews what others write to Config Admin. The review runs on the writer's
 * thread, and so before any component is notified of the write.
 *
 * <p>It reports a warning as long as the file and the active configuration differ.
 */
@Component(
    immediate = true,
    service = {WarningSource.class, EffectiveConfiguration.class, Settings.class})
public final class ConfigurationPublisher
    implements CodedWarnings, EffectiveConfiguration, Settings {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationPublisher.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final Duration DELIVERY = Duration.ofSeconds(45);
  private static final int POLLS_PER_RETRY = 5;
  private static final int MAY_DECLARE =
      BundleEvent.INSTALLED | BundleEvent.UPDATED | BundleEvent.UNINSTALLED;
  private static final int MAY_PROVIDE =
      BundleEvent.INSTALLED | BundleEvent.UPDATED | BundleEvent.RESOLVED | BundleEvent.STARTED;

  private final ConfigurationSource source;
  private final Map<String, String> environment;
  private final DeclaredSettings declared;
  private final ActiveConfiguration active;
  private final Optional<ConfigFilePoller> watch;
  private final AddressMonitor address = new AddressMonitor(this::readdress);
  private final AddressFollower follower = new AddressFollower(this::inForce, this::advertise);
  private final ServiceRegistration<NodeAddress> nodeAddress;
  private final MemoryKeeper memory;
  private final Poller poller;
  private final BundleContext context;
  private final BundleListener bundles = this::changed;
  private final SynchronousBundleListener plugins = this::declaring;
  private final ServiceRegistration<SynchronousConfigurationListener> writes;
  private volatile Optional<ExternalEtcdWatch> external = Optional.empty();
  private volatile boolean rejected;
  private volatile boolean deactivated;
  private long polls;

  /** Reads the framework properties, publishes the configuration, and starts to watch the file. */
  @Activate
  public ConfigurationPublisher(BundleContext context, @Reference ConfigurationAdmin admin) {
    this(context, admin, System.getenv(), INTERVAL);
  }

  ConfigurationPublisher(
      BundleContext context,
      ConfigurationAdmin admin,
      Map<String, String> environment,
      Duration interval) {
    this.context = context;
    this.source = source(context);
    this.environment = Map.copyOf(environment);
    this.declared = new DeclaredSettings(context);
    this.memory = new MemoryKeeper(NodeMemory.ofNode(context::getProperty), this::recheck);
    this.active = new ActiveConfiguration(context, admin, this.environment, declared, loader());
    this.watch =
        source instanceof ConfigurationSource.File file
            ? Optional.of(new ConfigFilePoller(file.path(), this::reload))
            : Optional.empty();
    // Register this service first, because publishing the configuration starts discovery.
    this.nodeAddress = context.registerService(NodeAddress.class, follower, null);
    reload();
    context.addBundleListener(bundles);
    context.addBundleListener(plugins);
    this.writes =
        context.registerService(SynchronousConfigurationListener.class, this::written, null);
    List<Runnable> checks = new ArrayList<>(List.of(address::poll, this::retry, memory::poll));
    watch.ifPresent(file -> checks.add(file::poll));
    checks.add(() -> external.ifPresent(ExternalEtcdWatch::poll));
    this.poller = new Poller(interval, checks);
  }

  private ConfigurationLoader loader() {
    ConfigurationLoader loader = new ConfigurationLoader(knownTypes(context), scheme -> true);
    // While a change of dataDir waits for a restart, keep reading the remembered settings of the
    // directory that is in use.
    return NodeMemory.ofNode(context::getProperty)
        .map(own -> loader.remembering(configured -> own))
        .orElse(loader);
  }

  /**
   * Periodically checks a rejected file again. It can become valid without an edit, for example
   * when a port is released.
   */
  private void retry() {
    if (rejected && ++polls % POLLS_PER_RETRY == 0) {
      watch.ifPresent(ConfigFilePoller::reportAgain);
    }
  }

  /** Reloads with a new loader, because a loader caches this machine's addresses. */
  private synchronized void readdress() {
    active.use(loader());
    recheck();
  }

  /**
   * Returns the configuration in force. Empty while a change of dataDir waits for a restart,
   * because a reload would look for the saved address in the new directory.
   */
  private synchronized Optional<LoadResult.Loaded> inForce() {
    return active
        .inForce()
        .flatMap(now ->
            active
                .applied()
                .filter(file -> file.configuration().dataDir().equals(now.dataDir()))
                .map(file -> file.with(now)));
  }

  private void advertise(String host) throws IOException, InterruptedException {
    CountDownLatch delivered;
    synchronized (this) {
      if (deactivated) {
        return;
      }
      active.readdress(host);
      address.follow(host);
      readdress();
      delivered = active.delivery();
    }
    // Wait indefinitely, because the node could otherwise bootstrap or join while some components
    // have the old address and others the new one.
    while (!deactivated && !delivered.await(DELIVERY.toSeconds(), TimeUnit.SECONDS)) {
      LOG.warn("a bundle is still applying the address {}", host);
    }
  }

  /**
   * Reloads the file although it has not changed. An emptied file is skipped, because it must not
   * bring the defaults into force. If the file is half-written, the poller reloads it later.
   */
  private void recheck() {
    if (watch.filter(ConfigFilePoller::isGone).isEmpty()) {
      reload();
    }
    watch.ifPresent(ConfigFilePoller::reportAgain);
  }

  /**
   * Publishes a plugin's settings before the plugin starts, so that it never runs with its
   * defaults.
   */
  private void declaring(BundleEvent event) {
    if ((event.getType() & MAY_DECLARE) != 0 && DeclaredSettings.mayDeclare(event.getBundle())) {
      declared.forget();
      if (active.inForce().filter(all -> !all.get(Keys.PLUGIN_SETTINGS).isEmpty()).isPresent()) {
        recheck();
        republish();
      }
    }
  }

  /**
   * Publishes the settings in force, so that a new plugin gets them even while the file is invalid
   * or missing.
   */
  private synchronized void republish() {
    try {
      active.republish();
    } catch (IOException e) {
      LOG.error("cannot give the plugins their settings", e);
    }
  }

  /**
   * Reviews a write to Config Admin. This bundle's own writes arrive here too; they are skipped,
   * and are recognized because their thread holds this object's lock.
   */
  private void written(ConfigurationEvent event) {
    if (Thread.holdsLock(this) || event.getType() == ConfigurationEvent.CM_LOCATION_CHANGED) {
      return;
    }
    synchronized (this) {
      try {
        active.review(event.getPid(), event.getFactoryPid());
      } catch (IOException e) {
        LOG.error("cannot check the change of {} in Config Admin", event.getPid(), e);
      }
    }
  }

  /**
   * Checks a rejected configuration again when a bundle changes, because the configuration may need
   * a plugin that was missing.
   */
  private void changed(BundleEvent event) {
    if (rejected && (event.getType() & MAY_PROVIDE) != 0) {
      recheck();
    }
  }

  /**
   * Stops watching the file. The published configuration stays, so that an update of this bundle
   * affects no other bundle.
   */
  @Deactivate
  public void deactivate() {
    deactivated = true;
    context.removeBundleListener(bundles);
    context.removeBundleListener(plugins);
    writes.unregister();
    nodeAddress.unregister();
    poller.close();
  }

  /**
   * Returns the warnings. While the file is missing, empty or unreadable, that problem replaces all
   * other warnings about the file.
   */
  @Override
  public List<Notice> notices() {
    List<Notice> ofFile =
        watch
            .flatMap(ConfigFilePoller::problem)
            .map(problem ->
                List.of(WarningCode.CONFIG_FILE.of(Notices.gone(source.label(), problem))))
            .orElseGet(() ->
                Notice.concat(
                    WarningCode.ADDRESS_CHANGED.all(address.warning()),
                    WarningCode.CONFIG_FILE.all(active.notices())));
    return Notice.concat(
        ofFile,
        WarningCode.CONFIG_UNSAVED.all(active.directNotices().toList()),
        WarningCode.STORE_UNSAVED.all(active.storeNotice()),
        WarningCode.CERTIFICATE.all(follower.warnings()));
  }

  @Override
  public synchronized Optional<Export> export() {
    return active.applied().map(loaded -> Exporter.export(loaded, active.inForce().orElseThrow()));
  }

  @Override
  public synchronized Optional<Disclosure> disclose() {
    return active
        .applied()
        .map(loaded -> Discloser.disclose(loaded, active.inForce().orElseThrow()));
  }

  @Override
  public Optional<byte[]> fileInForce() {
    return active.fileInForce();
  }

  @Override
  public ConfigurationSource source() {
    return source;
  }

  @Override
  public Map<String, String> environment() {
    return environment;
  }

  @Override
  public PluginSettings plugins() {
    return declared.get();
  }

  @Override
  public synchronized Set<String> discoveryTypes() {
    return active.discoveryTypes();
  }

  @Override
  public synchronized State state() throws E2dException {
    LoadResult.Loaded applied = active.applied().orElseThrow(this::refusal);
    return new State(applied.with(active.inForce().orElseThrow()), active.startable(), true);
  }

  @Override
  public LoadResult check(ConfigurationSource.Edited content, List<SettingChange> changes) {
    LoadResult result;
    synchronized (this) {
      result = active.check(content, changes);
    }
    if (!(result instanceof LoadResult.Loaded loaded)) {
      return result;
    }
    Preflight.Report report = active.checkMachine(loaded, SettingChange.keys(changes));
    return loaded.with(report.problems(), report.warnings());
  }

  @Override
  public void adopt(List<SettingChange> changes) throws E2dException {
    try {
      CountDownLatch delivered;
      synchronized (this) {
        reload(changes);
        watch.ifPresent(ConfigFilePoller::reportAgain);
        if (!active.problems().isEmpty()) {
          throw refusal();
        }
        delivered = active.delivery();
      }
      if (!delivered.await(DELIVERY.toSeconds(), TimeUnit.SECONDS)) {
        throw unfinished("a bundle is still busy with it; see e2d status");
      }
    } catch (IOException e) {
      throw unfinished("Config Admin has failed: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unfinished("the wait for the bundles was interrupted");
    }
  }

  private E2dException refusal() {
    return Refusals.refused(active.notices().get(0));
  }

  private E2dException unfinished(String why) {
    return new E2dException(
        ErrorCode.FAILED, "config.change", source.label(), "the change is saved, but " + why);
  }

  /** Reloads the file, unless this component was deactivated while the poll was under way. */
  private synchronized void reload() {
    if (!deactivated) {
      reload(List.of());
    }
  }

  private synchronized void reload(List<SettingChange> decided) {
    active.reload(source, decided);
    rejected = !active.problems().isEmpty() && active.inForce().isPresent();
    if (active.problems().isEmpty()) {
      Configuration inForce = active.inForce().orElseThrow();
      active.stored().ifPresent(memory::remember);
      external =
          Optional.of(
              new ExternalEtcdWatch(
                  inForce.get(Keys.COMPANION_OF), ExternalEtcdFinder::new, this::recheck));
      address.follow(active.applied().orElseThrow().isHostDetected() ? inForce.host() : null);
    }
  }

  private static ConfigurationSource source(BundleContext context) {
    String file = context.getProperty("e2d.config.file");
    String text = context.getProperty("e2d.config.text");
    if (file != null && !file.isEmpty()) {
      return new ConfigurationSource.File(Path.of(file));
    }
    return text != null
        ? new ConfigurationSource.StandardInput(text)
        : new ConfigurationSource.None();
  }

  private static Set<String> knownTypes(BundleContext context) {
    String types = context.getProperty("e2d.discovery.types");
    return types == null
        ? Set.of()
        : Arrays.stream(types.split(",", -1))
            .map(String::strip)
            .filter(type -> !type.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
  }
}
