package sh.crit.e2d.db.internal.txn;

import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import java.util.List;
import java.util.zip.CRC32;

/** Computes a checksum of stored rows. The checksum can be updated incrementally. */
public final class RowChecksum {
  private RowChecksum() {}

  public static long of(List<KeyValue> rows) {
    return rows.stream().mapToLong(RowChecksum::hash).sum();
  }

  /**
   * Returns the amount by which a watch event changes the checksum. If the event's previous value
   * was compacted, the checksum becomes wrong, so that its next check fails and the rows are
   * reloaded.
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
