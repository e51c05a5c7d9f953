package sh.crit.e2d.internal.etcd.data;

import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;

/**
 * One change of one key as etcd stores it, without the value. For a deletion, etcd stores only the
 * position and the key, so the numeric fields are 0.
 *
 * @param created the revision that created the key
 * @param version 1 if this change created the key, and one more for each later change
 * @param lease the ID of the key's lease; 0 for none
 * @param valueSize the size of the value in bytes
 */
public record KeyRecord(
    Position position,
    Bytes key,
    boolean deletion,
    long created,
    long version,
    long lease,
    int valueSize) {

  public long revision() {
    return position.revision();
  }

  /** Returns the bytes of key and value together. */
  public long size() {
    return (long) key.size() + valueSize;
  }
}
