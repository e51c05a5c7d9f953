package sh.crit.e2d.etcd.data.internal.wal;

/**
 * Where and how a write-ahead log ends.
 *
 * @param segment the last segment
 * @param offset the byte offset after the segment's last complete record
 * @param crc the running checksum at that offset
 * @param torn whether a half-written record follows
 * @param state the last hard state
 * @param lastEntry the index of the last entry, 0 if the segments have none
 * @param snapshotAhead whether the log records a snapshot beyond the commit index; such a snapshot
 *     was received, but not installed
 */
public record LogEnd(
    Segment segment,
    long offset,
    int crc,
    boolean torn,
    HardState state,
    long lastEntry,
    boolean snapshotAhead) {}
