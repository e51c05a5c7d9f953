package sh.crit.e2d.web.internal.alert;

import java.util.Optional;

/** A destination for alerts. Thread-safe. */
public interface Receiver {
  /** Returns the configuration key of this receiver. */
  String key();

  /**
   * Delivers an alert, and blocks until that is done.
   *
   * @param ended the previous firing alert of the same topic, which the new alert replaces
   * @return why the alert was not accepted, in one line without secrets; empty if it was accepted
   */
  String deliver(Alert alert, Optional<Alert> ended);

  /** Whether the receiver forgets an alert that is not repeated. */
  default boolean needsRepetition() {
    return false;
  }
}
