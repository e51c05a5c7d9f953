package sh.crit.e2d.snapshot.internal.catalog;

import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The ID of a state that can be restored: a backup, or a revision that is reached by applying its
 * incremental backups.
 *
 * @param revision empty for the backup itself
 */
public record PointId(String id, OptionalLong revision) {
  private static final Pattern POINT = Pattern.compile("(.+)@(\\d{1,18})");

  /** Parses {@code ID} or {@code ID@REVISION}. */
  public static PointId parse(String text) {
    Matcher point = POINT.matcher(text);
    return point.matches()
        ? new PointId(point.group(1), OptionalLong.of(Long.parseLong(point.group(2))))
        : new PointId(text, OptionalLong.empty());
  }

  @Override
  public String toString() {
    return revision.isPresent() ? id + "@" + revision.getAsLong() : id;
  }
}
