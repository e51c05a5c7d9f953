package sh.crit.e2d.etcd.data.internal.wal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.List;

/** Appends requests as committed entries to the log of a temporary etcd. Not crash-safe. */
public final class RequestAppender {
  private RequestAppender() {}

  /** Appends the requests, and returns the index of the last new entry. */
  public static long append(LogSummary log, List<byte[]> requests) throws IOException {
    RollingCrc crc = new RollingCrc();
    crc.set(log.end().crc());
    long index = log.lastIndex();
    try (RandomAccessFile file = new RandomAccessFile(log.end().segment().file().toFile(), "rw")) {
      file.seek(log.end().offset());
      for (byte[] request : requests) {
        file.write(
            StateAppender.frame(crc, RecordHeader.ENTRY, entry(log.term(), ++index, request)));
      }
      HardState committed = log.end().state().committedUpTo(index, log.term());
      file.write(StateAppender.frame(crc, RecordHeader.STATE, committed.bytes()));
    }
    return index;
  }

  static byte[] entry(long term, long index, byte[] request) throws IOException {
    return new MessageBuilder()
        .number(1, LogEntry.NORMAL)
        .number(2, term)
        .number(3, index)
        .bytes(4, request)
        .build();
  }
}
