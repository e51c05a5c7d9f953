package sh.crit.e2d.db.internal.watch;

import io.etcd.jetcd.api.Event;
import java.util.List;

/**
 * The changes of one etcd transaction in a range.
 *
 * @param number the revision number
 * @param events empty if nothing in the range has changed up to this revision
 */
public record Revision(long number, List<Event> events) {
  public Revision {
    events = List.copyOf(events);
  }
}
