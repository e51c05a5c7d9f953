package sh.crit.e2d.etcd.data.internal.wal;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of the log.
 *
 * @param file its path
 * @param sequence counts the segments from 0
 * @param firstIndex the raft index of its first entry
 */
public record Segment(Path file, long sequence, long firstIndex) {
  private static final Pattern NAME = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{16})\\.wal");

  /** Parses a file name; empty for the other files that etcd keeps in the log's directory. */
  public static Optional<Segment> of(Path file) {
    Matcher name = NAME.matcher(file.getFileName().toString());
    return name.matches()
        ? Optional.of(
            new Segment(
                file,
                Long.parseUnsignedLong(name.group(1), 16),
                Long.parseUnsignedLong(name.group(2), 16)))
        : Optional.empty();
  }

  /** Whether this is the first segment of a log from which nothing was purged. */
  public boolean isFirst() {
    return sequence == 0;
  }
}
