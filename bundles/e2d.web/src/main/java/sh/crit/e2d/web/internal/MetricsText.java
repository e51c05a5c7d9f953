package sh.crit.e2d.web.internal;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects metrics. Used by one thread. */
final class MetricsText {
  private final Map<String, GaugeSnapshot.Builder> gauges;
  private final List<MetricSnapshot> others = new ArrayList<>();
  private final Labels store;

  MetricsText() {
    this(new LinkedHashMap<>(), Labels.EMPTY);
  }

  private MetricsText(Map<String, GaugeSnapshot.Builder> gauges, Labels store) {
    this.gauges = gauges;
    this.store = store;
  }

  /** Returns a view that adds a gauge {@code e2d_X} as {@code e2d_store_X}, with a store's name. */
  MetricsText ofStore(String name) {
    return new MetricsText(gauges, Labels.of("store", name));
  }

  void gauge(String name, String help, double value) {
    point(name, help, Labels.EMPTY, value);
  }

  /**
   * Adds a gauge for an ISO-8601 time, unless that is empty. Labels are alternating names and
   * values.
   */
  void time(String name, String help, String time, String... labels) {
    if (!time.isEmpty()) {
      labelled(name, help, Instant.parse(time).toEpochMilli() / 1000.0, labels);
    }
  }

  /** Adds a gauge that is 1 if the value is present, and 0 otherwise. */
  void gauge(String name, String help, Optional<?> there) {
    gauge(name, help, there.isPresent() ? 1 : 0);
  }

  void labelled(String name, String help, String label, String text, double value) {
    point(name, help, Labels.of(label, text), value);
  }

  /** Adds a gauge whose labels are given as alternating names and values. */
  void labelled(String name, String help, double value, String... labels) {
    point(name, help, Labels.of(labels), value);
  }

  private void point(String name, String help, Labels labels, double value) {
    String full = store.isEmpty() ? name : name.replaceFirst("e2d_", "e2d_store_");
    gauges
        .computeIfAbsent(full, n -> GaugeSnapshot.builder().name(n).help(help))
        .dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .labels(labels.merge(store))
                .value(value)
                .build());
  }

  /** Adds an info metric whose labels are given as alternating names and values. */
  void info(String name, String help, String... labels) {
    others.add(
        InfoSnapshot.builder()
            .name(name)
            .help(help)
            .dataPoint(
                InfoSnapshot.InfoDataPointSnapshot.builder().labels(Labels.of(labels)).build())
            .build());
  }

  MetricSnapshots all() {
    List<MetricSnapshot> all = new ArrayList<>(others);
    gauges.values().forEach(gauge -> all.add(gauge.build()));
    return new MetricSnapshots(all);
  }
}
