package sh.crit.e2d.report.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.common.process.JavaInstallation;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.node.EffectiveConfiguration;
import sh.crit.e2d.internal.node.EffectiveConfiguration.Disclosure;
import sh.crit.e2d.internal.node.Monitoring;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.PluginView;
import sh.crit.e2d.internal.node.Plugins;
import sh.crit.e2d.internal.runtime.RecentLog;
import sh.crit.e2d.internal.snapshot.Snapshots;

/**
 * The files that this node contributes to a diagnostic report. They are redacted here, so only
 * redacted content leaves the node. No state is kept between requests. Thread-safe.
 *
 * <p>A node contributes the last 256 KiB that it has logged, e2d's entries in the last 4 MiB of its
 * log files, the last 2 MiB of etcd's log, and the last 1 MiB each of etcd's two previous logs and
 * newest stack dump.
 */
final class OwnShare implements AutoCloseable {
  /**
   * The special file name for requesting a node's list of files. Because each node supplies the
   * list, later e2d versions can add files.
   */
  static final String INDEX = "";

  private static final int MIB = 1 << 20;
  private static final int DECISIONS = 100;
  private static final List<String> ETCD_METRICS =
      List.of("etcd_", "grpc_", "go_", "process_", "os_");

  private final ServiceLookup services;
  private final Map<String, Content> live = new LinkedHashMap<>();
  private final Map<String, FileEnd> stored = new LinkedHashMap<>();

  /**
   * Reads the files on disk. It is a separate worker, so that a hanging disk blocks only one thread
   * and does not delay the rest of the report.
   */
  private final ExecutorService disk = worker();

  private final ExecutorService others = worker();

  /** Finds the services of this node, any of which may be missing. */
  interface ServiceLookup {
    <T> Optional<T> find(Class<T> type);
  }

  private interface Content {
    Stream<String> lines(Redactor redactor) throws E2dException;
  }

  private interface View {
    Object get() throws E2dException;
  }

  OwnShare(ServiceLookup services, NodeFiles files, String version) {
    this.services = services;
    view("system.json", () -> system(version));
    live.put(
        "configuration.json", redactor -> Stream.of(ViewJson.write(configuration().settings())));
    live.put(
        "log/e2d-recent.log",
        redactor -> OwnLogFilter.filter(require(RecentLog.class).text().lines(), redactor));
    view("decisions.json", () -> require(NodeService.class).explain(DECISIONS));
    view("orders.json", () -> require(NodeService.class).pastOperations());
    view("vitals.json", () -> require(NodeService.class).measurements());
    view("status.json", () -> require(NodeService.class).nodeStatus());
    view("plan.json", () -> require(NodeService.class).plan());
    view("health.json", () -> require(NodeService.class).healthChecks());
    view("backups.json", () -> services.find(Snapshots.class).map(Snapshots::state));
    view(
        "plugins.json",
        () -> require(Plugins.class).plugins().stream().map(OwnShare::withoutReason).toList());
    live.put(
        "metrics/e2d.txt",
        redactor -> LineFilter.metrics(require(Monitoring.class).metrics().lines(), redactor));
    live.put("metrics/etcd.txt", redactor -> LineFilter.metrics(etcdMetrics().stream(), redactor));
    store(files.logs(), 2 * MIB, EtcdLogFilter::filter, "etcd.log");
    store(files.logs(), 4 * MIB, OwnLogFilter::filter, "e2d.log", "e2d.1.log");
    store(
        files.history(),
        MIB,
        LineFilter::history,
        "events.jsonl",
        "events.jsonl.1",
        "points.jsonl",
        "points.jsonl.1");
    store(files.logs(), MIB, EtcdLogFilter::filter, "etcd.log.1", "etcd.log.2", "etcd.stacks");
  }

  private void view(String name, View view) {
    live.put(
        name, redactor -> Stream.of(ViewJson.indented(redactor.tree(ViewJson.tree(view.get())))));
  }

  private void store(Path folder, int length, LineFilter filter, String... names) {
    for (String name : names) {
      stored.put(
          folder.getFileName() + "/" + name, new FileEnd(folder.resolve(name), length, filter));
    }
  }

  private static ExecutorService worker() {
    return new ThreadPoolExecutor(
        0, 1, 5, TimeUnit.SECONDS, new ArrayBlockingQueue<>(16), DaemonThreads.named("e2d-report"));
  }

  /**
   * Reads and redacts a piece of a file.
   *
   * @param position 0 for the first piece, or else the next position that the previous piece
   *     specifies
   * @throws E2dException if the file cannot be read; the message is redacted too
   */
  ReportPiece read(String file, long position) throws E2dException {
    FutureTask<ReportPiece> task = new FutureTask<>(() -> redacted(file, position));
    int seconds = stored.containsKey(file) ? 8 : 18;
    try {
      (stored.containsKey(file) ? disk : others).execute(task);
      return task.get(seconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw failure(
          e.getCause() instanceof E2dException known
              ? known.getMessage()
              : JavaInstallation.explain(e)
                  .orElse("failed with " + e.getCause().getClass().getName()),
          e);
    } catch (TimeoutException | RejectedExecutionException e) {
      throw failure("could not be read within " + seconds + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure("was interrupted", e);
    } finally {
      task.cancel(true);
    }
  }

  private ReportPiece redacted(String file, long position) throws E2dException {
    Redactor redactor = new Redactor(configuration(), System.getenv());
    try {
      if (file.equals(INDEX)) {
        return ReportPiece.of(
            Stream.concat(live.keySet().stream(), stored.keySet().stream()), ReportPiece.END);
      } else if (stored.containsKey(file)) {
        return stored.get(file).read(position, redactor);
      } else if (!live.containsKey(file)) {
        throw failure("is not a file of a report", null);
      }
      List<String> lines = live.get(file).lines(redactor).toList();
      ReportPiece piece = ReportPiece.ofLast(lines);
      if (piece.packed().isEmpty() && !lines.isEmpty()) {
        throw failure("is too large", null);
      }
      return piece;
    } catch (IOException e) {
      throw failure(redactor.sentence(FileErrors.reason(e)), e);
    } catch (E2dException e) {
      throw failure(redactor.sentence(e.getMessage()), e);
    }
  }

  private Disclosure configuration() throws E2dException {
    return require(EffectiveConfiguration.class)
        .disclose()
        .orElseThrow(() ->
            failure("does not know its configuration, so it cannot tell what is secret", null));
  }

  private List<String> etcdMetrics() throws E2dException {
    NodeStatusView status = require(NodeService.class).localStatus();
    return status.etcdPid() <= 0
        ? List.of()
        : require(EtcdStatistics.class)
            .metrics(status.clientUrl(), ETCD_METRICS, Duration.ofSeconds(5));
  }

  private static Map<String, Object> system(String version) {
    Map<String, Object> facts = new LinkedHashMap<>();
    facts.put("time", Instant.now().toString());
    facts.put("e2d.version", version);
    Stream.of("java.version", "java.vendor", "os.name", "os.version", "os.arch")
        .forEach(name -> facts.put(name, System.getProperty(name)));
    facts.put("processors", Runtime.getRuntime().availableProcessors());
    facts.put("maxHeapBytes", Runtime.getRuntime().maxMemory());
    return facts;
  }

  /**
   * Hides the reason for a plugin's state, because it may be an exception message that contains the
   * plugin's settings.
   */
  private static PluginView withoutReason(PluginView plugin) {
    String reason = plugin.reason().isEmpty() ? "" : KeyNames.HIDDEN;
    return new PluginView(
        plugin.name(),
        plugin.version(),
        plugin.file(),
        plugin.provides(),
        plugin.state(),
        plugin.replaces(),
        plugin.since(),
        reason);
  }

  private <T> T require(Class<T> type) throws E2dException {
    return services
        .find(type)
        .orElseThrow(() -> failure("the service " + type.getSimpleName() + " is not active", null));
  }

  static E2dException failure(String message, Exception cause) {
    return new E2dException(ErrorCode.FAILED, "report", "", message, cause);
  }

  @Override
  public void close() {
    disk.shutdownNow();
    others.shutdownNow();
  }
}
