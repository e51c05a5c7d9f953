package sh.crit.e2d.web.internal.alert;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.common.json.Gsons;

/** Formats an alert for each kind of receiver. */
final class AlertBodies {

  /**
   * How long Alertmanager keeps an alert that is not sent again, for example because all nodes have
   * failed.
   */
  private static final Duration VALID = Duration.ofHours(1);

  /** How long a test alert is valid. This is longer than Alertmanager's {@code group_wait}. */
  private static final Duration VALID_TEST = Duration.ofMinutes(5);

  /** Go's zero time, which Alertmanager's webhook format uses for an alert that has not ended. */
  private static final String NO_END = "0001-01-01T00:00:00Z";

  private AlertBodies() {}

  /** Returns the alert's fields for the format {@code json}. */
  static Map<String, String> fields(Alert alert) {
    Map<String, String> fields = new LinkedHashMap<>();
    fields.put("status", alert.status());
    fields.put("topic", alert.topic());
    fields.put("level", alert.level());
    fields.put("cause", alert.cause());
    fields.put("summary", alert.summary());
    fields.put("help", alert.help());
    fields.put("command", alert.command());
    fields.put("since", alert.since());
    fields.put("cluster", alert.cluster());
    fields.put("node", alert.node());
    return fields;
  }

  static String json(Alert alert) {
    return Gsons.UNESCAPED.toJson(fields(alert));
  }

  /**
   * Formats an alert for Slack. The text is escaped, because Slack reads {@code <…>} as a link or a
   * mention even when markup is disabled.
   */
  static String slack(Alert alert) {
    String origin =
        "etcd cluster "
            + alert.cluster()
            + ", seen from "
            + alert.node()
            + ", since "
            + alert.since();
    String text =
        Stream.of(alert.summary(), alert.help(), alert.command(), origin)
            .filter(line -> !line.isEmpty())
            .collect(Collectors.joining("\n"))
            .replace("&", "&amp;")
            .replace("<", "&lt;")
            .replace(">", "&gt;");
    return Gsons.UNESCAPED.toJson(Map.of("text", text, "mrkdwn", false));
  }

  /** Returns the body that Alertmanager accepts at {@code /api/v2/alerts}. */
  static String toAlertmanager(Alert alert, Optional<Alert> ended, Instant now) {
    List<Map<String, Object>> alerts = new ArrayList<>();
    ended.ifPresent(previous -> alerts.add(entry(previous, end(previous, now).toString())));
    if (alert.isFiring()) {
      alerts.add(
          entry(
              alert,
              end(alert, now)
                  .plus(alert.topic().equals(Alert.TEST) ? VALID_TEST : VALID)
                  .toString()));
    }
    return Gsons.UNESCAPED.toJson(alerts);
  }

  /** Returns the body that Alertmanager itself would send to a webhook, in version 4. */
  static String asAlertmanager(Alert alert, Optional<Alert> ended, Instant now) {
    List<Map<String, Object>> alerts = new ArrayList<>();
    if (alert.isFiring()) {
      alerts.add(notified(alert, "firing", NO_END));
    }
    ended.ifPresent(
        previous -> alerts.add(notified(previous, "resolved", end(previous, now).toString())));
    Map<String, String> group = Map.of("alertname", name(alert));
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("version", "4");
    body.put("groupKey", "{}:{alertname=\"" + name(alert) + "\"}");
    body.put("truncatedAlerts", 0);
    body.put("status", alert.status());
    body.put("receiver", "e2d");
    body.put("groupLabels", group);
    body.put("commonLabels", alerts.size() == 1 ? alerts.get(0).get("labels") : group);
    body.put("commonAnnotations", alerts.size() == 1 ? alerts.get(0).get("annotations") : Map.of());
    body.put("externalURL", "");
    body.put("alerts", alerts);
    return Gsons.UNESCAPED.toJson(body);
  }

  /**
   * Returns the current time, or the alert's start if that is later, because Alertmanager rejects
   * an alert that ends before it starts. The start may come from another node's clock.
   */
  private static Instant end(Alert alert, Instant now) {
    try {
      Instant since = Instant.parse(alert.since());
      return since.isAfter(now) ? since : now;
    } catch (DateTimeParseException e) {
      return now;
    }
  }

  private static Map<String, Object> notified(Alert alert, String status, String end) {
    Map<String, Object> entry = entry(alert, end);
    entry.put("status", status);
    entry.put("generatorURL", "");
    entry.put("fingerprint", Sha256.of(labels(alert).toString().getBytes(UTF_8)).substring(0, 16));
    return entry;
  }

  private static Map<String, Object> entry(Alert alert, String end) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("labels", labels(alert));
    entry.put(
        "annotations",
        Map.of(
            "summary",
            alert.summary(),
            "description",
            alert.help(),
            "command",
            alert.command(),
            "node",
            alert.node()));
    entry.put("startsAt", alert.since());
    entry.put("endsAt", end);
    return entry;
  }

  /**
   * Returns the labels that identify an alert. The sending node is not a label, because another
   * node may resolve the alert.
   */
  private static Map<String, String> labels(Alert alert) {
    Map<String, String> labels = new TreeMap<>();
    labels.put("alertname", name(alert));
    labels.put("cause", alert.cause());
    labels.put("cluster_id", alert.cluster());
    labels.put("severity", alert.severity());
    labels.values().removeIf(String::isEmpty);
    return labels;
  }

  private static String name(Alert alert) {
    return switch (alert.topic()) {
      case Alert.CLUSTER -> "E2dCluster";
      case Alert.BACKUP -> "E2dBackupLate";
      case Alert.CERTIFICATE -> "E2dClientCertificate";
      case Alert.HEALING -> "E2dHealing";
      case Alert.DELETION -> "E2dMassDeletion";
      default -> "E2dTest";
    };
  }
}
