package sh.crit.e2d.keyspace.internal.past;

import java.util.List;
import java.util.Optional;

/**
 * The changes of some keys after one revision, up to and including another.
 *
 * @param keys a description of the selected keys
 * @param created the number of creations, including those that are not listed
 * @param omitted how many changes are not listed
 * @param gaps the ranges in which changes may be missing from the list and from the counts
 * @param notes further remarks for the operator, one line each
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
   * A revision, and the earliest and latest time at which it may have been written. The times are
   * ISO 8601 in UTC. They are equal if the exact time was recorded, and empty if unknown.
   */
  public record Moment(long revision, String earliest, String latest) {

    /** Formats the time as an exact time, a range, a single bound, or "time unknown". */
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
   * One change of a key.
   *
   * @param key the key as escaped text, which is safe to print and can be typed as an argument
   * @param at when the key changed; empty for a deletion that is only known from comparing two
   *     states
   * @param bytes the size of the new value
   * @param lease the lease ID of the new value, in hexadecimal; empty for none
   * @param value the new value, if values were requested
   * @param previous the value in the earlier state of a comparison, if values were requested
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
   * A value, never truncated.
   *
   * @param base64 whether the content is Base64-encoded, because the value is not printable UTF-8
   */
  public record Value(boolean base64, String content) {}

  /** A range of revisions whose changes are not all known, after {@code from} up to {@code to}. */
  public record Gap(Moment from, Moment to, String reason) {}
}
