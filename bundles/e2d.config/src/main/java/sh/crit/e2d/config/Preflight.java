package sh.crit.e2d.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.Configuration.Network;
import sh.crit.e2d.config.internal.machine.EtcdBinaryCheck;
import sh.crit.e2d.config.internal.machine.MachineChecks;
import sh.crit.e2d.config.internal.machine.NodeFilesCheck;
import sh.crit.e2d.config.internal.machine.Occasion;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.values.HostAddresses;
import sh.crit.e2d.config.internal.values.LocalHostAddresses;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Checks whether this machine can run a configuration. The same {@link MachineChecks} run when the
 * node starts, for {@code config validate} and {@code config set}, and when the file changes. The
 * checks change nothing on disk, and open sockets only briefly. Thread-safe.
 */
public final class Preflight {
  private final Optional<Path> e2dHome;
  private final Map<String, String> environment;
  private final HostAddresses hosts = new LocalHostAddresses();

  /**
   * @param e2dHome the installation directory of e2d, which may contain an etcd binary; empty if
   *     unknown
   * @param environment the process's environment; only PATH is used
   */
  public Preflight(Optional<Path> e2dHome, Map<String, String> environment) {
    this.e2dHome = e2dHome;
    this.environment = Map.copyOf(environment);
  }

  /** Checks the configuration of a node that is about to start. */
  public Report check(LoadResult.Loaded loaded) {
    return run(loaded, new Occasion.Start(), loaded.configuration().dataDir());
  }

  /**
   * Checks whether the next start would succeed. The node may be running now.
   *
   * @param currentDir the data directory that the node uses now
   */
  public Report validate(LoadResult.Loaded loaded, Path currentDir) {
    return run(loaded, new Occasion.Validation(), currentDir);
  }

  /**
   * Checks whether the next start would succeed after a configuration change. An existing problem
   * with a key that was not changed becomes a warning, so that an operator can fix one problem at a
   * time.
   *
   * @param before the previous configuration; empty if it is invalid
   * @param keys the keys that a command sets or removes; empty if the file was edited directly
   * @param currentDir the data directory that the node uses now
   */
  public Report checkChange(
      Optional<LoadResult.Loaded> before,
      LoadResult.Loaded after,
      List<Key<?>> keys,
      Path currentDir) {
    Occasion change = new Occasion.Change(before.map(LoadResult.Loaded::configuration), keys);
    Report found = run(after, change, currentDir);
    if (found.problems().stream().allMatch(problem -> problem.isAbout(keys))) {
      return found;
    }
    List<ConfigurationProblem> existing =
        before.map(old -> run(old, change, currentDir)).orElse(found).problems();
    return found.tolerating(
        problem -> !problem.isAbout(keys) && existing.stream().anyMatch(problem::isSameAs),
        "; fix this before the next start");
  }

  private Report run(LoadResult.Loaded loaded, Occasion occasion, Path currentDir) {
    Problems problems = new Problems(loaded.version());
    new MachineChecks(loaded, occasion, new EtcdBinaryCheck(e2dHome, environment), hosts, problems)
        .run(new NodeFiles(currentDir));
    return new Report(problems.errors(), problems.warnings());
  }

  /** Why the control socket cannot be created in this data directory; empty if it can. */
  public static Optional<String> socketProblem(NodeFiles files) {
    return NodeFilesCheck.socket(files);
  }

  /**
   * Returns why this process must not start a node in the data directory. Empty unless the process
   * runs as root and the directory belongs to another user.
   */
  public static Optional<String> ownerProblem(NodeFiles files) {
    return NodeFilesCheck.owner(files);
  }

  /**
   * Returns one of the node's advertised or listening host names that currently does not resolve.
   */
  public Optional<String> unresolvedName(Configuration configuration) {
    Network network = configuration.network();
    return Stream.of(
            configuration.host(),
            network.client().bindHost(),
            network.peer().bindHost(),
            network.gossip().bindHost())
        .filter(name -> hosts.resolve(name).isEmpty())
        .findFirst();
  }

  /**
   * The results of the checks.
   *
   * @param problems what prevents the node from starting
   * @param warnings other findings for the user
   */
  public record Report(List<ConfigurationProblem> problems, List<ConfigurationProblem> warnings) {
    public Report {
      problems = List.copyOf(problems);
      warnings = List.copyOf(warnings);
    }

    /** Turns the matching problems into warnings, and appends a note to each. */
    public Report tolerating(Predicate<ConfigurationProblem> tolerated, String note) {
      Stream<ConfigurationProblem> noted =
          problems.stream()
              .filter(tolerated)
              .map(each ->
                  new ConfigurationProblem(each.code(), each.origin(), each.message() + note));
      return new Report(
          problems.stream().filter(tolerated.negate()).toList(),
          Stream.concat(noted, warnings.stream()).toList());
    }

    /** Returns a report with the problems and warnings of both reports. */
    public Report and(Report other) {
      return new Report(
          Stream.concat(problems.stream(), other.problems.stream()).toList(),
          Stream.concat(warnings.stream(), other.warnings.stream()).distinct().toList());
    }

    /**
     * Throws an exception if there are any problems.
     *
     * @throws E2dException with one line for each problem. Its code is the one that all problems
     *     share, or else BAD_CONFIGURATION
     */
    public void require() throws E2dException {
      if (problems.isEmpty()) {
        return;
      }
      List<ErrorCode> codes = problems.stream().map(ConfigurationProblem::code).distinct().toList();
      throw new E2dException(
          codes.size() == 1 ? codes.get(0) : ErrorCode.BAD_CONFIGURATION,
          "config.preflight",
          problems.get(0).origin().key(),
          problems.stream().map(ConfigurationProblem::toString).collect(Collectors.joining("\n")));
    }
  }
}
