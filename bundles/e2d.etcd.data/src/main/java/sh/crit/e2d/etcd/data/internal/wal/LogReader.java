package sh.crit.e2d.etcd.data.internal.wal;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import sh.crit.e2d.common.bbolt.CorruptDataException;

/**
 * Reads a whole write-ahead log. It holds only one record in memory at a time, plus the entries
 * that the caller asks to keep.
 */
public final class LogReader {
  private LogReader() {}

  /**
   * Reads all segments. Like etcd, it ignores a half-written record at the end.
   *
   * @param segments the log's files in order, at least one
   * @param keep selects the entries to include in the summary
   * @throws CorruptDataException if etcd would refuse the log
   * @throws IOException if a segment cannot be read
   */
  public static LogSummary read(List<Segment> segments, Predicate<LogEntry> keep)
      throws IOException, CorruptDataException {
    checkSequence(segments);
    RollingCrc crc = new RollingCrc();
    LogState state = new LogState(segments.get(0), keep);
    Segment last = segments.get(segments.size() - 1);
    WalFrame end = new WalFrame.End(0);
    for (Segment segment : segments) {
      end = readSegment(segment, crc, segment.equals(last), state);
    }
    return end instanceof WalFrame.Torn torn
        ? state.summary(last, torn.offset(), crc.value(), true)
        : state.summary(last, ((WalFrame.End) end).offset(), crc.value(), false);
  }

  /** Reads a segment's records into {@code state}, and returns how the segment ends. */
  private static WalFrame readSegment(Segment segment, RollingCrc crc, boolean last, LogState state)
      throws IOException, CorruptDataException {
    try (SegmentReader reader = new SegmentReader(segment.file(), crc, last)) {
      WalFrame frame = reader.next();
      for (; frame instanceof WalFrame.Content found; frame = reader.next()) {
        try {
          state.accept(segment, found);
        } catch (MalformedMessageException e) {
          throw new CorruptDataException(
              segment.file(),
              "the record at offset " + found.offset() + " cannot be read: " + e.getMessage());
        }
      }
      return frame;
    }
  }

  private static void checkSequence(List<Segment> segments) throws CorruptDataException {
    for (int i = 1; i < segments.size(); i++) {
      Segment segment = segments.get(i);
      long expected = segments.get(i - 1).sequence() + 1;
      if (segment.sequence() != expected) {
        throw new CorruptDataException(
            segment.file(), String.format("the segment %016x before it is missing", expected));
      }
    }
  }
}
