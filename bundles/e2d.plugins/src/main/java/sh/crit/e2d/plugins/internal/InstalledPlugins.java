package sh.crit.e2d.plugins.internal;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.node.PluginView.State;
import sh.crit.e2d.plugins.internal.check.BundleIdentity;
import sh.crit.e2d.plugins.internal.deploy.BundleContent;
import sh.crit.e2d.plugins.internal.deploy.ChangeResult;
import sh.crit.e2d.plugins.internal.deploy.Deployer;
import sh.crit.e2d.plugins.internal.deploy.Deployment;

/**
 * The OSGi bundles that were installed from plugin files: one for each symbolic name, each from one
 * file. Only the thread of PluginReconciler uses this class, except for {@link #of} and {@link
 * #all}.
 */
final class InstalledPlugins {
  private static final Logger LOG = LoggerFactory.getLogger(InstalledPlugins.class);

  private final Deployer deployer;
  private final Map<String, Installed> installed = new TreeMap<>();
  private final Map<String, Deployment> byFile = new ConcurrentHashMap<>();

  /** A plugin's file name, and the bundle that was installed from that file. */
  private record Installed(String file, Deployment deployment) {}

  InstalledPlugins(Deployer deployer) {
    this.deployer = deployer;
  }

  /** The bundle of a file, if there is one. Thread-safe. */
  Optional<Deployment> of(String file) {
    return Optional.ofNullable(byFile.get(file));
  }

  /** All bundles of plugins. Thread-safe. */
  Collection<Deployment> all() {
    return byFile.values();
  }

  /** Whether other code has changed one of the bundles. */
  boolean isModified() {
    return installed.values().stream().anyMatch(each -> each.deployment().isModified());
  }

  /** Returns e2d's copies of the plugin jars, from which the bundles were installed. */
  Set<Path> copies() {
    return installed.values().stream()
        .map(each -> each.deployment().content().jar())
        .collect(Collectors.toSet());
  }

  /**
   * Installs, replaces and removes bundles until they match the files, as far as possible.
   *
   * @param allowed tests whether an installed bundle may stay. It receives the copy from which the
   *     bundle was installed, because a bundle keeps running if its file is replaced by a refused
   *     jar
   */
  void apply(Map<String, PluginFile> entries, Predicate<Path> allowed) {
    removeModified(entries);
    removeUnwanted(entries, allowed);
    boolean progress = true;
    while (progress) {
      progress = false;
      for (PluginFile entry : newestFirst(entries).toList()) {
        progress |= apply(entry);
      }
    }
    byFile.keySet().removeIf(file -> !entries.containsKey(file));
  }

  /**
   * Sorts by descending version, so that of two files with the same symbolic name the higher
   * version always wins.
   */
  private static Stream<PluginFile> newestFirst(Map<String, PluginFile> entries) {
    return entries.values().stream()
        .sorted(
            Comparator.comparing(
                entry -> entry.identity().map(BundleIdentity::version).orElse(Version.emptyVersion),
                Comparator.reverseOrder()));
  }

  /**
   * Forgets bundles that were uninstalled manually, or that the launcher replaced with e2d's own
   * bundle during the start.
   */
  private void removeModified(Map<String, PluginFile> entries) {
    for (String name : List.copyOf(installed.keySet())) {
      Installed each = installed.get(name);
      if (each.deployment().isModified()) {
        remove(name);
        Optional.ofNullable(entries.get(each.file()))
            .ifPresent(entry ->
                entry.refuse(
                    each.deployment().isUninstalled()
                        ? "was uninstalled manually; copy it here again, or restart the node"
                        : "did not start with the node; e2d's own bundle is used"));
      }
    }
  }

  /**
   * Removes bundles that are not allowed, or that have no file any more. A bundle stays if its file
   * was replaced by a refused jar.
   */
  private void removeUnwanted(Map<String, PluginFile> entries, Predicate<Path> allowed) {
    for (String name : List.copyOf(installed.keySet())) {
      Installed each = installed.get(name);
      Optional<PluginFile> owner = Optional.ofNullable(entries.get(each.file()));
      boolean permitted = allowed.test(each.deployment().content().jar());
      boolean kept = permitted && owner.filter(entry -> keeps(entry, name)).isPresent();
      if (kept) {
        continue;
      }
      Optional<PluginFile> successor =
          newestFirst(entries).filter(e -> isCalled(e, name)).findFirst();
      if (successor.isPresent()) {
        put(name, successor.get().file(), each.deployment());
      } else {
        deployer.remove(each.deployment());
        remove(name);
        LOG.info(
            "{} of plugin {} is removed{}",
            name,
            each.file(),
            each.deployment()
                .shipped()
                .map(s -> ", " + s.version() + " of e2d is restored")
                .orElse(""));
      }
    }
  }

  private static boolean keeps(PluginFile owner, String name) {
    return owner.accepted().isEmpty() || isCalled(owner, name);
  }

  private static boolean isCalled(PluginFile entry, String name) {
    return entry.accepted().filter(a -> a.identity().symbolicName().equals(name)).isPresent();
  }

  /**
   * Deploys one file if necessary. Returns whether a bundle was installed, because other plugins
   * may have been waiting for that bundle.
   */
  private boolean apply(PluginFile entry) {
    if (entry.accepted().isEmpty()) {
      reportRefusal(entry);
      return false;
    }
    BundleIdentity identity = entry.identity().orElseThrow();
    BundleContent content = entry.content().orElseThrow();
    String name = identity.symbolicName();
    Optional<Installed> current = Optional.ofNullable(installed.get(name));
    boolean other = current.isPresent() && !current.get().file().equals(entry.file());
    if (other && !supersedes(identity, current.get())) {
      entry.report(
          State.REFUSED,
          "is "
              + name
              + " like "
              + current.get().file()
              + ", which is active ("
              + current.get().deployment().content().version()
              + "); remove one of the two");
      return false;
    }
    Optional<String> rival = conflict(identity);
    if (rival.isPresent()) {
      entry.report(State.REFUSED, rival.get());
      return false;
    }
    boolean same =
        current.filter(h -> h.deployment().content().digest().equals(content.digest())).isPresent();
    boolean waits =
        entry.isWaiting() || current.filter(h -> h.deployment().isUnresolved()).isPresent();
    if (same && !waits) {
      entry.report(State.ACTIVE, replaces(current.get().deployment()));
      return false;
    }
    if (entry.hasFailed()) {
      return false;
    }
    return deploy(entry, identity, content, current, same);
  }

  private static boolean supersedes(BundleIdentity identity, Installed current) {
    Version inForce = Version.parseVersion(current.deployment().content().version());
    return identity.version().compareTo(inForce) > 0;
  }

  /**
   * Describes a conflict if another bundle provides the same discovery type or storage scheme,
   * because it would be undefined which of the two is used.
   */
  private Optional<String> conflict(BundleIdentity identity) {
    return deployer
        .conflict(identity)
        .or(() ->
            installed.entrySet().stream()
                .filter(each -> !each.getKey().equals(identity.symbolicName()))
                .flatMap(each -> conflict(identity, each.getValue()).stream())
                .findFirst());
  }

  private static Optional<String> conflict(BundleIdentity identity, Installed each) {
    Bundle bundle = each.deployment().bundle();
    return BundleIdentity.provides(header -> bundle.getHeaders("").get(header)).stream()
        .filter(identity.provides()::contains)
        .map(what -> "provides " + what + ", as " + each.file() + " does; remove one of the two")
        .findFirst();
  }

  private boolean deploy(
      PluginFile entry,
      BundleIdentity identity,
      BundleContent content,
      Optional<Installed> current,
      boolean same) {
    String name = identity.symbolicName();
    Deployer.Result result;
    if (current.isEmpty()) {
      result = deployer.deploy(identity, content);
    } else if (same) {
      remove(name);
      result = deployer.retry(current.get().deployment());
    } else {
      result = deployer.replace(current.get().deployment(), content);
    }
    boolean done = result.outcome() instanceof ChangeResult.Done;
    String file = done || current.isEmpty() ? entry.file() : current.get().file();
    result.deployment().ifPresent(made -> put(name, file, made));
    if (done) {
      entry.report(State.ACTIVE, replaces(result.deployment().orElseThrow()));
      return true;
    }
    if (result.outcome() instanceof ChangeResult.Waiting waiting) {
      entry.report(State.WAITING, waiting.reason());
    } else if (result.outcome() instanceof ChangeResult.Failed failed) {
      entry.refuse(failed.reason());
    }
    return false;
  }

  private void reportRefusal(PluginFile entry) {
    entry
        .refused()
        .ifPresent(refused ->
            entry.report(
                refused.state(),
                refused.reason()
                    + of(entry.file())
                        .map(d -> "; " + d.content().version() + " stays active")
                        .orElse("")));
  }

  private static String replaces(Deployment deployment) {
    return deployment.shipped().map(s -> "replaces e2d's own " + s.version()).orElse("");
  }

  private void put(String name, String file, Deployment deployment) {
    remove(name);
    installed.put(name, new Installed(file, deployment));
    byFile.put(file, deployment);
  }

  private void remove(String name) {
    Installed before = installed.remove(name);
    if (before != null) {
      byFile.remove(before.file());
    }
  }
}
