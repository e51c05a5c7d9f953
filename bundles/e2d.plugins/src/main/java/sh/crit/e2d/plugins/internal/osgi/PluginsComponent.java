package sh.crit.e2d.plugins.internal.osgi;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.node.Plugins;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.plugins.internal.PluginsService;

/** Keeps the installed plugins in sync with the files in {@code plugins/}. */
@Component(
    service = {Plugins.class, WarningSource.class},
    immediate = true,
    configurationPid = "sh.crit.e2d.plugins",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = PluginsComponent.Config.class)
public final class PluginsComponent implements Plugins, WarningSource {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String TRIALS = "plugin.starting";

  private final PluginsService service;

  /** The configuration of plugins in Config Admin. */
  @ObjectClassDefinition(name = "e2d plugins", description = "Which plugins are accepted")
  public @interface Config {
    @AttributeDefinition(
        description =
            "PEM file with the certificates of accepted signers; empty to accept all plugins")
    String signers() default "";
  }

  /** Blocks until the plugins in the directory have been installed. */
  @Activate
  public PluginsComponent(BundleContext context, Config config) {
    Path trials = new NodeFiles(Path.of(context.getProperty("e2d.dataDir"))).home().resolve(TRIALS);
    service = new PluginsService(context, directory(context), signers(config), trials);
    service.start(INTERVAL);
  }

  /**
   * Returns the plugin directory. The launcher sets it in a property, but tests and other
   * applications that embed the framework might not.
   */
  private static Path directory(BundleContext context) {
    String named = context.getProperty("e2d.plugins");
    return named == null
        ? Path.of(context.getProperty("e2d.home")).resolve("plugins")
        : Path.of(named);
  }

  private static Optional<Path> signers(Config config) {
    return config.signers().isEmpty() ? Optional.empty() : Optional.of(Path.of(config.signers()));
  }

  @Modified
  void modified(Config config) {
    service.signers(signers(config));
  }

  @Deactivate
  void deactivate() {
    service.close();
  }

  @Override
  public List<PluginView> plugins() {
    return service.plugins();
  }

  @Override
  public List<String> warnings() {
    return service.warnings();
  }

  @Override
  public List<Notice> notices() {
    return WarningCode.PLUGIN.all(warnings());
  }
}
