package sh.crit.e2d.itests.harness.history;

import java.util.HashMap;
import java.util.Map;

/** The events that a watch has delivered, and their contradictions. Safe for several threads. */
final class WatchedEvents {
  private final History history;
  private final long after;
  private final Map<Long, String> keys = new HashMap<>();
  private long last;

  /** Expects the events that follow a revision. */
  WatchedEvents(History history, long after) {
    this.history = history;
    this.after = after;
    this.last = after;
  }

  /** Records an event. Clients change one key with each revision. */
  synchronized void add(String key, long revision) {
    if (revision <= last) {
      history.violate("the watch got %s of revision %d after %d".formatted(key, revision, last));
    }
    keys.put(revision, key);
    last = Math.max(last, revision);
  }

  synchronized long last() {
    return last;
  }

  /** Records a violation for each acknowledged write that the watch has passed over. */
  synchronized void checkComplete() {
    for (Ack ack : history.acks()) {
      long revision = ack.revision();
      if (revision > after && revision <= last && !ack.key().equals(keys.get(revision))) {
        history.violate("the watch has missed %s of revision %d".formatted(ack.key(), revision));
      }
    }
  }
}
