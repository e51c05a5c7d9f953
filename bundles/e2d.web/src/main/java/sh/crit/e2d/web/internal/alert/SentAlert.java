package sh.crit.e2d.web.internal.alert;

import java.util.Objects;

/**
 * The last alert of a topic that any node has sent.
 *
 * @param number counts the alerts of the topic, because clocks differ
 */
public record SentAlert(long number, Alert alert) {
  public SentAlert {
    Objects.requireNonNull(alert, "alert");
  }

  /** Both sides of a partition count on from the same number; then all choose the same one. */
  boolean isAfter(SentAlert other) {
    if (number == other.number
        && alert.topic().equals(Alert.DELETION)
        && !alert.since().equals(other.alert.since())) {
      // Several of these may have waited for a receiver, and the later one covers the others.
      return alert.since().compareTo(other.alert.since()) > 0;
    }
    return number != other.number
        ? number > other.number
        : alert.node().compareTo(other.alert.node()) > 0;
  }
}
