package sh.crit.e2d.web.internal.monitor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Computes latencies from etcd's histograms, each time for the period since the previous call. Not
 * thread-safe.
 */
final class LatencyMeter {
  private static final String FSYNC = "etcd_disk_wal_fsync_duration_seconds_bucket";
  private static final String COMMIT = "etcd_disk_backend_commit_duration_seconds_bucket";
  private static final String NETWORK = "etcd_network_peer_round_trip_time_seconds_bucket";
  static final List<String> METRICS = List.of(FSYNC, COMMIT, NETWORK);

  static final String NUMBER = "(\\d+(?:\\.\\d+)?(?:e[-+]?\\d+)?)";
  private static final Pattern BUCKET =
      Pattern.compile("(\\w+)\\{.*?\\ble=\"(?:" + NUMBER + "|\\+Inf)\".*} " + NUMBER);
  private static final double QUANTILE = 0.99;

  private Map<String, NavigableMap<Double, Double>> before = Map.of();

  /** Computes the latencies from the lines of {@link #METRICS}. */
  Latency next(List<String> lines) {
    Map<String, NavigableMap<Double, Double>> now = new HashMap<>();
    for (String line : lines) {
      Matcher bucket = BUCKET.matcher(line);
      if (bucket.matches()) {
        double bound =
            bucket.group(2) == null
                ? Double.POSITIVE_INFINITY
                : Double.parseDouble(bucket.group(2));
        now.computeIfAbsent(bucket.group(1), name -> new TreeMap<>())
            .merge(bound, Double.parseDouble(bucket.group(3)), Double::sum);
      }
    }
    Latency latency = new Latency(millis(FSYNC, now), millis(COMMIT, now), millis(NETWORK, now));
    before = now;
    return latency;
  }

  /** Returns a histogram's 99th percentile, interpolated within its bucket as Prometheus does. */
  private Double millis(String metric, Map<String, NavigableMap<Double, Double>> all) {
    NavigableMap<Double, Double> counts = added(metric, all);
    if (counts.isEmpty() || counts.lastEntry().getValue() == 0) {
      return null;
    }
    double rank = QUANTILE * counts.lastEntry().getValue();
    double lower = 0;
    double below = 0;
    for (Map.Entry<Double, Double> bucket : counts.headMap(Double.POSITIVE_INFINITY).entrySet()) {
      if (bucket.getValue() >= rank) {
        lower += (bucket.getKey() - lower) * (rank - below) / (bucket.getValue() - below);
        break;
      }
      lower = bucket.getKey();
      below = bucket.getValue();
    }
    return Math.round(lower * 100_000) / 100.0;
  }

  /**
   * Returns how much each bucket's count has grown since the previous call. If a count has
   * decreased, etcd has restarted from zero, so the current counts are returned.
   */
  private NavigableMap<Double, Double> added(
      String metric, Map<String, NavigableMap<Double, Double>> all) {
    NavigableMap<Double, Double> now = all.getOrDefault(metric, new TreeMap<>());
    NavigableMap<Double, Double> added = new TreeMap<>(now);
    before
        .getOrDefault(metric, new TreeMap<>())
        .forEach((bound, count) -> added.merge(bound, -count, Double::sum));
    return added.values().stream().anyMatch(count -> count < 0) ? now : added;
  }
}
