package sh.crit.e2d.web.internal.alert;

import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * An alert for the webhook or the alert command. Nodes send each other their last alerts, so the
 * constructor must tolerate missing fields.
 *
 * @param topic {@link #CLUSTER}, {@link #BACKUP}, {@link #CERTIFICATE}, {@link #HEALING} or {@link
 *     #DELETION}
 * @param level {@code fine} (resolves the previous alert), {@code degraded} or {@code waiting}
 * @param cause identifies the problem by its kind and the affected nodes; stays the same while the
 *     problem lasts
 * @param summary the problem in one sentence
 * @param help the remedy; may be empty
 * @param command the command for the remedy; may be empty
 * @param since when the problem began, ISO-8601 in UTC
 * @param cluster the cluster ID; empty if there is none
 * @param node the node that sends the alert
 */
public record Alert(
    String topic,
    String level,
    String cause,
    String summary,
    String help,
    String command,
    String since,
    String cluster,
    String node) {
  /** The topic for the cluster's overall state, as shown in the status page's headline. */
  public static final String CLUSTER = "cluster";

  /** The topic for the age of the newest verified backup. */
  public static final String BACKUP = "backup";

  /** The topic for the client certificates that the cluster tracks. */
  public static final String CERTIFICATE = "certificate";

  /**
   * The topic for a node's automatic repair of an unhealthy member. Such an alert is an event, and
   * is never resolved.
   */
  public static final String HEALING = "healing";

  /** The topic for a mass deletion of keys. Such an alert is an event, and is never resolved. */
  public static final String DELETION = "deletion";

  static final String TEST = "test";

  /** The value of both {@code level} and {@code cause} when there is no problem. */
  public static final String FINE = "fine";

  public Alert {
    topic = TimelineEvent.cut(topic);
    level = TimelineEvent.cut(level);
    cause = TimelineEvent.cut(cause);
    summary = TimelineEvent.cut(summary);
    help = TimelineEvent.cut(help);
    command = TimelineEvent.cut(command);
    since = TimelineEvent.cut(since);
    cluster = TimelineEvent.cut(cluster);
    node = TimelineEvent.cut(node);
  }

  /** Returns a copy without the summary, help and command, which may contain etcd key names. */
  Alert withoutWords() {
    return new Alert(topic, level, cause, "", "", "", since, cluster, node);
  }

  boolean isFiring() {
    return !level.equals(FINE);
  }

  /** Returns the status in Prometheus' terms. */
  String status() {
    return isFiring() ? "firing" : "resolved";
  }

  String severity() {
    boolean endangersData = topic.equals(BACKUP) || cause.startsWith("data-differs");
    return level.equals("waiting") || endangersData ? "critical" : "warning";
  }
}
