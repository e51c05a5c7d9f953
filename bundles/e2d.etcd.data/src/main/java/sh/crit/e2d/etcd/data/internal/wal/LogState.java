package sh.crit.e2d.etcd.data.internal.wal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import sh.crit.e2d.common.bbolt.CorruptDataException;

/** The state of a log after the records that were read so far. */
final class LogState {
  private final Segment first;
  private final Predicate<LogEntry> keep;
  private final List<LogEntry> kept = new ArrayList<>();
  private final List<LogSnapshot> snapshots = new ArrayList<>();
  private byte[] metadata;
  private long term;
  private long lastTerm;
  private long lastIndex;
  private long lastEntry;
  private HardState state = HardState.NONE;

  /**
   * Starts with an empty state.
   *
   * @param first the oldest segment, whose file name gives the index at which the log starts
   * @param keep selects the entries to include in the summary
   */
  LogState(Segment first, Predicate<LogEntry> keep) {
    this.first = first;
    this.keep = keep;
    this.lastIndex = first.firstIndex() - 1;
  }

  void accept(Segment segment, WalFrame.Content found)
      throws MalformedMessageException, CorruptDataException {
    if (found.type() == RecordHeader.METADATA) {
      acceptMetadata(segment, found);
    } else if (found.type() == RecordHeader.ENTRY) {
      acceptEntry(segment, found, LogEntry.parse(found.data()));
    } else if (found.type() == RecordHeader.STATE) {
      state = HardState.parse(found.data());
      term = Math.max(term, state.term());
    } else if (found.type() == RecordHeader.SNAPSHOT) {
      acceptSnapshot(LogSnapshot.parse(found.data()));
    } else if (found.type() != RecordHeader.CRC) {
      throw corrupt(segment, found, "is of unknown type " + found.type());
    }
  }

  private void acceptMetadata(Segment segment, WalFrame.Content found) throws CorruptDataException {
    if (metadata != null && !Arrays.equals(metadata, found.data())) {
      throw corrupt(segment, found, "names another member or cluster than earlier records");
    }
    metadata = found.data();
  }

  /**
   * Adds an entry. It replaces any entries from its index on, because a leader may overwrite
   * uncommitted entries.
   */
  private void acceptEntry(Segment segment, WalFrame.Content found, LogEntry entry)
      throws CorruptDataException {
    if (entry.index() > Math.max(lastIndex, 0) + 1) {
      throw corrupt(
          segment,
          found,
          "has entry " + entry.index() + ", but the entry before it is " + lastIndex);
    }
    while (!kept.isEmpty() && kept.get(kept.size() - 1).index() >= entry.index()) {
      kept.remove(kept.size() - 1);
    }
    if (keep.test(entry)) {
      kept.add(entry);
    }
    lastEntry = entry.index();
    lastIndex = entry.index();
    lastTerm = entry.term();
    term = Math.max(term, entry.term());
  }

  private void acceptSnapshot(LogSnapshot snapshot) {
    snapshots.add(snapshot);
    if (snapshot.index() >= lastIndex) {
      lastIndex = snapshot.index();
      lastTerm = snapshot.term();
    }
    term = Math.max(term, snapshot.term());
  }

  /**
   * Returns the summary of the log. The member and cluster IDs come from the log's protobuf message
   * {@code Metadata{1: member, 2: cluster}}.
   *
   * @param last the newest segment
   * @param offset the byte offset at which that segment's records end
   * @param crc the running checksum at that offset
   * @param torn whether a half-written record follows
   */
  LogSummary summary(Segment last, long offset, int crc, boolean torn) throws CorruptDataException {
    if (metadata == null) {
      throw new CorruptDataException(first.file(), "the log does not name its member");
    }
    long member;
    long cluster;
    try {
      MessageFields fields = new MessageFields(metadata);
      member = fields.number(1);
      cluster = fields.number(2);
    } catch (MalformedMessageException e) {
      throw new CorruptDataException(first.file(), "unreadable metadata: " + e.getMessage());
    }
    List<LogSnapshot> decided =
        snapshots.stream().filter(s -> s.index() <= state.commit()).toList();
    boolean ahead = decided.size() < snapshots.size();
    LogEnd end = new LogEnd(last, offset, crc, torn, state, lastEntry, ahead);
    return new LogSummary(
        member, cluster, term, lastTerm, Math.max(lastIndex, 0), decided, kept, end);
  }

  private static CorruptDataException corrupt(
      Segment segment, WalFrame.Content found, String problem) {
    return new CorruptDataException(
        segment.file(), "the record at offset " + found.offset() + " " + problem);
  }
}
