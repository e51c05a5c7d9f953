package sh.crit.e2d.web.internal.alert;

import java.util.Objects;

/**
 * The last alert of a topic that any node has sent.
 *
 * @param number the sequence number within the topic. Alerts are ordered by it and not by time,
 *     because the nodes' clocks differ
 */
public record SentAlert(long number, Alert alert) {
  public SentAlert {
    Objects.requireNonNull(alert, "alert");
  }

  /**
   * Whether this alert is newer than the other. Both sides of a network partition can use the same
   * number, so all nodes break such a tie in the same way.
   */
  boolean isAfter(SentAlert other) {
    if (number == other.number
        && alert.topic().equals(Alert.DELETION)
        && !alert.since().equals(other.alert.since())) {
      // Deletion alerts share a number if several were waiting for a receiver. The latest one
      // covers the others.
      return alert.since().compareTo(other.alert.since()) > 0;
    }
    return number != other.number
        ? number > other.number
        : alert.node().compareTo(other.alert.node()) > 0;
  }
}
