package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.ConfigurationLoader;
import sh.crit.e2d.config.ConfigurationSource;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.PluginSettings;
import sh.crit.e2d.config.Preflight;
import sh.crit.e2d.config.StoredSettings;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.node.ConfigurationChecker;
import sh.crit.e2d.launcher.internal.node.ConfigurationChoice;
import sh.crit.e2d.launcher.internal.process.SystemService;
import sh.crit.e2d.spi.command.Command;

/**
 * The node that a command addresses. If that node is the system service from e2d's package, the
 * configuration is read with the service's environment variables. A command that runs as root then
 * also checks the configuration with the service's permissions.
 */
final class ChosenNode implements StoredSettings.Loader {
  private final InstallLayout layout;
  private final ConfigurationChoice choice;
  private final Optional<SystemService> service;
  private final Map<String, String> environment;
  private final LibraryChecker checker;

  ChosenNode(InstallLayout layout, Map<String, String> ofCaller, ConfigurationChoice choice) {
    this.layout = layout;
    this.choice = choice;
    this.service =
        SystemService.installed()
            .filter(each ->
                LibraryChecker.source(choice) instanceof ConfigurationSource.File file
                    && file.is(each.file()));
    this.environment = service.map(each -> each.environment(ofCaller)).orElse(ofCaller);
    this.checker = new LibraryChecker(layout, environment);
  }

  Map<String, String> environment() {
    return environment;
  }

  /** The data directory that the node uses now, or else the configured one. */
  NodeFiles files() throws E2dException {
    return checker.locate(
        service.map(each -> ConfigurationChoice.ofFile(each.file())).orElse(choice));
  }

  /** The configured data directory; empty if this node is not the system service. */
  Optional<Path> dataDirOfService() {
    return service.flatMap(any ->
        new ConfigurationLoader(Set.of()).dataDir(LibraryChecker.source(choice), environment));
  }

  ConfigurationChecker.Checked read() throws E2dException {
    return checker.check(choice);
  }

  /**
   * Returns the config commands that work directly on the file, for when no running node uses it.
   */
  Command settings() {
    return new StoredSettings(
            LibraryChecker.source(choice), this, PluginSettings.in(layout.plugins()), environment)
        .command();
  }

  /** Checks whether the next start would accept the configuration. */
  Preflight.Report validate() throws E2dException {
    return choice.file().isPresent()
        ? run(
            new CheckRequest(choice.label(), "", List.of(), environment),
            LibraryChecker.source(choice))
        : new NextStart(layout, environment, choice).validate();
  }

  @Override
  public Preflight.Report check(ConfigurationSource.Edited content, List<Key<?>> keys)
      throws E2dException {
    return run(
        new CheckRequest(
            content.label(),
            content.yaml(),
            keys.stream().map(Key::fullName).toList(),
            environment),
        content);
  }

  private Preflight.Report run(CheckRequest request, ConfigurationSource content)
      throws E2dException {
    boolean needsOtherUser = SystemService.isRoot() && service.isPresent() && !runsAsRoot(content);
    return needsOtherUser ? request.runAs(service.get(), layout) : request.run(layout);
  }

  /**
   * Whether the node runs as root. This is true of every companion (e2d alongside an externally
   * managed etcd), and of a node that has no systemd unit and whose data directory is owned by
   * root.
   */
  private boolean runsAsRoot(ConfigurationSource content) throws E2dException {
    if (load(content) instanceof LoadResult.Loaded loaded && loaded.configuration().isCompanion()) {
      return true;
    }
    try {
      return !service.orElseThrow().hasUnit()
          && Files.getAttribute(files().dataDir(), "unix:uid").equals(0);
    } catch (IOException | E2dException e) {
      return false;
    }
  }

  @Override
  public LoadResult load(ConfigurationSource content) throws E2dException {
    LibraryChecker.Read read = checker.load(content);
    return read.result().with(List.of(), read.missing());
  }

  @Override
  public Set<String> discoveryTypes() {
    try {
      return AvailableTypes.by(layout).types();
    } catch (E2dException e) {
      return Set.of();
    }
  }
}
