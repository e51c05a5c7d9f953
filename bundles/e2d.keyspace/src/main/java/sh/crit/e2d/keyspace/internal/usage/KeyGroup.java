package sh.crit.e2d.keyspace.internal.usage;

import java.util.List;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

/** Totals of the database records (key changes) of one prefix, key or namespace. */
final class KeyGroup {
  final String name;
  long records;
  long bytes;
  long newKeys;
  long keys;
  long leasedKeys;
  long liveBytes;

  /**
   * An upper bound for how much of this group's weight is missing from the totals, because a full
   * {@link GroupTable} discarded the group earlier.
   */
  long forgotten;

  KeyGroup(String name) {
    this.name = name;
  }

  /** Counts a record. A record is live if it is the current state of its key. */
  void add(KeyRecord record, boolean live) {
    records++;
    bytes += record.size();
    newKeys += record.deletion() ? -1 : record.version() == 1 ? 1 : 0;
    if (live) {
      keys++;
      leasedKeys += record.lease() == 0 ? 0 : 1;
      liveBytes += record.size();
    }
  }

  long bytes() {
    return bytes;
  }

  long records() {
    return records;
  }

  /** Returns an unnamed group with the sums of this group minus those of the given parts. */
  KeyGroup without(List<KeyGroup> parts) {
    KeyGroup rest = new KeyGroup("");
    rest.include(this, 1);
    parts.forEach(part -> rest.include(part, -1));
    return rest;
  }

  private void include(KeyGroup other, int sign) {
    records += sign * other.records;
    bytes += sign * other.bytes;
    newKeys += sign * other.newKeys;
    keys += sign * other.keys;
    leasedKeys += sign * other.leasedKeys;
    liveBytes += sign * other.liveBytes;
  }
}
