package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.ValueTypes;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.node.DataLocation;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * Checks configurations without OSGi, using the same library as the node's configuration bundle.
 */
final class LibraryChecker implements ConfigurationChecker {
  private static final String UNKNOWN =
      "so the data directory is unknown, and no running node was started with this"
          + " configuration; select the right one with -c";

  private final InstallLayout layout;
  private final Map<String, String> environment;

  LibraryChecker(InstallLayout layout, Map<String, String> environment) {
    this.layout = layout;
    this.environment = environment;
  }

  @Override
  public Checked check(ConfigurationChoice choice) throws E2dException {
    Read read = load(source(choice));
    LoadResult.Loaded written = valid(read.result());
    Optional<Path> serving = location(written, choice).stillServing();
    LoadResult.Loaded loaded =
        serving.isEmpty()
            ? written
            : valid(
                loader(source(choice), scheme -> true)
                    .withDataDir(written, serving.get(), environment));
    return new CheckedNode(
        new NodeFiles(loaded.configuration().dataDir()),
        location(loaded, choice),
        loaded,
        new Preflight(Optional.of(layout.home()), environment),
        read.missing(),
        plugins(loaded));
  }

  private static LoadResult.Loaded valid(LoadResult result) throws E2dException {
    // Called only for its exception, which lists the problems of a rejected configuration.
    result.configuration();
    return (LoadResult.Loaded) result;
  }

  DataLocation location(LoadResult.Loaded loaded, ConfigurationChoice choice) {
    return DataLocation.of(loaded.configuration(), choice, layout, environment);
  }

  /**
   * Returns a loader that accepts every discovery type, and that can read the settings which the
   * node remembers from earlier runs.
   */
  ConfigurationLoader loader(ConfigurationSource source, Predicate<String> moreStorageSchemes) {
    List<Path> memory = DataLocation.memoryDirectories(file(source), layout, environment);
    return new ConfigurationLoader(Set.of(), moreStorageSchemes)
        .remembering(dataDir -> new NodeMemory(dataDir, memory));
  }

  private static Optional<Path> file(ConfigurationSource source) {
    if (source instanceof ConfigurationSource.Edited edited) {
      return Optional.of(edited.path());
    }
    return source instanceof ConfigurationSource.File file
        ? Optional.of(file.path())
        : Optional.empty();
  }

  /**
   * Returns the plugins' settings. The plugins are opened only if the configuration has any such
   * settings.
   */
  PluginSettings plugins(LoadResult.Loaded loaded) {
    return loaded.configuration().get(Keys.PLUGIN_SETTINGS).isEmpty()
        ? new PluginSettings(List.of())
        : PluginSettings.in(layout.plugins());
  }

  private static List<String> lines(List<ConfigurationProblem> problems) {
    return problems.stream().map(ConfigurationProblem::toString).toList();
  }

  /**
   * The result of loading a configuration.
   *
   * @param result the validation result
   * @param missing warnings about configured values that no bundle provides, which do not prevent a
   *     start
   */
  record Read(LoadResult result, List<ConfigurationProblem> missing) {}

  @Override
  public NodeFiles files(ConfigurationChoice choice) throws E2dException {
    return new ChosenNode(layout, environment, choice).files();
  }

  /**
   * Returns the data directory of a running e2d process that was started with this configuration,
   * or else the configured directory. The process takes precedence, because the file may have
   * changed since it started.
   */
  NodeFiles locate(ConfigurationChoice choice) throws E2dException {
    ConfigurationLoader loader = loader(source(choice), scheme -> false);
    LoadResult result = loader.load(source(choice), environment);
    if (result instanceof LoadResult.Loaded loaded) {
      NodeFiles configured = new NodeFiles(loaded.configuration().dataDir());
      return isInUse(configured)
          ? configured
          : running(choice)
              .or(() -> location(loaded, choice).stillServing())
              .map(NodeFiles::new)
              .orElse(configured);
    }
    return running(choice)
        .or(() -> loader.dataDir(source(choice), environment))
        .map(NodeFiles::new)
        .orElseThrow(() -> unknown(result));
  }

  /**
   * Whether an e2d process runs in this data directory. The control socket is no evidence, because
   * a copy of a data directory contains one too.
   */
  private static boolean isInUse(NodeFiles files) {
    try {
      return NodeProcesses.recordedE2d(files).isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * The data directory of the running e2d process that was started with this configuration file.
   */
  Optional<Path> running(ConfigurationChoice choice) {
    return choice.text().isPresent()
        ? Optional.empty()
        : NodeProcesses.dataDir(layout.home(), choice.file());
  }

  private static E2dException unknown(LoadResult result) {
    Stream<String> problems = result.problems().stream().map(ConfigurationProblem::toString);
    return new E2dException(
        ErrorCode.BAD_CONFIGURATION,
        "launcher.data-dir",
        "dataDir",
        Stream.concat(problems, Stream.of(UNKNOWN)).collect(Collectors.joining("\n")));
  }

  /**
   * Loads a configuration. The OSGi bundles' manifests are read only if the configuration uses a
   * discovery type or storage scheme that is not built in.
   */
  Read load(ConfigurationSource source) throws E2dException {
    Set<String> rareSchemes = new TreeSet<>();
    ConfigurationLoader loader =
        loader(
            source,
            scheme -> {
              rareSchemes.add(scheme);
              return true;
            });
    LoadResult any = loader.load(source, environment);
    if (!(any instanceof LoadResult.Loaded loaded)) {
      return new Read(any, List.of());
    }
    Configuration named = loaded.configuration();
    String type = named.get(Keys.DISCOVERY_TYPE);
    if (type.equals("static") && rareSchemes.isEmpty()) {
      return new Read(any, List.of());
    }
    AvailableTypes offered = AvailableTypes.by(layout);
    if (hasData(named.dataDir())) {
      List<ConfigurationProblem> missing = offered.missing(type, rareSchemes, loaded);
      missing.addAll(
          AvailableTypes.tolerated(
              offered.loaderAlsoAccepting(type, loader).load(source, environment)));
      ConfigurationLoader names = loader.with(Set.of(), scheme -> true, "");
      return new Read(names.load(source, environment), missing);
    }
    LoadResult strict = offered.loaderAcceptingOnlyAvailable(loader).load(source, environment);
    ValueOrigin second = loaded.origin(Keys.SNAPSHOT_SECONDARY);
    boolean lacksOnlySecondStore =
        strict instanceof LoadResult.Rejected
            && strict.problems().stream().allMatch(problem -> problem.origin().equals(second));
    return lacksOnlySecondStore
        ? new Read(loaded, offered.missing(type, rareSchemes, loaded))
        : new Read(strict, List.of());
  }

  /** Whether the node has etcd data. Discovery problems must not keep such a node from serving. */
  private static boolean hasData(Path dataDir) {
    String[] data = new NodeFiles(dataDir).member().toFile().list();
    return data != null && data.length > 0;
  }

  static ConfigurationSource source(ConfigurationChoice choice) {
    if (choice.file().isPresent()) {
      return new ConfigurationSource.File(choice.file().get());
    }
    return choice.text().isPresent()
        ? new ConfigurationSource.StandardInput(choice.text().get())
        : new ConfigurationSource.None();
  }

  /** A valid configuration, with the files and checks of the node that it configures. */
  private record CheckedNode(
      NodeFiles files,
      DataLocation location,
      LoadResult.Loaded loaded,
      Preflight machine,
      List<ConfigurationProblem> missing,
      PluginSettings plugins)
      implements Checked {
    @Override
    public Configuration configuration() {
      return loaded.configuration();
    }

    @Override
    public Optional<InetSocketAddress> plainClient() {
      ValueTypes.Listener client = loaded.configuration().network().client();
      boolean onlyGrpc =
          loaded.configuration().get(Keys.ETCD_FLAGS).containsKey("listen-client-http-urls");
      return client.tls() || onlyGrpc
          ? Optional.empty()
          : Optional.of(new InetSocketAddress(client.bindHost(), client.port()));
    }

    @Override
    public boolean needsBackups() {
      Configuration read = loaded.configuration();
      return (read.get(Keys.SNAPSHOT_FILE).isPresent() || read.get(Keys.FOLLOW).isPresent())
          && (!hasData(files.dataDir())
              || Files.exists(files.standby())
              || !Files.exists(files.etcdRestart())
              || Files.exists(files.etcdFirst()));
    }

    @Override
    public Optional<String> unresolvedName() {
      return machine.unresolvedName(loaded.configuration());
    }

    @Override
    public List<String> preflight() throws E2dException {
      Preflight.Report report = machine.check(loaded);
      report.require();
      List<ConfigurationProblem> warnings = new ArrayList<>(loaded.warnings());
      warnings.addAll(missing);
      warnings.addAll(plugins.problems(loaded));
      warnings.addAll(plugins.warnings(loaded));
      warnings.addAll(report.warnings());
      return lines(warnings);
    }
  }
}
