package sh.crit.e2d.web.internal.alert;

import java.util.Optional;

/** Where alerts go. Any thread. */
public interface Receiver {
  /** The key that configures it. */
  String key();

  /**
   * Delivers an alert; blocks until then.
   *
   * @param ended the firing alert of the topic that this one replaces
   * @return why it was not taken, one line without secrets; empty if it was
   */
  String deliver(Alert alert, Optional<Alert> ended);

  /** Whether it forgets an alert that is not repeated. */
  default boolean needsRepetition() {
    return false;
  }
}
