package sh.crit.e2d.common.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the times that operators type. */
public final class TypedTime {
  private static final Pattern AGE_PART = Pattern.compile("(\\d{1,8}) ?([smhd])(?:(?<=m)in)?");
  private static final Pattern AGE = Pattern.compile("(?:" + AGE_PART + "){1,4}(?: ago)?");
  private static final Map<String, ChronoUnit> UNITS =
      Map.of(
          "s",
          ChronoUnit.SECONDS,
          "m",
          ChronoUnit.MINUTES,
          "h",
          ChronoUnit.HOURS,
          "d",
          ChronoUnit.DAYS);

  private TypedTime() {}

  /**
   * Whether the text has a date and a UTC offset, so that its meaning does not depend on where or
   * when it is parsed.
   */
  public static boolean hasOffset(String typed) {
    return typed.matches("(?i).*\\d[T ][\\d:.]+(Z|[+-][\\d:]+)");
  }

  /** Whether the operator has typed a revision in place of a time. */
  public static boolean isRevision(String typed) {
    return typed.matches("\\d{1,18}");
  }

  /**
   * Parses a time. A time of day means its most recent occurrence.
   *
   * @param now the current time, whose zone is used if the text specifies none
   * @throws IllegalArgumentException with a message for the operator
   */
  public static Instant parse(String typed, ZonedDateTime now) {
    if (typed.equals("now")) {
      return now.toInstant();
    }
    if (AGE.matcher(typed).matches()) {
      return now.toInstant()
          .minus(
              AGE_PART
                  .matcher(typed)
                  .results()
                  .map(part -> Duration.of(Long.parseLong(part.group(1)), UNITS.get(part.group(2))))
                  .reduce(Duration.ZERO, Duration::plus));
    }
    try {
      return typed.matches("\\d{1,2}:.*") ? ofDay(typed, now) : dated(typed, now.getZone());
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "\""
              + typed
              + "\" is not a time; specify an age like 10m or 1h30m, a time like 14:05 or"
              + " 2026-01-02T03:04:05Z, or a revision",
          e);
    }
  }

  private static Instant ofDay(String typed, ZonedDateTime now) {
    TemporalAccessor time =
        DateTimeFormatter.ISO_TIME.parse(typed.charAt(1) == ':' ? "0" + typed : typed);
    ZonedDateTime today =
        now.withZoneSameInstant(zone(time, now.getZone())).with(LocalTime.from(time));
    return (today.isAfter(now) ? today.minusDays(1) : today).toInstant();
  }

  private static Instant dated(String typed, ZoneId local) {
    if (hasOffset(typed)) {
      return OffsetDateTime.parse(typed.replace(' ', 'T')).toInstant();
    }
    TemporalAccessor time =
        DateTimeFormatter.ISO_DATE_TIME.parse(
            typed.contains(":") ? typed.replace(' ', 'T') : typed + "T00:00");
    return LocalDateTime.from(time).atZone(zone(time, local)).toInstant();
  }

  private static ZoneId zone(TemporalAccessor time, ZoneId local) {
    return Optional.ofNullable(time.query(TemporalQueries.zone())).orElse(local);
  }
}
