package sh.crit.e2d.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.nodes.MappingNode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.internal.EnvironmentReader;
import sh.crit.e2d.config.internal.SourceReader;
import sh.crit.e2d.config.internal.edit.SettingChange;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.HostAddresses;
import sh.crit.e2d.config.internal.values.Interpreter;
import sh.crit.e2d.config.internal.values.LocalHostAddresses;
import sh.crit.e2d.config.internal.values.ProvidedTypes;
import sh.crit.e2d.config.internal.yaml.DocumentReader;
import sh.crit.e2d.config.internal.yaml.DocumentWriter;
import sh.crit.e2d.config.internal.yaml.YamlReader;

/**
 * Loads configurations. The file takes precedence over the environment, and the environment over
 * the defaults. Mistakes are collected and returned, never thrown. Thread-safe. A loader looks up
 * the machine's addresses once and caches them.
 */
public final class ConfigurationLoader {
  static final String READ_BY_ALL =
      "can be read by every user of this machine; give the file to the group of the user that e2d runs as and chmod 640 it";

  private static final Pattern PLAIN_LINE =
      Pattern.compile(
          "(?m)^dataDir:[ \\t]+([\"']?)(/[^\"'#\\p{Cntrl}]*[^\"'#\\p{Cntrl} ])\\1[ \\t]*(#.*)?$");

  private final ProvidedTypes provided;
  private final HostAddresses hosts;
  private final Function<Path, NodeMemory> memory;

  /**
   * Creates a loader that accepts only the built-in backup stores: {@code file} and {@code s3}
   * URLs, and {@code https} URLs at DigitalOcean.
   *
   * @param knownDiscoveryTypes the values that {@code discovery.type} may have besides {@code
   *     static}, as OSGi bundles declare them, including their keys; if empty, every well-formed
   *     value is accepted
   */
  public ConfigurationLoader(Set<String> knownDiscoveryTypes) {
    this(knownDiscoveryTypes, scheme -> false);
  }

  /**
   * @param knownDiscoveryTypes as in the other constructor
   * @param moreStorageSchemes tests whether {@code snapshot.file} may have a URL scheme, given in
   *     lower case. It is not called for built-in schemes, so that plugins are read only if
   *     necessary
   */
  public ConfigurationLoader(
      Set<String> knownDiscoveryTypes, Predicate<String> moreStorageSchemes) {
    this(knownDiscoveryTypes, moreStorageSchemes, new LocalHostAddresses());
  }

  ConfigurationLoader(
      Set<String> knownDiscoveryTypes, Predicate<String> moreStorageSchemes, HostAddresses hosts) {
    this(
        new ProvidedTypes(knownDiscoveryTypes, moreStorageSchemes, ""),
        hosts,
        dataDir -> new NodeMemory(dataDir, List.of()));
  }

  private ConfigurationLoader(
      ProvidedTypes provided, HostAddresses hosts, Function<Path, NodeMemory> memory) {
    this.memory = memory;
    this.provided = provided;
    this.hosts = hosts;
  }

  /**
   * Returns a loader that accepts different discovery types and storage schemes, and shares this
   * loader's cached addresses.
   *
   * @param remedy text to append to the error about an unsupported type or scheme, saying what may
   *     be missing; empty if unknown
   */
  public ConfigurationLoader with(
      Set<String> knownDiscoveryTypes, Predicate<String> moreStorageSchemes, String remedy) {
    return new ConfigurationLoader(
        new ProvidedTypes(knownDiscoveryTypes, moreStorageSchemes, remedy), hosts, memory);
  }

  /**
   * Returns a loader that looks elsewhere for the settings that the node remembers from earlier
   * runs. By default, they are read from the configured data directory.
   *
   * @param ofDataDir returns the remembered settings, given the configured data directory
   */
  public ConfigurationLoader remembering(Function<Path, NodeMemory> ofDataDir) {
    return new ConfigurationLoader(provided, hosts, ofDataDir);
  }

  /**
   * Reads a configuration. Checks certificate files, and writes nothing.
   *
   * @param source the source of the YAML
   * @param environment the process's environment; only variables {@code E2D_…} are used
   */
  public LoadResult load(ConfigurationSource source, Map<String, String> environment) {
    Problems problems = new Problems();
    Draft draft = new Draft();
    boolean understood = readSource(source, draft, problems);
    new EnvironmentReader(environment, draft, problems).read();
    if (!understood) {
      return new LoadResult.Rejected(problems.errors(), problems.warnings());
    }
    return interpret(draft, problems, source.label(), environment);
  }

  /**
   * Applies changes to a loaded configuration, and validates the result as a load does.
   *
   * @param source the name that messages give as the source of the changes
   */
  public LoadResult change(
      LoadResult.Loaded base,
      List<SettingChange> changes,
      String source,
      Map<String, String> environment) {
    Draft draft = new Draft();
    base.given().forEach(draft::set);
    base.given().keySet().stream().filter(base::isRemembered).forEach(draft::remove);
    changes.forEach(change -> change.applyTo(draft, new ValueOrigin(source, 0, change.name())));
    return interpret(draft, new Problems(base.version()), base.label(), environment);
  }

  /**
   * Returns the configuration with its data directory set to the one that a running etcd still
   * uses.
   */
  public LoadResult withDataDir(
      LoadResult.Loaded base, Path dataDir, Map<String, String> environment) {
    SettingChange change = new SettingChange(Keys.DATA_DIR, "", Optional.of(dataDir.toString()));
    return change(base, List.of(change), "the running etcd", environment);
  }

  private LoadResult interpret(
      Draft draft, Problems problems, String label, Map<String, String> environment) {
    Interpreter interpreter = new Interpreter(draft, problems, hosts, environment, provided);
    Configuration configuration = interpreter.interpret(memory);
    warnOfReaders(configuration, interpreter.origins(), problems);
    if (!problems.errors().isEmpty()) {
      return new LoadResult.Rejected(problems.errors(), problems.warnings());
    }
    return new LoadResult.Loaded(
        configuration,
        problems.version(),
        interpreter.origins(),
        draft.values(),
        label,
        problems.warnings());
  }

  /** Warns about secrets in a file that every user of the machine can read. */
  private static void warnOfReaders(
      Configuration read, Map<Key<?>, ValueOrigin> origins, Problems problems) {
    List<Key<?>> secrets = new ArrayList<>(List.of(Keys.ETCD_PASSWORD));
    if (!read.get(Keys.ALERTS_WEBHOOK).isEmpty()) {
      secrets.add(Keys.ALERTS_WEBHOOK);
    }
    // The path of a program is no secret; its arguments may be.
    if (read.get(Keys.ALERTS_COMMAND).contains(" ")) {
      secrets.add(Keys.ALERTS_COMMAND);
    }
    for (Key<?> key : secrets) {
      ValueOrigin origin = origins.get(key);
      if (origin != null && isReadByAll(origin)) {
        problems.warn(origin, READ_BY_ALL + ", or set " + key.variables().get(0));
      }
    }
  }

  /** Whether a value comes from a file that every user can read. */
  static boolean isReadByAll(ValueOrigin origin) {
    try {
      return origin.line() > 0
          && Files.getPosixFilePermissions(Path.of(origin.source()))
              .contains(PosixFilePermission.OTHERS_READ);
    } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
      return false;
    }
  }

  /**
   * Converts a source to the newest schema version. Only its form is checked, because its files and
   * addresses may belong to another machine. The environment is ignored.
   *
   * @throws E2dException BAD_CONFIGURATION with one line for each unknown key
   */
  public static Conversion convert(ConfigurationSource source) throws E2dException {
    Problems problems = new Problems();
    Draft draft = new Draft();
    readSource(source, draft, problems);
    if (!problems.errors().isEmpty()) {
      throw new LoadResult.Rejected(problems.errors(), problems.warnings()).error();
    }
    return new Conversion(new DocumentWriter().write(draft), problems.warnings());
  }

  /**
   * Returns the data directory of a configuration, even if the configuration has other mistakes.
   * The result is empty if the source cannot be read or the directory is unusable. If a source has
   * mistakes and sets no directory, the result is empty rather than the default, because the key
   * may be misspelt.
   *
   * @param source the source of the YAML
   * @param environment the process's environment
   */
  public Optional<Path> dataDir(ConfigurationSource source, Map<String, String> environment) {
    Problems ofSource = new Problems();
    Draft draft = new Draft();
    readSource(source, draft, ofSource);
    if (!ofSource.errors().isEmpty() && !draft.has(Keys.DATA_DIR)) {
      return new SourceReader(new Problems()).read(source).flatMap(ConfigurationLoader::plainLine);
    }
    new EnvironmentReader(environment, draft, new Problems()).read();
    Problems found = new Problems();
    Path dataDir =
        new Interpreter(draft, found, hosts, environment, provided).interpret(memory).dataDir();
    boolean usable =
        Stream.concat(ofSource.errors().stream(), found.errors().stream())
            .map(problem -> problem.origin().key())
            .noneMatch(key ->
                key.equals(Keys.DATA_DIR.fullName()) || Keys.DATA_DIR.variables().contains(key));
    return usable ? Optional.of(dataDir) : Optional.empty();
  }

  /** Finds the data directory in a text that is not valid YAML, if exactly one line sets it. */
  private static Optional<Path> plainLine(String text) {
    List<MatchResult> lines = PLAIN_LINE.matcher(text).results().toList();
    return lines.size() == 1 ? Optional.of(Path.of(lines.get(0).group(2))) : Optional.empty();
  }

  /**
   * Reads the source into the draft, and returns whether it could be read. If not, further checks
   * would be misleading.
   */
  public static boolean readSource(ConfigurationSource source, Draft draft, Problems problems) {
    Optional<MappingNode> document =
        new SourceReader(problems)
            .read(source)
            .flatMap(text -> new YamlReader(source.label(), problems).read(text));
    if (document.isEmpty()) {
      return problems.errors().isEmpty();
    }
    return DocumentReader.read(source.label(), document.get(), draft, problems);
  }
}
