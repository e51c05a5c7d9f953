package sh.crit.e2d.plugins.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;
import sh.crit.e2d.plugins.internal.deploy.Deployment;
import sh.crit.e2d.plugins.internal.deploy.ShippedBundles;

/** Describes plugins and e2d's own bundles for operators. */
final class PluginReport {
  private static final int MAX_WARNINGS = 20;

  private final BundleContext context;
  private final ShippedBundles shipped;
  private final UnsatisfiedComponents unsatisfied;

  PluginReport(BundleContext context) {
    this.context = context;
    this.shipped = new ShippedBundles(context);
    this.unsatisfied = new UnsatisfiedComponents(context);
  }

  List<PluginView> views(List<Plugin> plugins) {
    DeclaredCommands commands = DeclaredCommands.of(context);
    List<PluginView> views =
        new ArrayList<>(plugins.stream().map(plugin -> view(plugin, commands)).toList());
    Set<Bundle> replaced =
        plugins.stream()
            .flatMap(plugin -> plugin.deployment().stream())
            .map(Deployment::bundle)
            .collect(Collectors.toSet());
    shipped.all().stream()
        .filter(bundle -> !replaced.contains(bundle))
        .filter(bundle -> !provides(bundle).isEmpty())
        .sorted(Comparator.comparing(Bundle::getSymbolicName))
        .map(this::view)
        .forEach(views::add);
    return List.copyOf(views);
  }

  /** One line for each plugin that is not active, up to a limit. */
  static List<String> warnings(List<Plugin> plugins) {
    List<Plugin> wrong = plugins.stream().filter(plugin -> !plugin.isActive()).toList();
    List<String> lines =
        new ArrayList<>(wrong.stream().limit(MAX_WARNINGS).map(PluginReport::warning).toList());
    if (wrong.size() > MAX_WARNINGS) {
      lines.add(
          HumanText.count(
                  wrong.size() - MAX_WARNINGS,
                  "more file of plugins/ is",
                  "more files of plugins/ are")
              + " not active; e2d plugins lists them");
    }
    return lines;
  }

  private static String warning(Plugin plugin) {
    return "plugins/%s is %s: it %s"
        .formatted(plugin.file(), plugin.state().name().toLowerCase(Locale.ROOT), plugin.reason());
  }

  private PluginView view(Plugin plugin, DeclaredCommands commands) {
    Optional<Deployment> deployment = plugin.deployment();
    boolean stopped = plugin.isActive() && deployment.filter(Deployment::isActive).isEmpty();
    List<String> provides =
        new ArrayList<>(plugin.identity().map(BundleIdentity::provides).orElse(List.of()));
    deployment.ifPresent(d -> provides.addAll(commands.provided(d.bundle())));
    return new PluginView(
        plugin.identity().map(BundleIdentity::symbolicName).orElse(plugin.file()),
        plugin.identity().map(i -> i.version().toString()).orElse(""),
        plugin.file(),
        provides,
        stopped ? State.WAITING : plugin.state(),
        deployment.flatMap(Deployment::shipped).map(s -> s.version()).orElse(""),
        HumanText.time(plugin.since()),
        stopped
            ? "is installed but not started yet"
            : reason(plugin, !provides.isEmpty(), commands));
  }

  private String reason(Plugin plugin, boolean offers, DeclaredCommands commands) {
    if (!plugin.isActive()) {
      return plugin.reason();
    }
    Optional<Bundle> bundle = plugin.deployment().map(Deployment::bundle);
    List<String> remarks = new ArrayList<>();
    bundle.filter(any -> offers).flatMap(unsatisfied::of).ifPresent(remarks::add);
    bundle.map(commands::leftOut).ifPresent(remarks::addAll);
    return String.join("; it ", remarks);
  }

  private PluginView view(Bundle bundle) {
    boolean runs = bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING;
    boolean unneeded = shipped.awaitsDemand(bundle);
    String idle = unneeded ? "" : "has not been started yet";
    return new PluginView(
        bundle.getSymbolicName(),
        bundle.getVersion().toString(),
        "",
        provides(bundle),
        runs || unneeded ? State.ACTIVE : State.WAITING,
        "",
        "",
        runs ? unsatisfied.of(bundle).orElse("") : idle);
  }

  private static List<String> provides(Bundle bundle) {
    return BundleIdentity.provides(header -> bundle.getHeaders("").get(header));
  }
}
