package sh.crit.e2d.etcd.restore.internal.writer;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BucketWriter;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;

/**
 * The leases of the backup, and those that were granted for the changes after the backup.
 *
 * <p>The changes do not record when a lease expires, so leases remain after their keys are deleted.
 * e2d 1.1.0 also keeps them when it replays changes, and all initial members of a cluster need the
 * same leases.
 *
 * <p>If the changes have used more than 100,000 leases, those without keys are left out, unless
 * they are known to be alive.
 */
final class LeaseIndex {
  /**
   * If more leases than this were granted, those without keys are left out. Clients may use a new
   * lease for each write, and together these would fill the quota.
   */
  static final int MAX_GRANTED = 100_000;

  private static final int SECONDS = 0;
  private static final int STATE = 1;
  private static final int KEYS = 2;

  /**
   * The states of a lease: STORED if unchanged from the backup, GRANTED if added or changed since.
   */
  private static final int STORED = 1;

  private static final int GRANTED = 2;

  /** The TTL that marks a lease that is not restored. */
  private static final long ENDED = -1;

  /** The fields of etcd's message Lease. */
  private static final int ID_FIELD = 1;

  private static final int TTL_FIELD = 2;

  private final WorkFiles files;
  private final DiskTable table;
  private long granted;

  /** Maps the ID of a revoked lease to the ID of the new lease that takes over its keys. */
  private final Map<Long, Long> heirs = new HashMap<>();

  LeaseIndex(WorkFiles files) throws IOException {
    this.files = files;
    table = new DiskTable(files, KEYS + 1);
  }

  /**
   * Indexes a lease of the backup, as an {@link EntrySink} receives it. Returns false if its format
   * is unknown.
   */
  boolean load(byte[] bytes, int at, int keyLength, int valueLength) throws IOException {
    try {
      MessageFields lease =
          new MessageFields(
              Arrays.copyOfRange(bytes, at + keyLength, at + keyLength + valueLength));
      long id = lease.number(ID_FIELD);
      if (id == 0 || keyLength != Long.BYTES || id != ByteBuffer.wrap(bytes).getLong(at)) {
        return false;
      }
      add(id, lease.number(TTL_FIELD), STORED);
      return true;
    } catch (MalformedMessageException e) {
      return false;
    }
  }

  void grant(long id, long seconds) throws IOException {
    if (!allows(id)) {
      add(id, seconds, GRANTED);
      granted++;
    }
  }

  /** Like {@link #grant}, but also sets the TTL of a lease that already exists. */
  void regrant(long id, long seconds) throws IOException {
    grant(id, seconds);
    if (is(id, row -> table.get(row, SECONDS) != seconds)) {
      add(id, seconds, GRANTED);
    }
  }

  private void add(long id, long seconds, int state) throws IOException {
    long row = table.findOrAdd(id, 0);
    table.set(row, SECONDS, seconds);
    table.set(row, STATE, state);
  }

  /**
   * Whether a key may have this lease ID: the lease exists, or the ID is 0, which means no lease.
   */
  boolean allows(long id) {
    return id == 0 || is(id, row -> true);
  }

  /** Decides which leases expire, and grants those that are known to be alive. */
  void age(KeyIndex keys, long seconds, KnownLeases known) throws IOException {
    findUsed(keys);
    Map<Long, Long> inherited = new HashMap<>();
    table.forEach(row -> {
      long ttl = table.get(row, SECONDS);
      long restored = known.restoredTtl(table.name(row), ttl, table.get(row, KEYS), seconds);
      OptionalLong heir = known.heir(table.name(row), ttl, table.get(row, KEYS));
      if (restored != 0 && heir.isPresent()) {
        heirs.put(table.name(row), heir.getAsLong());
        inherited.put(heir.getAsLong(), ttl);
        restored = 0;
      }
      if (restored == 0 || restored != ttl) {
        table.set(row, SECONDS, restored == 0 ? ENDED : restored);
        table.set(row, STATE, GRANTED);
      }
    });
    for (Map.Entry<Long, Long> heir : inherited.entrySet()) {
      add(heir.getKey(), heir.getValue(), GRANTED);
    }
    grantMissing(known);
  }

  void grantMissing(KnownLeases known) throws IOException {
    for (KnownLeases.Lease lease : known.alive()) {
      if (!allows(lease.id()) && heir(lease.id()) == 0) {
        add(lease.id(), lease.ttlSeconds(), GRANTED);
      }
    }
  }

  /** Returns the lease that takes over the keys of a removed lease; 0 if the keys are deleted. */
  long heir(long id) {
    return heirs.getOrDefault(id, 0L);
  }

  boolean hasEnded(long id) {
    return is(id, row -> table.get(row, SECONDS) == ENDED);
  }

  /** Removes the expired leases, and returns their number. */
  long removeEnded() {
    long before = table.size();
    table.removeIf(row -> table.get(row, SECONDS) == ENDED);
    return before - table.size();
  }

  /** Computes the fingerprint of each lease's keys, which is the sum of their hashes. */
  private void findUsed(KeyIndex keys) {
    table.forEach(row -> table.set(row, KEYS, 0));
    keys.forEachLease((id, share) -> {
      long row = table.find(id, 0);
      if (row != DiskTable.MISSING) {
        table.set(row, KEYS, table.get(row, KEYS) + share);
      }
    });
  }

  private boolean hasKeys(long row) {
    return table.get(row, KEYS) != 0;
  }

  private boolean is(long id, LongPredicate test) {
    long row = table.find(id, 0);
    return row != DiskTable.MISSING && test.test(row);
  }

  /** Removes the granted leases that have no keys, if more than MAX_GRANTED leases were granted. */
  void thinOut(KeyIndex keys) {
    if (granted > MAX_GRANTED) {
      findUsed(keys);
      table.removeIf(row -> table.get(row, STATE) == GRANTED && !hasKeys(row));
    }
  }

  /**
   * Writes the backup's remaining leases merged with the granted ones, in the order of their IDs.
   */
  void write(BoltBucket backup, BucketWriter out) throws IOException, CorruptDataException {
    LongPredicate stored = row -> table.get(row, STATE) == STORED;
    try (DiskQueue ids = new DiskQueue(files, table.size(), Long::compareUnsigned)) {
      table.forEach(row -> {
        if (!stored.test(row)) {
          ids.add(table.name(row));
        }
      });
      backup.passTo((bytes, at, key, value) -> {
        long next = ByteBuffer.wrap(bytes).getLong(at);
        while (!ids.isEmpty() && Long.compareUnsigned(ids.least(), next) < 0) {
          writeGranted(ids.removeLeast(), out);
        }
        if (is(next, stored)) {
          out.take(bytes, at, key, value);
        }
      });
      while (!ids.isEmpty()) {
        writeGranted(ids.removeLeast(), out);
      }
    }
  }

  private void writeGranted(long id, BucketWriter out) throws IOException {
    long seconds = table.get(table.find(id, 0), SECONDS);
    int length =
        CodedOutputStream.computeInt64Size(ID_FIELD, id)
            + CodedOutputStream.computeInt64Size(TTL_FIELD, seconds);
    byte[] entry = ByteBuffer.allocate(Long.BYTES + length).putLong(id).array();
    CodedOutputStream message = CodedOutputStream.newInstance(entry, Long.BYTES, length);
    message.writeInt64(ID_FIELD, id);
    message.writeInt64(TTL_FIELD, seconds);
    out.take(entry, 0, Long.BYTES, length);
  }
}
