package sh.crit.e2d.keyspace.internal.deletions;

import java.util.Arrays;
import java.util.BitSet;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.KeyRecord;

/**
 * Remembers which keys have a lease, because etcd's record of a deletion does not show that. It
 * keeps hashes of the keys, in at most 5 MiB. Beyond 390,000 leased keys it mistakes some other
 * keys for leased ones, but it never misses a lease. Used by one thread.
 */
final class LeasedKeys {
  private static final int MAX_SLOTS = 1 << 19;
  private static final int OVERFLOW_BITS = 23;

  /** A hash table with linear probing, in which 0 is a free slot. */
  private long[] slots = new long[16];

  private int size;
  private long revision;

  /** Has a bit for each hash that could not be added because the table was full. */
  private BitSet overflow = new BitSet(0);

  /**
   * Processes the next record, and returns whether its key has a lease, or had one when it was
   * deleted.
   */
  boolean take(KeyRecord record) {
    revision = record.revision();
    if (record.lease() != 0) {
      add(hash(record.key()));
      return true;
    } else if (size == 0 && overflow.isEmpty()) {
      return false;
    }
    long hash = hash(record.key());
    return (remove(hash) || overflow.get(bit(hash))) && record.deletion();
  }

  /** Whether the table has been full, so that some keys may be mistaken for leased ones. */
  boolean isInexact() {
    return !overflow.isEmpty();
  }

  /** The revision of the last record that was processed. */
  long revision() {
    return revision;
  }

  private void add(long hash) {
    if (slots[slot(hash)] == hash) {
      return;
    }
    if (size >= MAX_SLOTS / 4 * 3) {
      if (overflow.isEmpty()) {
        overflow = new BitSet(1 << OVERFLOW_BITS);
      }
      overflow.set(bit(hash));
      return;
    }
    if (size >= slots.length / 4 * 3) {
      long[] previous = slots;
      slots = new long[2 * previous.length];
      Arrays.stream(previous).filter(each -> each != 0).forEach(each -> slots[slot(each)] = each);
    }
    slots[slot(hash)] = hash;
    size++;
  }

  /**
   * Removes a hash, and reinserts the hashes after the freed slot, because a search would stop at
   * the gap.
   */
  private boolean remove(long hash) {
    int freed = slot(hash);
    if (slots[freed] == 0) {
      return false;
    }
    slots[freed] = 0;
    size--;
    for (int i = wrapped(freed + 1); slots[i] != 0; i = wrapped(i + 1)) {
      long moved = slots[i];
      slots[i] = 0;
      slots[slot(moved)] = moved;
    }
    return true;
  }

  /** The slot that has this hash, or the free one where it belongs. */
  private int slot(long hash) {
    int i = wrapped((int) (hash >>> Integer.SIZE));
    while (slots[i] != 0 && slots[i] != hash) {
      i = wrapped(i + 1);
    }
    return i;
  }

  private int wrapped(int index) {
    return index & (slots.length - 1);
  }

  private static int bit(long hash) {
    return (int) (hash >>> (Long.SIZE - OVERFLOW_BITS));
  }

  /** FNV-1a, plus a final multiplication that lets the last byte affect the upper bits. */
  private static long hash(Bytes key) {
    long hash = 0xcbf29ce484222325L;
    for (byte b : key.toArray()) {
      hash = (hash ^ (b & 0xff)) * 0x100000001b3L;
    }
    return ((hash ^ (hash >>> Integer.SIZE)) * 0x9e3779b97f4a7c15L) | 1;
  }
}
