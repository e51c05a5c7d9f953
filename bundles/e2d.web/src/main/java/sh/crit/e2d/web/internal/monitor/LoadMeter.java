package sh.crit.e2d.web.internal.monitor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sh.crit.e2d.web.internal.history.ClientLoad;

/**
 * Computes reads, slow requests and watchers from metrics that etcd 3.4 to 3.7 have in common. Not
 * thread-safe.
 *
 * <p>In a cluster without writes, the metrics are rarely scraped, so a burst of reads may appear on
 * the status page up to 10 minutes later.
 */
final class LoadMeter {
  /**
   * The metric for reads. etcd_mvcc_range_total is unsuitable, because it also counts each
   * comparison in a transaction.
   */
  private static final String READS = "grpc_server_started_total{grpc_method=\"Range";

  private static final String SLOW = "etcd_server_slow_apply_total ";
  private static final String WATCHERS = "etcd_debugging_mvcc_watcher_total ";
  private static final String BEHIND = "etcd_debugging_mvcc_slow_watcher_total ";
  static final List<String> METRICS = List.of(READS, SLOW, WATCHERS, BEHIND);

  private Map<String, Double> before = Map.of();
  private long beforeNanos;
  private long beforePid;

  /**
   * Computes the load from the lines of {@link #METRICS}. Rates cover the time since the last call
   * for the same process.
   */
  ClientLoad next(List<String> lines, long pid, long nanos) {
    Map<String, Double> now = new HashMap<>();
    for (String line : lines) {
      String figure = line.substring(line.lastIndexOf(' ') + 1);
      for (String metric : METRICS) {
        if (line.startsWith(metric) && figure.matches(LatencyMeter.NUMBER)) {
          now.merge(metric, Double.parseDouble(figure), Double::sum);
        }
      }
    }
    Map<String, Double> earlier = pid == beforePid ? before : Map.of();
    double seconds = (nanos - beforeNanos) / 1e9;
    before = now;
    beforeNanos = nanos;
    beforePid = pid;
    return new ClientLoad(
        rate(earlier.get(READS), now.get(READS), seconds),
        rate(earlier.get(SLOW), now.get(SLOW), seconds / 60),
        now.get(WATCHERS),
        now.get(BEHIND));
  }

  private static Double rate(Double from, Double to, double time) {
    return from == null || to == null ? null : Math.rint((to - from) / time * 100) / 100;
  }
}
