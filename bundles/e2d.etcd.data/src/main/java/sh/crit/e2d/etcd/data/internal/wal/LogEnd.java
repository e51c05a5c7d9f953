package sh.crit.e2d.etcd.data.internal.wal;

/**
 * Where and how a log ends.
 *
 * @param segment the last segment
 * @param offset after its last complete record, in bytes
 * @param crc the running checksum there
 * @param torn whether a half-written record follows
 * @param state the last hard state
 * @param lastEntry the index of the last entry, 0 if the segments have none
 * @param snapshotAhead whether there is a record of a snapshot beyond the commit index; such a
 *     snapshot was received, but not put in place
 */
public record LogEnd(
    Segment segment,
    long offset,
    int crc,
    boolean torn,
    HardState state,
    long lastEntry,
    boolean snapshotAhead) {}
