package sh.crit.e2d.etcd.data.internal;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a directory with member data that was moved aside instead of being deleted, such as
 * {@code 20260131T235959Z-reason}. If the same second and reason occur again, {@code .2} and so on
 * is appended.
 *
 * @param time when the data was moved, in UTC, to the second
 * @param reason why the data was moved, in letters, digits and hyphens
 * @param copy the sequence number among names with the same time and reason, starting at 1
 */
record AsideName(String time, String reason, int copy) implements Comparable<AsideName> {
  private static final Pattern REASON = Pattern.compile("[A-Za-z0-9-]{1,64}");
  private static final Pattern NAME =
      Pattern.compile("(\\d{8}T\\d{6}Z)-([A-Za-z0-9-]{1,64})(?:\\.([1-9]\\d{0,5}))?");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final Comparator<AsideName> BY_AGE =
      Comparator.comparing(AsideName::time)
          .thenComparingInt(AsideName::copy)
          .thenComparing(AsideName::reason);

  /**
   * Returns the first name for this time and reason.
   *
   * @throws IllegalArgumentException unless the reason has 1 to 64 letters, digits and hyphens
   */
  static AsideName of(Instant now, String reason) {
    if (!REASON.matcher(reason).matches()) {
      throw new IllegalArgumentException(
          "the reason '" + reason + "' must have 1 to 64 letters, digits and hyphens");
    }
    return new AsideName(TIME.format(now), reason, 1);
  }

  /** Parses a name; empty when it does not have this form. */
  static Optional<AsideName> parse(String text) {
    Matcher name = NAME.matcher(text);
    if (!name.matches()) {
      return Optional.empty();
    }
    int copy = name.group(3) == null ? 1 : Integer.parseInt(name.group(3));
    // Older e2d versions wrote the reason "unborn". Map it to "uninitialised", so that the limit on
    // retained directories applies to both together.
    String reason = name.group(2).equals("unborn") ? "uninitialised" : name.group(2);
    return Optional.of(new AsideName(name.group(1), reason, copy));
  }

  AsideName nextCopy() {
    return new AsideName(time, reason, copy + 1);
  }

  /** Sorts older names first. */
  @Override
  public int compareTo(AsideName other) {
    return BY_AGE.compare(this, other);
  }

  @Override
  public String toString() {
    return time + "-" + reason + (copy == 1 ? "" : "." + copy);
  }
}
