package sh.crit.e2d.launcher.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.config.ConfigurationProblem;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Conversion;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.process.SystemService;

/**
 * Checks whether a node's next start would accept a configuration. The checks run with the
 * permissions of this process.
 */
record NextStart(
    InstallLayout layout, Map<String, String> environment, ConfigurationChoice choice) {
  /** Checks the configuration as it is. */
  Preflight.Report validate() throws E2dException {
    LibraryChecker.Read read = checker().load(LibraryChecker.source(choice));
    if (!(read.result() instanceof LoadResult.Loaded loaded)) {
      return new Preflight.Report(read.result().problems(), List.of());
    }
    NodeFiles files = new NodeFiles(loaded.configuration().dataDir());
    Preflight.Report report =
        machine().validate(loaded, checker().running(choice).orElse(files.dataDir()));
    // Storage problems are ignored if the data directory is not mounted or created yet, because it
    // cannot be checked.
    boolean comesLater =
        checker().location(loaded, choice).awaited().isPresent()
            || SystemService.willCreate(files.dataDir());
    PluginSettings plugins = checker().plugins(loaded);
    List<ConfigurationProblem> warnings =
        Stream.of(
                loaded.warnings(),
                read.missing(),
                plugins.warnings(loaded),
                Conversion.deprecated(loaded))
            .flatMap(List::stream)
            .toList();
    List<ConfigurationProblem> problems =
        report.problems().stream()
            .filter(problem -> !comesLater || problem.code() != ErrorCode.STORAGE_UNUSABLE)
            .toList();
    return new Preflight.Report(plugins.problems(loaded), warnings)
        .and(new Preflight.Report(problems, report.warnings()));
  }

  /** Checks the content that the file would have after a change of these keys. */
  Preflight.Report after(ConfigurationSource.Edited content, List<Key<?>> keys)
      throws E2dException {
    LibraryChecker.Read read = checker().load(content);
    if (!(read.result() instanceof LoadResult.Loaded loaded)) {
      return new Preflight.Report(read.result().problems(), List.of());
    }
    Optional<LoadResult.Loaded> before =
        checker().load(LibraryChecker.source(choice)).result() instanceof LoadResult.Loaded old
            ? Optional.of(old)
            : Optional.empty();
    PluginSettings plugins = checker().plugins(loaded);
    return new Preflight.Report(plugins.problems(loaded), plugins.warnings(loaded))
        .tolerating(problem -> !problem.isAbout(keys), "")
        .and(new Preflight.Report(unavailable(read, content, keys), List.of()))
        .and(
            machine()
                .checkChange(
                    before, loaded, keys, before.orElse(loaded).configuration().dataDir()));
  }

  /**
   * Returns the problems of changed keys whose new values need a missing plugin. A node with data
   * starts without its plugins, but a change must not depend on a missing plugin.
   */
  private List<ConfigurationProblem> unavailable(
      LibraryChecker.Read read, ConfigurationSource content, List<Key<?>> keys)
      throws E2dException {
    if (read.missing().isEmpty()) {
      return List.of();
    }
    return AvailableTypes.by(layout)
        .loaderAcceptingOnlyAvailable(checker().loader(content, scheme -> false))
        .load(content, environment)
        .problems()
        .stream()
        .filter(problem -> problem.isAbout(keys))
        .toList();
  }

  private LibraryChecker checker() {
    return new LibraryChecker(layout, environment);
  }

  private Preflight machine() {
    return new Preflight(Optional.of(layout.home()), environment);
  }
}
