package sh.crit.e2d.keyspace.internal.past;

import java.util.List;
import java.util.Optional;

/**
 * The changes of some keys after one revision, up to and including another.
 *
 * @param keys which keys were asked for, in words
 * @param created the number of such changes, including those that are not listed
 * @param omitted how many changes are not listed
 * @param gaps where changes may be missing from the list and from the numbers
 * @param notes what else the reader must know, one line each
 */
public record ChangesView(
    String keys,
    Moment from,
    Moment to,
    long created,
    long changed,
    long deleted,
    List<KeyChange> changes,
    long omitted,
    List<Gap> gaps,
    List<String> notes) {
  public ChangesView {
    changes = List.copyOf(changes);
    gaps = List.copyOf(gaps);
    notes = List.copyOf(notes);
  }

  /**
   * A revision, and the bounds of the time at which it was written. They are ISO 8601 in UTC, equal
   * if the time was recorded, and empty if unknown.
   */
  public record Moment(long revision, String earliest, String latest) {

    /** Returns the time as a text that shows how exact it is. */
    public String time() {
      if (earliest.isEmpty()) {
        return latest.isEmpty() ? "time unknown" : "before " + latest;
      }
      if (latest.isEmpty()) {
        return "after " + earliest;
      }
      String day = earliest.substring(0, earliest.indexOf('T') + 1);
      return earliest.equals(latest) ? latest : earliest + " to " + latest.replace(day, "");
    }

    /** Returns the revision and its time in words. */
    public String text() {
      return "revision " + revision + " (" + time() + ")";
    }
  }

  /**
   * What happened to a key.
   *
   * @param key as harmless text that can be typed again
   * @param at empty for a deletion that is only known from comparing two states
   * @param bytes the size of the new value
   * @param lease of the new value, hexadecimal; empty for none
   * @param value the new one, if values were asked for
   * @param previous the one in the earlier state of a comparison, if values were asked for
   */
  public record KeyChange(
      Kind kind,
      String key,
      Optional<Moment> at,
      long bytes,
      String lease,
      Optional<Value> value,
      Optional<Value> previous) {}

  /** The kinds of change. */
  public enum Kind {
    CREATED,
    CHANGED,
    DELETED
  }

  /**
   * A whole value.
   *
   * @param base64 whether the content is encoded, because the value is not printable UTF-8
   */
  public record Value(boolean base64, String content) {}

  /** A range of revisions whose changes are not all known, after {@code from} up to {@code to}. */
  public record Gap(Moment from, Moment to, String reason) {}
}
