package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import java.util.List;
import java.util.zip.CRC32;

/** Computes a checksum of stored rows that can be updated with each change. */
public final class RowChecksum {
  private RowChecksum() {}

  public static long of(List<KeyValue> rows) {
    return rows.stream().mapToLong(RowChecksum::hash).sum();
  }

  /**
   * Returns the amount by which an event changes the checksum. If the event's previous value was
   * compacted, the next comparison fails and the rows are loaded again.
   */
  public static long difference(Event event) {
    return (event.getType() == EventType.PUT ? hash(event.getKv()) : 0)
        - (event.hasPrevKv() ? hash(event.getPrevKv()) : 0);
  }

  private static long hash(KeyValue row) {
    CRC32 crc = new CRC32();
    crc.update(row.getKey().asReadOnlyByteBuffer());
    crc.update(row.getValue().asReadOnlyByteBuffer());
    return (row.getModRevision() << Integer.SIZE) | crc.getValue();
  }
}
