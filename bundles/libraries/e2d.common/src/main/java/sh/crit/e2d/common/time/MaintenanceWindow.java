package sh.crit.e2d.common.time;

import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A recurring time for maintenance, such as {@code Sat,Sun 02:00-04:00 Europe/Berlin}.
 *
 * <p>The window opens on the given days, and may close on the following day. Times are local to the
 * zone. If daylight saving time skips the opening time, the whole window is delayed by the skipped
 * interval.
 *
 * @param start the opening time, counted from midnight
 * @param length the duration in local clock time; at most a day
 */
public record MaintenanceWindow(Set<DayOfWeek> days, Duration start, Duration length, ZoneId zone) {
  private static final Duration DAY = Duration.ofDays(1);
  private static final Pattern FORM =
      Pattern.compile("(?:(\\D+?)[ ,])?(\\d\\d?:\\d\\d)-(\\d\\d?:\\d\\d)(?: (\\S+))?");

  public MaintenanceWindow {
    days = Set.copyOf(days);
  }

  /**
   * Parses a window. Without days it opens daily, and without a zone it is in UTC.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static MaintenanceWindow parse(String text) {
    String plain =
        text.replaceAll("[\\h\\v]+", " ")
            .strip()
            .replaceAll("\\p{Pd}|\\.\\.", "-")
            .replaceAll(" ?, ?", ",")
            .replaceFirst("(:\\d\\d) ?- ?", "$1-");
    Matcher parts = FORM.matcher(plain);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "expected [DAYS] HH:MM-HH:MM [ZONE], such as Sat,Sun 02:00-04:00 Europe/Berlin");
    }
    Duration start = time(parts.group(2));
    Duration length = time(parts.group(3)).minus(start);
    if (start.equals(DAY)) {
      throw new IllegalArgumentException("a window cannot open at 24:00; use 00:00");
    }
    if (length.isZero()) {
      throw new IllegalArgumentException("the window is empty; a whole day is 00:00-24:00");
    }
    return new MaintenanceWindow(
        parts.group(1) == null || parts.group(1).equalsIgnoreCase("daily")
            ? EnumSet.allOf(DayOfWeek.class)
            : parseDays(parts.group(1)),
        start,
        length.isNegative() ? length.plus(DAY) : length,
        parts.group(4) == null ? ZoneOffset.UTC : parseZone(parts.group(4)));
  }

  /** Like {@link #parse}, for a property that is empty if no window is set. */
  public static Optional<MaintenanceWindow> ifSet(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(parse(text));
  }

  /** Whether the window is open at the given time. The closing time is exclusive. */
  public boolean contains(Instant time) {
    LocalDate today = LocalDate.ofInstant(time, zone);
    return Stream.of(today.minusDays(1), today)
        .filter(day -> days.contains(day.getDayOfWeek()))
        .anyMatch(day -> containsFrom(day, time));
  }

  private boolean containsFrom(LocalDate day, Instant time) {
    // If daylight saving time skips the opening time, atZone delays it by the skipped interval.
    LocalDateTime opens = day.atStartOfDay().plus(start).atZone(zone).toLocalDateTime();
    return !time.isBefore(opens.atZone(zone).toInstant())
        && time.isBefore(opens.plus(length).atZone(zone).toInstant());
  }

  private static Duration time(String text) {
    int colon = text.indexOf(':');
    int minutes = Integer.parseInt(text.substring(colon + 1));
    Duration time = Duration.ofHours(Long.parseLong(text.substring(0, colon))).plusMinutes(minutes);
    if (minutes > 59 || time.compareTo(DAY) > 0) {
      throw new IllegalArgumentException(text + " is not a time from 00:00 to 24:00");
    }
    return time;
  }

  private static Set<DayOfWeek> parseDays(String text) {
    Set<DayOfWeek> days = EnumSet.noneOf(DayOfWeek.class);
    for (String range : text.replaceAll(" ?- ?", "-").split("[, ]", -1)) {
      String[] ends = range.split("-", 2);
      DayOfWeek last = parseDay(ends[ends.length - 1]);
      for (DayOfWeek day = parseDay(ends[0]); day != last; day = day.plus(1)) {
        days.add(day);
      }
      days.add(last);
    }
    return days;
  }

  private static DayOfWeek parseDay(String word) {
    return Stream.of(DayOfWeek.values())
        .filter(day -> word.length() >= 3 && day.name().startsWith(word.toUpperCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "'" + word + "' is not a day; use a list such as Sat,Sun or Mon-Fri"));
  }

  private static ZoneId parseZone(String word) {
    try {
      return ZoneId.of(
          ZoneId.getAvailableZoneIds().stream()
              .filter(word::equalsIgnoreCase)
              .findFirst()
              .orElse(word.toUpperCase(Locale.ROOT)));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "'" + word + "' is not a time zone; use one such as Europe/Berlin, UTC or +02:00", e);
    }
  }
}
