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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.annotation.bundle.Export;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.BundleListener;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.StorageOffers;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.model.Discloser;
import sh.crit.e2d.config.internal.model.Exporter;
import sh.crit.e2d.config.internal.model.LiveUpdate;
import sh.crit.e2d.config.internal.values.CompanionDefaults;
import sh.crit.e2d.spi.notice.WarningSource;
import sh.crit.e2d.spi.recovery.EffectiveConfiguration;

/**
 * Publishes the configuration to Config Admin and follows the file while the node runs. Activation
 * overwrites everything that Config Admin has stored in an earlier run, before it returns.
 *
 * <p>Warns as long as the file and the active configuration differ.
 */
@Component(
    immediate = true,
    service = {WarningSource.class, EffectiveConfiguration.class})
public final class ConfigurationPublisher implements WarningSource, EffectiveConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationPublisher.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private static final String PLUGIN =
      "; if a plugin provides it, copy that to plugins/, and the file is checked again";
  private static final int MAY_PROVIDE =
      BundleEvent.INSTALLED | BundleEvent.UPDATED | BundleEvent.RESOLVED | BundleEvent.STARTED;

  private final ConfigurationSource source;
  private final Map<String, String> environment;
  private volatile ConfigurationLoader loader;
  private final Providers providers;
  private final ConfigAdminWriter writer;
  private final HandoverState successor;
  private final Optional<ConfigFilePoller> watch;
  private final AddressMonitor address = new AddressMonitor(this::readdress);
  private final Poller poller;
  private final BundleContext context;
  private final BundleListener bundles = this::changed;

  private volatile Optional<ConfigFilePoller> manifest = Optional.empty();
  private Configuration inForce;
  private LoadResult.Loaded applied;
  private volatile boolean rejected;
  private volatile List<String> notices = List.of();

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
    // The launcher has checked the configuration already. A plugin that fails to install must
    // not take the configuration away from a node that has data.
    this.loader = loader();
    this.providers = new Providers(context);
    this.writer = new ConfigAdminWriter(admin);
    this.successor = new HandoverState(context, admin);
    this.inForce = inherited();
    this.watch =
        source instanceof ConfigurationSource.File file
            ? Optional.of(new ConfigFilePoller(file.path(), this::reload))
            : Optional.empty();
    reload();
    context.addBundleListener(bundles);
    List<Runnable> checks = new ArrayList<>(List.of(address::poll));
    watch.ifPresent(file -> checks.add(file::poll));
    checks.add(() -> manifest.ifPresent(ConfigFilePoller::poll));
    this.poller = new Poller(interval, checks);
  }

  private ConfigurationLoader loader() {
    return new ConfigurationLoader(discoveryTypes(context), scheme -> true);
  }

  /** A loader keeps what it has found out about this machine, so a new one is needed. */
  private void readdress() {
    loader = loader();
    reload();
  }

  /**
   * The configuration that the previous version of this bundle has applied in this node; null at
   * the node's start.
   */
  private Configuration inherited() {
    try {
      return successor.find(loader).orElse(null);
    } catch (IOException | E2dException e) {
      throw new IllegalStateException("cannot read the active configuration from Config Admin", e);
    }
  }

  /** A rejected configuration may refer to a plugin that was missing. */
  private void changed(BundleEvent event) {
    if (rejected && (event.getType() & MAY_PROVIDE) != 0) {
      reload();
    }
  }

  /**
   * Ends the watch. The published configuration stays, so that an update of this bundle affects no
   * other.
   */
  @Deactivate
  public void deactivate() {
    context.removeBundleListener(bundles);
    poller.close();
  }

  /** While the file is missing, that is the only warning. */
  @Override
  public List<String> warnings() {
    return watch
        .flatMap(ConfigFilePoller::problem)
        .map(problem -> List.of(Notices.gone(source.label(), problem)))
        .orElseGet(() -> Stream.concat(address.warning().stream(), notices.stream()).toList());
  }

  @Override
  public synchronized Optional<Export> export() {
    return Optional.ofNullable(applied).map(loaded -> Exporter.export(loaded, inForce));
  }

  @Override
  public synchronized Optional<Disclosure> disclose() {
    return Optional.ofNullable(applied).map(loaded -> Discloser.disclose(loaded, inForce));
  }

  private synchronized void reload() {
    ConfigurationLoader now =
        inForce == null
            ? loader
            : loader.with(providers.discoveryTypes(inForce), this::servesScheme, PLUGIN);
    LoadResult result = now.load(source, environment);
    List<ConfigurationProblem> problems =
        result instanceof LoadResult.Loaded loaded ? objections(loaded) : result.problems();
    rejected = !problems.isEmpty() && inForce != null;
    if (problems.isEmpty() && result instanceof LoadResult.Loaded loaded) {
      apply(loaded);
    } else {
      tell(Notices.rejected(problems, inForce != null), true);
    }
  }

  private List<ConfigurationProblem> objections(LoadResult.Loaded loaded) {
    return inForce == null ? List.of() : new HarmfulChanges(inForce).in(loaded);
  }

  private boolean servesScheme(String scheme) {
    return StorageOffers.serve(providers.storageSchemes(inForce), scheme);
  }

  private void apply(LoadResult.Loaded loaded) {
    LiveUpdate update =
        inForce == null
            ? new LiveUpdate(loaded.configuration(), List.of())
            : LiveUpdate.of(inForce, loaded.configuration());
    try {
      Set<String> written =
          writer.write(ConfigAdminProperties.of(update.inForce()), ConfigAdminProperties.OPTIONAL);
      if (!written.isEmpty()) {
        LOG.info("applied the configuration of {} to {}", loaded.label(), written);
      }
      inForce = update.inForce();
      applied = loaded;
      manifest =
          CompanionDefaults.manifest(inForce.get(Keys.COMPANION_OF))
              .map(file -> new ConfigFilePoller(file, this::reload));
      address.follow(loaded.isHostDetected() ? inForce.host() : null);
      successor.leave(inForce);
    } catch (IOException e) {
      LOG.error("cannot apply the configuration", e);
      tell(List.of(Notices.notHandedOn(loaded.label(), e)), true);
      return;
    }
    tell(
        Stream.concat(
                Notices.waiting(loaded, update.waiting()).stream(),
                loaded.warnings().stream().map(ConfigurationProblem::toString))
            .toList(),
        false);
  }

  /** Logs the warnings if they have changed. */
  private void tell(List<String> now, boolean error) {
    if (!now.isEmpty() && !now.equals(notices)) {
      now.forEach(line -> LOG.atLevel(error ? Level.ERROR : Level.WARN).log("{}", line));
    }
    notices = now;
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

  private static Set<String> discoveryTypes(BundleContext context) {
    String types = context.getProperty("e2d.discovery.types");
    return types == null
        ? Set.of()
        : Arrays.stream(types.split(",", -1))
            .map(String::strip)
            .filter(type -> !type.isEmpty())
            .collect(Collectors.toUnmodifiableSet());
  }
}
