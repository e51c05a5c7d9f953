package sh.crit.e2d.web.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.HealthChecksView;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.web.internal.monitor.Sources;

/**
 * Computes the responses for health, readiness and metrics. Thread-safe; may block while etcd is
 * queried.
 */
final class MonitoringResponses {
  private static final String NOT_READY = "the e2d core is not active";

  /**
   * How long the readiness response is cached. The time is short, because load balancers have only
   * seconds to notice that a member is leaving. Computing the response does not query etcd.
   */
  private static final Duration READY_CACHED = Duration.ofMillis(100);

  private final Sources sources;
  private final String version;
  private final Duration cached;
  private final Map<String, CachedResponse> byPath = new HashMap<>();

  /**
   * @param cached how long all clients get the same response, which limits how often they can cause
   *     a query to etcd
   */
  MonitoringResponses(Sources sources, String version, Duration cached) {
    this.sources = sources;
    this.version = version;
    this.cached = cached;
    paths().forEach(path -> byPath.put(path, new CachedResponse()));
  }

  /** A cached response. One request computes it, and the other requests share it. */
  private final class CachedResponse {
    private WebResponse last;
    private long atNanos;

    synchronized WebResponse get(String path) {
      long age = System.nanoTime() - atNanos;
      if (last == null
          || age >= cached.toNanos()
          || (path.equals("/ready") && age >= READY_CACHED.toNanos())) {
        last = compute(path);
        atNanos = System.nanoTime();
      }
      return last;
    }
  }

  static List<String> paths() {
    return List.of("/health", "/ready", "/metrics");
  }

  /**
   * Returns the response for a path, possibly from the cache.
   *
   * @param path one of {@link #paths()}
   */
  WebResponse of(String path) {
    return byPath.get(path).get(path);
  }

  private WebResponse compute(String path) {
    return switch (path) {
      case "/health" -> health();
      case "/ready" -> ready();
      default -> metrics();
    };
  }

  /** Runs the health checks, which include a linearizable read. */
  private WebResponse health() {
    Optional<NodeService> nodeService = sources.nodeService();
    if (nodeService.isEmpty()) {
      return WebResponse.json(
          false,
          new HealthChecksView(
              false,
              List.of(new HealthChecksView.Check("appliance", false, NOT_READY)),
              "",
              Assessment.NONE,
              List.of()));
    }
    HealthChecksView health = nodeService.get().healthChecks();
    return WebResponse.json(health.healthy(), health);
  }

  /**
   * Reports whether clients may use this node's etcd. A learner is not ready, because it rejects
   * writes. Neither is a member whose data is inconsistent, or a standby that refuses clients. This
   * method queries no etcd, because one hung member would make the readiness probes of all others
   * time out.
   */
  private WebResponse ready() {
    Optional<NodeStatusView> status = sources.nodeService().map(NodeService::localStatus);
    Optional<String> refusal =
        status
            .flatMap(NodeStatusView::ownHealthProblem)
            .filter(own -> own.cause() == HealthProblem.Cause.DATA_DIFFERS)
            .map(HealthProblem::summary)
            .or(() ->
                status
                    .filter(MonitoringResponses::serves)
                    .flatMap(MonitoringResponses::standbyRefusal));
    boolean ready = refusal.isEmpty() && status.filter(MonitoringResponses::serves).isPresent();
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("ready", ready);
    answer.put("state", status.map(s -> s.state().name()).orElse(NodeStatus.STARTING.name()));
    answer.put("reason", refusal.or(() -> status.map(NodeStatusView::reason)).orElse(NOT_READY));
    answer.put("waitingFor", status.map(NodeStatusView::waitingFor).orElse(List.of()));
    return WebResponse.json(ready, answer);
  }

  private static Optional<String> standbyRefusal(NodeStatusView status) {
    return status
        .standby()
        .filter(StandbyView::refusesClients)
        .map(standby ->
            "this standby refuses clients until it has the current users of its primary");
  }

  /**
   * Whether the node's etcd serves clients. This includes a node that is degraded because etcd
   * refuses its password, or because another node has returned with an older cluster's data. Both
   * problems degrade all nodes at once, and must not cut the clients off from etcd.
   */
  private static boolean serves(NodeStatusView status) {
    return status.state() == NodeStatus.RUNNING
        || status.reason().equals(NodeStatus.PASSWORD_REFUSED)
        || status.reason().equals(NodeStatus.OLDER_CLUSTER_STOPPED);
  }

  private WebResponse metrics() {
    try {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      String type = new Metrics(sources, version).write(out);
      return new WebResponse(WebResponse.OK, type, out.toString(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory cannot fail", e);
    }
  }
}
