package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.config.StorageOffers;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.machine.RunningListeners;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.model.LiveUpdate;
import sh.crit.e2d.config.internal.schema.Pid;

/**
 * Decides which configuration is in force, and publishes it. It combines the configuration file
 * with the direct changes, which are those that others make in Config Admin. Not thread-safe,
 * unless a method says otherwise.
 */
final class ActiveConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationPublisher.class);
  private static final String PLUGIN =
      "; if a plugin provides it, copy that to plugins/, and the file is checked again";

  /** How long the status reports a change that was reverted. */
  private static final long SHOWN_FOR_NANOS = Duration.ofMinutes(10).toNanos();

  private final Map<String, String> environment;
  private final Providers providers;
  private final Optional<Path> home;
  private final Optional<Path> dataDir;
  private final DeclaredSettings declared;
  private final ConfigAdminWriter writer;
  private final HandoverState successor;
  private ConfigurationLoader loader;
  private volatile Configuration inForce;
  private DirectChanges direct = DirectChanges.NONE;

  /**
   * The last accepted file. {@code stored} excludes the direct changes, and {@code applied}
   * includes them.
   */
  private LoadResult.Loaded stored;

  private volatile LoadResult.Loaded applied;

  /**
   * The last content of the file with which a node could start, even if the running node has
   * refused it.
   */
  private LoadResult.Loaded startable;

  private List<ConfigurationProblem> problems = List.of();
  private volatile List<String> ofFile = List.of();
  private volatile Optional<String> unsaved = Optional.empty();
  private volatile boolean storeUnsaved;
  private volatile Optional<TakenBack> takenBack = Optional.empty();

  private volatile Optional<byte[]> acceptedFile = Optional.empty();
  private volatile boolean equalsFile;

  private record TakenBack(String line, long nanos) {}

  /** Takes over the active configuration if this bundle was updated while the node runs. */
  ActiveConfiguration(
      BundleContext context,
      ConfigurationAdmin admin,
      Map<String, String> environment,
      DeclaredSettings declared,
      ConfigurationLoader loader) {
    this.environment = environment;
    this.providers = new Providers(context);
    this.home = Optional.ofNullable(context.getProperty("e2d.home")).map(Path::of);
    this.dataDir = Optional.ofNullable(context.getProperty("e2d.dataDir")).map(Path::of);
    this.declared = declared;
    this.writer = new ConfigAdminWriter(admin);
    this.successor = new HandoverState(context, admin);
    this.loader = loader;
    try {
      inForce = successor.find(loader).orElse(null);
      setDirectChanges(inForce == null ? DirectChanges.NONE : successor.directChanges());
    } catch (IOException | E2dException e) {
      throw new IllegalStateException("cannot read the active configuration from Config Admin", e);
    }
  }

  void use(ConfigurationLoader fresh) {
    loader = fresh;
  }

  /**
   * Publishes a newly detected address. This does not read the file, so it also works while the
   * file is invalid or missing.
   */
  void readdress(String host) throws IOException {
    Configuration changed = LiveUpdate.readdressed(inForce, host);
    publish(changed);
    inForce = changed;
  }

  /** Returns the configuration in force. Any thread may call this. */
  Optional<Configuration> inForce() {
    return Optional.ofNullable(inForce);
  }

  /**
   * The accepted file combined with the direct changes. Some of its values may be waiting for a
   * restart.
   */
  Optional<LoadResult.Loaded> applied() {
    return Optional.ofNullable(applied);
  }

  LoadResult.Loaded startable() {
    return startable;
  }

  /** Why the file is not in force; empty if it is. */
  List<ConfigurationProblem> problems() {
    return problems;
  }

  /** Returns the warnings about the file. Any thread may call this. */
  List<String> notices() {
    return ofFile;
  }

  /** Returns the warnings about changes in Config Admin. Any thread may call this. */
  Stream<String> directNotices() {
    return Stream.concat(
        unsaved.stream(),
        takenBack
            .filter(last -> System.nanoTime() - last.nanos() < SHOWN_FOR_NANOS)
            .map(TakenBack::line)
            .stream());
  }

  /** Returns a warning if the store is only set in Config Admin. Any thread may call this. */
  Optional<String> storeNotice() {
    return Optional.of(
            "a restore would look in the store that the configuration file specifies, and not where the backups go")
        .filter(any -> storeUnsaved);
  }

  Set<String> discoveryTypes() {
    return inForce == null ? Set.of() : providers.discoveryTypes(inForce);
  }

  /**
   * Returns the loader. Once a configuration is in force, the loader also checks that bundles
   * provide the discovery type and storage scheme. The first load skips this: the launcher has
   * already checked it, and a plugin that fails to install must not leave a node with data
   * unconfigured.
   */
  private ConfigurationLoader loader() {
    return inForce == null
        ? loader
        : loader.with(
            discoveryTypes(),
            scheme -> StorageOffers.serve(providers.storageSchemes(inForce), scheme),
            PLUGIN);
  }

  /** Checks edited file content, which already contains the given changes. */
  LoadResult check(ConfigurationSource content, List<SettingChange> changes) {
    LoadResult result = loader().load(content, environment);
    return result instanceof LoadResult.Loaded file
        ? withPluginAndModeChecks(combined(file, direct.without(changes)))
        : result;
  }

  /**
   * Checks whether this machine could start the node after a change of these keys. Any thread may
   * call this.
   */
  Preflight.Report checkMachine(LoadResult.Loaded loaded, List<Key<?>> keys) {
    Optional<LoadResult.Loaded> before = applied().or(() -> inForce().map(loaded::with));
    return new Preflight(home, environment)
        .checkChange(before, loaded, keys, inForce().orElse(loaded.configuration()).dataDir());
  }

  /**
   * Rejects an edit with which the next start would fail. The first configuration is skipped,
   * because the launcher has checked it. A newly detected address does not count as an edit.
   */
  private LoadResult runnable(LoadResult result) {
    if (inForce == null || !(result instanceof LoadResult.Loaded loaded)) {
      return result;
    }
    boolean unedited =
        loaded.configuration().equals(inForce)
            || (applied != null && loaded.given().equals(applied.given()));
    return unedited ? result : result.with(checkMachine(loaded, List.of()).problems(), List.of());
  }

  /**
   * Reloads the file. A direct change is dropped if its key was edited in the file, or is among the
   * {@code decided} changes, which a command has just written to the file.
   */
  void reload(ConfigurationSource source, List<SettingChange> decided) {
    Optional<byte[]> content = content(source);
    LoadResult result = loader().load(source, environment);
    if (result instanceof LoadResult.Loaded file) {
      startable = file;
      DirectChanges left =
          (stored == null ? direct : direct.untouched(stored, file)).without(decided);
      LoadResult both = combined(file, left);
      result = withPluginAndModeChecks(both instanceof LoadResult.Loaded ? both : file);
      // Skip the machine checks after a command, which ran them before it wrote the file.
      result = decided.isEmpty() ? runnable(result) : result;
      if (result instanceof LoadResult.Loaded accepted) {
        takenBack = decided.isEmpty() ? takenBack : Optional.empty();
        if (both instanceof LoadResult.Rejected) {
          reportReverted(
              left.toString(), "with the edited file, " + reason(both.problems().get(0)));
        }
        acceptedFile = Optional.empty();
        apply(file, accepted, both instanceof LoadResult.Loaded ? left : DirectChanges.NONE);
        // Keep the content only if the file was not edited while it was being loaded.
        acceptedFile =
            content(source)
                .filter(now -> problems.isEmpty() && Arrays.equals(now, content.orElse(null)));
        return;
      }
    }
    problems = result.problems();
    logIfChanged(Notices.rejected(problems, inForce != null), Level.ERROR);
  }

  private static Optional<byte[]> content(ConfigurationSource source) {
    try {
      return Optional.of(
          source instanceof ConfigurationSource.File file
              ? ConfigFilePoller.content(file.path())
              : new byte[0]);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the last accepted content of the file; empty if a value waits for a restart or was
   * changed in Config Admin. Any thread may call this.
   */
  Optional<byte[]> fileInForce() {
    return acceptedFile.filter(any -> equalsFile).map(byte[]::clone);
  }

  /**
   * Reviews a write that other code has made to a PID, and accepts or reverts it.
   *
   * @param factoryPid null unless this is a factory configuration
   */
  void review(String pid, String factoryPid) throws IOException {
    if (inForce == null) {
      return;
    }
    String base = (factoryPid == null ? pid : factoryPid).split("\\|", 2)[0];
    if (!base.equals(pid) && Pid.of(base).isPresent() && writer.delete(pid)) {
      // A targeted or factory configuration is deleted, because components would use it instead of
      // the checked configuration, or alongside it.
      reportReverted(pid, "e2d supports neither targeted nor factory configurations");
      return;
    }
    try {
      List<SettingChange> changes = writer.changes(pid, inForce, declared::get);
      if (!changes.isEmpty()) {
        accept(changes);
      }
    } catch (IllegalArgumentException e) {
      reportReverted(pid, e.getMessage());
    }
    republish();
  }

  /** Makes Config Admin hold the configuration in force, and nothing else. */
  void republish() throws IOException {
    publish(inForce);
  }

  private void accept(List<SettingChange> changes) {
    if (stored == null) {
      throw new IllegalArgumentException("the file has an error; correct that first");
    }
    DirectChanges all = direct.and(changes);
    LoadResult result = runnable(withPluginAndModeChecks(combined(stored, all)));
    if (!(result instanceof LoadResult.Loaded accepted)) {
      throw new IllegalArgumentException(reason(result.problems().get(0)));
    }
    Configuration live = LiveUpdate.of(inForce, accepted.configuration()).inForce();
    for (SettingChange change : changes) {
      if (!change.valueIn(live).equals(change.valueIn(accepted.configuration()))) {
        throw new IllegalArgumentException(change + " changes only at a restart");
      }
    }
    List<ConfigurationProblem> refused = problems;
    List<String> beforeReload = ofFile;
    apply(stored, accepted, all);
    if (!refused.isEmpty()) {
      problems = refused;
      ofFile = beforeReload;
    }
  }

  private static String reason(ConfigurationProblem problem) {
    return problem.origin().key() + ": " + problem.message();
  }

  private void reportReverted(String what, String why) {
    String line = Notices.takenBack(what, why);
    LOG.warn("{}", line);
    takenBack = Optional.of(new TakenBack(line, System.nanoTime()));
  }

  private LoadResult combined(LoadResult.Loaded file, DirectChanges changes) {
    return changes.isEmpty()
        ? file
        : loader().change(file, changes.all(), ValueOrigin.CONFIG_ADMIN, environment);
  }

  /**
   * Checks the plugin settings, and that the node does not switch to or from being a companion. An
   * invalid plugin value that is already in force is only a warning, so that it does not block
   * changes of other keys.
   */
  private LoadResult withPluginAndModeChecks(LoadResult result) {
    if (!(result instanceof LoadResult.Loaded loaded)) {
      return result;
    }
    Map<String, String> values = loaded.configuration().get(Keys.PLUGIN_SETTINGS);
    if (inForce != null) {
      result = result.with(otherMode(loaded), List.of());
    }
    if (values.isEmpty()) {
      return result;
    }
    Map<String, String> before = inForce == null ? values : inForce.get(Keys.PLUGIN_SETTINGS);
    Map<Boolean, List<ConfigurationProblem>> isOld =
        declared.get().problems(loaded).stream()
            .collect(
                Collectors.partitioningBy(problem -> {
                  String name =
                      problem.origin().key().substring((Keys.PLUGIN_SETTINGS + ".").length());
                  return Objects.equals(before.get(name), values.get(name));
                }));
    return result
        .with(isOld.get(false), isOld.get(true))
        .with(List.of(), declared.get().warnings(loaded));
  }

  private List<ConfigurationProblem> otherMode(LoadResult.Loaded loaded) {
    return inForce.isCompanion() == loaded.configuration().isCompanion()
        ? List.of()
        : List.of(
            new ConfigurationProblem(
                ErrorCode.BAD_CONFIGURATION,
                loaded.origin("companion"),
                "cannot be added or removed while the node runs; stop the node first"));
  }

  private void apply(LoadResult.Loaded file, LoadResult.Loaded loaded, DirectChanges changes) {
    DirectChanges needed = changes.effective(file.configuration(), loaded.configuration());
    if (!needed.equals(changes)
        && withPluginAndModeChecks(combined(file, needed)) instanceof LoadResult.Loaded less) {
      apply(file, less, needed);
    } else {
      activate(file, loaded, changes);
    }
  }

  private void activate(LoadResult.Loaded file, LoadResult.Loaded loaded, DirectChanges changes) {
    Configuration running = inForce == null ? RunningListeners.applyTo(atStart(loaded)) : inForce;
    LiveUpdate update =
        running.equals(loaded.configuration())
            ? new LiveUpdate(running, List.of())
            : LiveUpdate.of(running, loaded.configuration());
    try {
      Set<String> written = publish(update.inForce());
      if (!written.isEmpty()) {
        boolean defaults = loaded.label().equals(new ConfigurationSource.None().label());
        LOG.info("applied the configuration from {}", defaults ? "the defaults" : loaded.label());
        LOG.debug("updated {}", written);
      }
      inForce = update.inForce();
      equalsFile = update.waiting().isEmpty() && changes.isEmpty();
      stored = file;
      applied = loaded;
      problems = List.of();
      setDirectChanges(changes);
      successor.save(inForce, direct);
    } catch (IOException e) {
      LOG.error("cannot apply the configuration", e);
      String line = Notices.notHandedOn(loaded.label(), e);
      problems =
          List.of(
              new ConfigurationProblem(
                  ErrorCode.FAILED, new ValueOrigin(ValueOrigin.CONFIG_ADMIN, 0, ""), line));
      logIfChanged(List.of(line), Level.ERROR);
      return;
    }
    Stream<String> warnings = loaded.warnings().stream().map(ConfigurationProblem::toString);
    logIfChanged(
        Stream.concat(Notices.waiting(loaded, update.waiting()).stream(), warnings).toList(),
        Level.WARN);
  }

  /**
   * Returns the configuration with the data directory that the launcher chose. The launcher keeps
   * the previous directory while an etcd still runs there.
   */
  private LoadResult.Loaded atStart(LoadResult.Loaded loaded) {
    return dataDir
        .filter(used -> !used.equals(loaded.configuration().dataDir()))
        .map(used -> loader.withDataDir(loaded, used, environment))
        .filter(LoadResult.Loaded.class::isInstance)
        .map(LoadResult.Loaded.class::cast)
        .orElse(loaded);
  }

  /** The file as it was last accepted, without the changes in Config Admin. */
  Optional<LoadResult.Loaded> stored() {
    return Optional.ofNullable(stored);
  }

  private Set<String> publish(Configuration configuration) throws IOException {
    Set<String> written = writer.writePlugins(configuration, declared::get);
    // Delete the PIDs that are not needed, because the mere presence of a configuration starts
    // components, such as those of a companion.
    List<String> own = Stream.of(Pid.values()).map(Pid::id).toList();
    written.addAll(writer.write(ConfigAdminProperties.of(configuration), own));
    return written;
  }

  private void setDirectChanges(DirectChanges now) {
    DirectChanges ended = direct.without(now.all());
    if (!ended.isEmpty()) {
      LOG.info("{} comes from the file again, instead of from Config Admin", ended);
    }
    direct = now;
    Optional<String> warning = now.warning(change -> declared.get().isSecret(change));
    warning.filter(any -> !warning.equals(unsaved)).ifPresent(line -> LOG.warn("{}", line));
    unsaved = warning;
    storeUnsaved = now.changesStore();
  }

  /**
   * Returns a latch that opens when the bundles have received everything that was published so far.
   */
  CountDownLatch delivery() throws IOException {
    return successor.afterDelivery(inForce, direct);
  }

  /** Stores the warnings about the file, and logs them if they have changed. */
  private void logIfChanged(List<String> now, Level level) {
    if (!now.isEmpty() && !now.equals(ofFile)) {
      now.forEach(line -> LOG.atLevel(level).log("{}", line));
    }
    ofFile = now;
  }
}
