package sh.crit.e2d.plugins.internal;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.plugins.internal.check.JarCheck;
import sh.crit.e2d.plugins.internal.check.PluginPlatform;
import sh.crit.e2d.plugins.internal.check.Signers;
import sh.crit.e2d.plugins.internal.deploy.DeployTimeouts;
import sh.crit.e2d.plugins.internal.deploy.Deployer;
import sh.crit.e2d.plugins.internal.deploy.ExitRecord;

/**
 * Polls the plugin directory on its own thread, and applies the changes with a PluginReconciler.
 * The start of e2d waits for the first run, for a limited time.
 *
 * <p>Polling is used because network mounts deliver no file system events.
 */
public final class PluginsService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PluginsService.class);

  /**
   * After this time a run counts as stalled. It is long, because each plugin in a run may be slow
   * to start or stop.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

  /** How long the start waits for plugins. A slower plugin must not delay the start of etcd. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

  private static final String EXITS = "plugin.exits";

  private final PluginDirectory directory;
  private final PluginReconciler reconciler;
  private final PluginReport report;
  private final CountDownLatch firstRun = new CountDownLatch(1);
  private final Loop loop = new Loop("the check of the plugins", STALL_TIMEOUT, LOG::error);
  private final ExitRecord.Watch exit;
  private volatile Optional<Path> signers;

  /**
   * Creates the service; {@link #start} starts it.
   *
   * @param context the context of a bundle with a data area
   * @param plugins the plugin directory, which may be missing
   * @param signers the file with the certificates of permitted signers; empty if no signature is
   *     needed
   * @param trials the file that records which plugin is being started, so that the next process can
   *     detect an exit during that start. The record of plugins that called {@code System.exit} is
   *     in the same directory
   */
  public PluginsService(BundleContext context, Path plugins, Optional<Path> signers, Path trials) {
    this(context, plugins, signers, trials, DeployTimeouts.USUAL);
  }

  PluginsService(
      BundleContext context,
      Path plugins,
      Optional<Path> signers,
      Path trials,
      DeployTimeouts timeout) {
    this.signers = signers;
    this.directory = new PluginDirectory(plugins);
    Clock clock = Clock.systemUTC();
    ExitRecord exits = new ExitRecord(trials.resolveSibling(EXITS));
    InstalledPlugins installed =
        new InstalledPlugins(new Deployer(context, timeout, trials, exits));
    this.reconciler =
        new PluginReconciler(
            directory,
            new JarCheck(context.getDataFile("copies").toPath(), PluginPlatform.of(context)),
            installed,
            () -> this.signers.map(file -> Signers.of(file, clock)),
            clock);
    this.report = new PluginReport(context);
    this.exit = exits.watch(installed::all);
  }

  /**
   * Starts the service; returns after the first run, or when that takes too long.
   *
   * @param interval the time between two runs; tripled while there are no plugins
   */
  public void start(Duration interval) {
    loop.start(
        "e2d-plugins",
        Duration.ZERO,
        () -> interval.multipliedBy(reconciler.isEmpty() ? 3 : 1),
        this::run);
    try {
      if (!firstRun.await(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        LOG.warn(
            "plugins take longer than {} s; the start continues without them",
            START_TIMEOUT.toSeconds());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  PluginReconciler reconciler() {
    return reconciler;
  }

  private void run() {
    try {
      reconciler.run();
    } finally {
      firstRun.countDown();
    }
  }

  /** Sets the permitted signers. Active plugins are also checked against them. */
  public void signers(Optional<Path> now) {
    if (!now.equals(signers)) {
      signers = now;
      reconciler.recheckAll();
    }
  }

  /** The plugins and e2d's own bundles. Thread-safe. */
  public List<PluginView> plugins() {
    return report.views(reconciler.plugins());
  }

  /** Problems that an operator should solve. Thread-safe. */
  public List<String> warnings() {
    List<String> all = new ArrayList<>(PluginReport.warnings(reconciler.plugins()));
    directory.problem().ifPresent(all::add);
    return all;
  }

  /** Stops polling the directory. Active plugins keep running. */
  @Override
  public void close() {
    loop.close();
    exit.close();
  }
}
