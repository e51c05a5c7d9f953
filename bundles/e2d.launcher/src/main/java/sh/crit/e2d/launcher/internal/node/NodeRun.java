package sh.crit.e2d.launcher.internal.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jline.utils.Signals;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.notice.CodedWarnings;
import sh.crit.e2d.internal.notice.WarningCode;
import sh.crit.e2d.internal.notice.WarningSource;
import sh.crit.e2d.internal.runtime.NodeLog;
import sh.crit.e2d.internal.runtime.RecentLog;
import sh.crit.e2d.internal.runtime.Starting;
import sh.crit.e2d.launcher.internal.audit.AuditFile;
import sh.crit.e2d.launcher.internal.audit.NodeAuditLog;
import sh.crit.e2d.launcher.internal.framework.Assembly;
import sh.crit.e2d.launcher.internal.framework.AvailablePlugin;
import sh.crit.e2d.launcher.internal.framework.FeatureReader;
import sh.crit.e2d.launcher.internal.framework.FrameworkHost;
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
import sh.crit.e2d.launcher.internal.framework.Mode;
import sh.crit.e2d.launcher.internal.framework.PluginLoader;

/** Runs e2d in this process, from taking its lock until it stops. */
public final class NodeRun {
  private static final Logger LOG = LoggerFactory.getLogger(NodeRun.class);

  /**
   * The longest wait for etcd to serve. If the node has to wait for other nodes, the remaining
   * bundles must start in order to report that.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(4);

  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(200);

  private final InstallLayout layout;
  private final String version;
  private final List<Path> memory;
  private final List<String> unremembered;

  /**
   * Starts nothing yet.
   *
   * @param layout the installation of e2d
   * @param version the version of e2d
   * @param memory the directories of the {@link NodeMemory}
   * @param unremembered warnings about facts that could not be recorded in those directories
   */
  public NodeRun(
      InstallLayout layout, String version, List<Path> memory, List<String> unremembered) {
    this.memory = memory;
    this.unremembered = unremembered;
    this.layout = layout;
    this.version = version;
  }

  /**
   * Runs e2d with a checked configuration until it is stopped.
   *
   * @return whether e2d was detached, so that etcd keeps serving until the next e2d process adopts
   *     it
   * @throws E2dException if e2d cannot start, or etcd did not stop with it
   */
  @SuppressWarnings("try") // The lock is held, but never referenced.
  public boolean run(ConfigurationChecker.Checked node, ConfigurationChoice choice)
      throws E2dException, InterruptedException {
    NodeFiles files = node.files();
    try (ProcessLock lock = ProcessLock.acquire(files);
        NodeAuditLog _ = startAuditing(node)) {
      Mode mode = node.configuration().isCompanion() ? Mode.COMPANION : Mode.NODE;
      String discovery = node.configuration().get(Keys.DISCOVERY_TYPE);
      boolean joins = JoinForecast.isLikely(node.configuration(), files, PROBE_TIMEOUT);
      Assembly assembly = features(node, discovery, joins).read(mode);
      FrameworkHost host =
          new FrameworkHost(
              files.cache(),
              properties(files, choice, assembly, joins),
              available(layout, discovery));
      OrderlyStop stop = new OrderlyStop(host, new OrphanedEtcd(files), mode == Mode.NODE);
      handleSignals(stop);

      Duration most = mode == Mode.NODE ? HEAD_START : Duration.ZERO;
      start(host, assembly, stop, new EtcdHeadStart(files, node.plainClient(), most));
      stop.started();
      // A signal that arrived early could not stop the framework, which was not running yet.
      if (stop.ending()) {
        stop.awaitEtcd();
        host.stop();
      }
      logStart(node);
      // Gives back the memory that only the start needed.
      System.gc();
      host.awaitStop(0);
      stop.finish();
      LOG.info("e2d has stopped{}", etcdThatStays(files));
      return stop.detached();
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          "launcher.unlock",
          files.e2dPid().toString(),
          files.e2dPid() + " cannot be deleted: " + e.getMessage(),
          e);
    }
  }

  private static NodeAuditLog startAuditing(ConfigurationChecker.Checked node) {
    NodeAuditLog log =
        new NodeAuditLog(new AuditFile(node.files()), node.configuration().get(Keys.NAME));
    Auditing.install(log);
    return log;
  }

  private void logStart(ConfigurationChecker.Checked node) {
    String clients =
        node.configuration().isCompanion()
            ? ""
            : "; the client URL is " + node.configuration().network().client().advertisedUrl();
    LOG.info(
        "e2d {} runs on {}, {} ms after exec{}",
        version,
        node.files().dataDir(),
        millisSinceExec(),
        clients);
  }

  private static void handleSignals(OrderlyStop stop) {
    Signals.register("TERM", () -> stop.request("SIGTERM"));
    Signals.register("INT", () -> stop.request("SIGINT"));
    EtcdFirst.passSignalsTo(stop::request);
    Signals.register("USR1", () -> stop.detach("SIGUSR1"));
    // The end of a login session must not stop a node.
    Signals.register("HUP", () -> LOG.info("SIGHUP is ignored"));
  }

  private FeatureReader features(
      ConfigurationChecker.Checked node, String discovery, boolean joins) {
    boolean caKey = node.configuration().certificates().caKey().isPresent();
    return new FeatureReader(layout, caKey, node.needsBackups() && !joins, discovery);
  }

  /**
   * Creates the loader for plugins/available. A damaged index is only logged, because it must not
   * keep a node with data from serving.
   */
  static PluginLoader available(InstallLayout layout, String discoveryType) {
    try {
      return new PluginLoader(AvailablePlugin.of(layout), discoveryType);
    } catch (IOException e) {
      LOG.error("the plugins in plugins/available cannot be used: {}", e.getMessage());
      return new PluginLoader(List.of(), discoveryType);
    }
  }

  /**
   * Returns a remark for the log if etcd still runs. That is the case after a detach, or when the
   * Gogo shell's {@code stop 0} has stopped the framework.
   */
  private static String etcdThatStays(NodeFiles files) throws E2dException {
    return new OrphanedEtcd(files)
        .find()
        .map(process ->
            "; etcd (process "
                + process.pid()
                + ") keeps serving: bin/start adopts it, bin/stop stops it")
        .orElse("");
  }

  /**
   * Starts the bundles. Failures are not reported if a stop was requested, because a framework that
   * is stopped during its start can fail in many ways.
   */
  private void start(FrameworkHost host, Assembly assembly, OrderlyStop stop, EtcdHeadStart etcd)
      throws E2dException {
    try {
      host.start(assembly);
      ServiceRegistration<Starting> starting = host.register(Starting.class, new Starting() {});
      host.register(WarningSource.class, (CodedWarnings) LaunchLogging::notices);
      host.register(
          WarningSource.class,
          CodedWarnings.of(
              WarningCode.JAVA_REPLACED, () -> JavaInstallation.warning().stream().toList()));
      host.register(
          WarningSource.class, CodedWarnings.of(WarningCode.DISK_UNLISTED, () -> unremembered));
      unremembered.forEach(LOG::warn);
      host.register(RecentLog.class, LaunchLogging.recent());
      host.register(NodeLog.class, LaunchLogging.control());
      etcd.await(stop::ending);
      if (!stop.cancelsStart()) {
        host.startLater(assembly);
      }
      starting.unregister();
    } catch (E2dException | RuntimeException e) {
      if (!stop.ending()) {
        throw e;
      }
      LOG.debug("stopped while starting", e);
    }
  }

  private Map<String, String> properties(
      NodeFiles files, ConfigurationChoice choice, Assembly assembly, boolean joins) {
    Map<String, String> properties = properties(layout, files, version);
    properties.put("e2d.available.bundles", String.join(",", assembly.onDemand()));
    properties.put(
        NodeMemory.PROPERTY,
        memory.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
    properties.put("e2d.join.likely", String.valueOf(joins));
    choice.file().ifPresent(file -> properties.put("e2d.config.file", file.toString()));
    choice.text().ifPresent(text -> properties.put("e2d.config.text", text));
    return properties;
  }

  /** The framework properties that describe this process to all bundles. */
  static Map<String, String> properties(InstallLayout layout, NodeFiles files, String version) {
    Map<String, String> properties = new LinkedHashMap<>();
    properties.put("e2d.home", layout.home().toString());
    properties.put("e2d.plugins", layout.plugins().toString());
    properties.put("e2d.version", version);
    properties.put("e2d.dataDir", files.dataDir().toString());

    // Without this, the Gogo shell would read commands from the daemon's standard input.
    properties.put("gosh.args", "--nointeractive");
    return properties;
  }

  private static long millisSinceExec() {
    return ProcessHandle.current()
        .info()
        .startInstant()
        .map(start -> System.currentTimeMillis() - start.toEpochMilli())
        .orElse(0L);
  }
}
