package sh.crit.e2d.etcd.data.internal.wal;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One file of etcd's write-ahead log.
 *
 * @param file the file's path
 * @param sequence the segment's sequence number, starting at 0
 * @param firstIndex the Raft index of the segment's first entry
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

  /** Whether this is the first segment that etcd ever wrote for this log. */
  public boolean isFirst() {
    return sequence == 0;
  }
}
