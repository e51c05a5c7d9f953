package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.framework.Assembly;
import sh.crit.e2d.launcher.internal.framework.FeatureReader;
import sh.crit.e2d.launcher.internal.framework.FrameworkHost;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.framework.Mode;

/**
 * Runs a single command in the CLI process, by starting the OSGi bundles that read files and backup
 * stores. The bundles get a temporary data directory, and the command talks to them as it would to
 * a node. The command therefore needs no running node, and can still use storage plugins.
 */
public final class StandaloneRun implements AutoCloseable {

  private static final Duration START = Duration.ofMinutes(1);
  private static final Duration POLL = Duration.ofMillis(10);
  private static final long STOP_MILLIS = 15_000;

  private final InstallLayout layout;
  private final NodeFiles files;
  private Optional<FrameworkHost> host = Optional.empty();

  /**
   * Creates the temporary directory, which is deleted on close or when the process is terminated.
   */
  public StandaloneRun(InstallLayout layout, Map<String, String> environment) throws E2dException {
    this.layout = layout;
    // Prefer /var/tmp: an unpacked database may be too large for /tmp, which is often in memory.
    String usual = Files.isWritable(Path.of("/var/tmp")) ? "/var/tmp" : "/tmp";
    Path parent = Path.of(environment.getOrDefault("TMPDIR", usual));
    try {
      files = new NodeFiles(Files.createTempDirectory(parent, "e2d-"));
      Files.createDirectory(files.home());
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.standalone",
          parent.toString(),
          parent + " cannot hold temporary files: " + FileErrors.reason(e) + "; set TMPDIR",
          e);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close, "e2d-standalone-end"));
  }

  public NodeFiles files() {
    return files;
  }

  /**
   * Starts the bundles, and returns when they accept commands.
   *
   * @param configurations the configurations for OSGi Config Admin, by persistent ID
   * @param component the name of the component that runs the command
   */
  public void start(
      Map<String, Map<String, Object>> configurations, String component, String version)
      throws E2dException {
    Assembly all = new FeatureReader(layout, true, true, "static").read(Mode.STANDALONE);
    Assembly assembly = new Assembly(all.bundles(), configurations, all.plugins());
    Map<String, String> properties = NodeRun.properties(layout, files, version);
    FrameworkHost framework =
        new FrameworkHost(files.cache(), properties, NodeRun.available(layout, "static"));
    synchronized (this) {
      host = Optional.of(framework);
    }
    framework.start(assembly);
    framework.startLater(assembly);
    long begin = System.nanoTime();
    while (!framework.offers(component) || Files.notExists(files.controlSocket())) {
      if (System.nanoTime() - begin > START.toNanos()) {
        throw new E2dException(
            ErrorCode.FAILED,
            "launcher.standalone",
            component,
            "the bundles in " + layout.home() + " do not start; install e2d again");
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  @Override
  public synchronized void close() {
    try {
      if (host.isPresent()) {
        host.get().stop();
        host.get().awaitStop(STOP_MILLIS);
        host = Optional.empty();
      }
      FileTree.delete(files.dataDir());
    } catch (IOException e) {
      System.err.println(
          "e2d: warning: " + FileErrors.fileAndReason(e) + "; delete " + files.dataDir());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
