package sh.crit.e2d.web.internal.alert;

import java.util.Objects;

/**
 * The last alert of a topic that any node has sent.
 *
 * @param number the sequence number within the topic, which orders the alerts because clocks differ
 */
public record SentAlert(long number, Alert alert) {
  public SentAlert {
    Objects.requireNonNull(alert, "alert");
  }

  /**
   * Whether this alert is the later one. Both sides of a partition continue from the same number,
   * so a tie is broken in the same way on all nodes.
   */
  boolean isAfter(SentAlert other) {
    if (number == other.number
        && alert.topic().equals(Alert.DELETION)
        && !alert.since().equals(other.alert.since())) {
      // Several deletion alerts may have waited for a receiver, and the latest covers the others.
      return alert.since().compareTo(other.alert.since()) > 0;
    }
    return number != other.number
        ? number > other.number
        : alert.node().compareTo(other.alert.node()) > 0;
  }
}
