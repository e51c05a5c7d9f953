package sh.crit.e2d.web.internal.alert;

import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * An alert for the receivers. Nodes send each other the last one, so any field may be missing.
 *
 * @param topic {@link #CLUSTER}, {@link #BACKUP}, {@link #CERTIFICATE}, {@link #HEALING} or {@link
 *     #DELETION}
 * @param level {@code fine}, which resolves the previous alert, {@code degraded} or {@code waiting}
 * @param cause the kind of problem and the nodes it concerns, without anything that changes while
 *     it lasts
 * @param summary one sentence
 * @param help the remedy; may be empty
 * @param command the command for the remedy; may be empty
 * @param since when the problem began, ISO-8601 in UTC
 * @param cluster the cluster ID; empty if there is none
 * @param node the sender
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
  /** The topic for the headline of the status page. */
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

  /** The level and the cause if all is well. */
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

  /** Returns a copy without the sentences and the command, which may contain key names. */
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
