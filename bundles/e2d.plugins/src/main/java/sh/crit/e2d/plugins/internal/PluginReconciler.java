package sh.crit.e2d.plugins.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.plugins.internal.check.CheckResult;
import sh.crit.e2d.plugins.internal.check.JarCheck;
import sh.crit.e2d.plugins.internal.check.Signers;
import sh.crit.e2d.plugins.internal.deploy.BundleContent;

/**
 * Installs and removes OSGi bundles so that they match the files in the plugin directory. A file is
 * processed only once it is unchanged between two runs, so that no partial copy is read. An invalid
 * file never affects active bundles.
 */
final class PluginReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(PluginReconciler.class);

  /** In the first run, a file is processed at once if it has been unchanged for this long. */
  private static final Duration UNCHANGED = Duration.ofSeconds(3);

  private final PluginDirectory directory;
  private final JarCheck jarCheck;
  private final InstalledPlugins installed;
  private final Supplier<Optional<Signers>> signers;
  private final Clock clock;
  private final Map<String, PluginFile> files = new TreeMap<>();
  private boolean first = true;
  private volatile boolean recheck;
  private volatile List<Plugin> plugins = List.of();

  /**
   * @param signers supplies the accepted signers of plugins; empty if no signature is needed
   */
  PluginReconciler(
      PluginDirectory directory,
      JarCheck jarCheck,
      InstalledPlugins installed,
      Supplier<Optional<Signers>> signers,
      Clock clock) {
    this.directory = directory;
    this.jarCheck = jarCheck;
    this.installed = installed;
    this.signers = signers;
    this.clock = clock;
  }

  /** The result of the last run. Thread-safe. */
  List<Plugin> plugins() {
    return plugins;
  }

  /** Whether the last run found no file. */
  synchronized boolean isEmpty() {
    return files.isEmpty();
  }

  /** Makes the next run check all files again. Thread-safe. */
  void recheckAll() {
    recheck = true;
  }

  /** Reads the directory once and applies its changes. */
  synchronized void run() {
    Optional<Map<String, FileStamp>> found = directory.list();
    if (found.isEmpty()) {
      return;
    }
    boolean all = recheck;
    if (all) {
      recheck = false;
      files.values().forEach(PluginFile::recheck);
    }
    boolean changed = removeMissing(found.get());
    for (Map.Entry<String, FileStamp> each : found.get().entrySet()) {
      changed |= check(each.getKey(), each.getValue());
    }
    first = false;
    if (changed || all || installed.isModified()) {
      installed.apply(files, all ? this::isAllowed : copy -> true);
      cleanUp();
    }
    plugins = states();
  }

  /**
   * Whether an installed jar, given by e2d's copy of it, is still accepted under the currently
   * configured signers. A copy that cannot be read at the moment stays allowed.
   */
  private boolean isAllowed(Path copy) {
    return !(jarCheck.check(copy, signers.get()) instanceof CheckResult.Refused refused
        && refused.digest().isPresent());
  }

  private void cleanUp() {
    Set<Path> needed = new HashSet<>(installed.copies());
    files.values().forEach(entry -> entry.content().map(BundleContent::jar).ifPresent(needed::add));
    try {
      jarCheck.keepOnly(needed);
    } catch (IOException e) {
      LOG.warn(
          "cannot delete the copies of removed plugins until the next start: {}", e.toString());
    }
  }

  private List<Plugin> states() {
    List<Plugin> all = new ArrayList<>();
    for (PluginFile entry : files.values()) {
      entry
          .last()
          .map(p ->
              new Plugin(
                  p.file(), p.identity(), p.state(), p.reason(), p.since(), installed.of(p.file())))
          .ifPresent(all::add);
    }
    return List.copyOf(all);
  }

  /**
   * Forgets the files that were missing in two consecutive runs. A file that is missing only once
   * may be in the middle of a replacement.
   */
  private boolean removeMissing(Map<String, FileStamp> found) {
    List<String> gone =
        files.values().stream()
            .filter(entry -> !found.containsKey(entry.file()))
            .filter(PluginFile::missedTwice)
            .map(PluginFile::file)
            .toList();
    for (String file : gone) {
      LOG.info("plugin {} was removed", file);
      files.remove(file);
    }
    return !gone.isEmpty();
  }

  /** Checks a file if it is new or has changed; returns whether there is a new result. */
  private boolean check(String file, FileStamp stamp) {
    PluginFile entry = files.computeIfAbsent(file, name -> new PluginFile(name, clock));
    boolean complete = entry.seen(stamp) || (first && stamp.olderThan(UNCHANGED, clock.instant()));
    if (entry.isChecked()) {
      return false;
    }
    if (!stamp.problem().isEmpty()) {
      return entry.checked(CheckResult.Refused.unread(stamp.problem()));
    }
    if (!complete) {
      // Only a new file is reported as incomplete. An active plugin keeps its state until the check
      // is done.
      if (entry.last().isEmpty()) {
        entry.waitForEnd();
      }
      return false;
    }
    CheckResult result = jarCheck.check(directory.file(file), signers.get());
    return FileStamp.of(directory.file(file)).equals(stamp) && entry.checked(result);
  }
}
