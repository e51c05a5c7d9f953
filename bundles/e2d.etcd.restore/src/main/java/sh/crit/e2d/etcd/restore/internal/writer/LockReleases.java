package sh.crit.e2d.etcd.restore.internal.writer;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import sh.crit.e2d.common.bbolt.BoltBucket;
import sh.crit.e2d.common.bbolt.BoltFile;
import sh.crit.e2d.common.bbolt.CorruptDataException;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.etcd.data.internal.wal.MalformedMessageException;
import sh.crit.e2d.etcd.data.internal.wal.MessageBuilder;
import sh.crit.e2d.etcd.data.internal.wal.MessageFields;
import sh.crit.e2d.internal.etcd.restore.KnownLeases.Lease;

/**
 * Builds the Raft log entries that revoke the leases of locks after a recovery. They are needed if
 * a client has released a lock, but the recovered data lacks that write.
 */
final class LockReleases {
  /** Fields of etcd's message InternalRaftRequest. */
  private static final int PUT = 4;

  private static final int GRANT = 8;
  private static final int REVOKE = 9;
  private static final int ALARM = 10;
  private static final int HEADER = 100;

  /** Values in {@code AlarmRequest{1: action, 2: member, 3: kind}}. */
  private static final int DEACTIVATE = 2;

  private static final int NO_SPACE = 1;

  private final BoltFile file;
  private final KeyIndex keys;
  private final List<byte[]> requests = new ArrayList<>();

  private interface Records {
    void take(KeyRecords.Head head, boolean deletion) throws IOException;
  }

  private LockReleases(BoltFile file, KeyIndex keys) {
    this.file = file;
    this.keys = keys;
  }

  static List<byte[]> of(Path database, List<Lease> leases)
      throws IOException, CorruptDataException {
    if (leases.isEmpty()) {
      return List.of();
    }
    try (BoltFile file = BoltFile.open(database);
        WorkFiles work = new WorkFiles(database.getParent(), any -> FreeSpace.UNKNOWN, false)) {
      return new LockReleases(file, new KeyIndex(work)).release(leases);
    }
  }

  private List<byte[]> release(List<Lease> leases) throws IOException, CorruptDataException {
    read(keys::load);
    Map<Long, Long> prints = new HashMap<>();
    keys.forEachLease((lease, share) -> prints.merge(lease, share, Long::sum));
    moveKeys(leases, prints);
    for (Lease lease : leases) {
      long found = prints.getOrDefault(lease.id(), 0L);
      if (!lease.fits(found) || lease.isOutdated(found)) {
        add(REVOKE, new MessageBuilder().number(1, lease.id()));
        if (lease.livesWithoutKeys() && !lease.isOutdated(found)) {
          grant(lease.id(), lease.ttlSeconds());
        }
      }
    }
    return requests;
  }

  private void moveKeys(List<Lease> leases, Map<Long, Long> prints)
      throws IOException, CorruptDataException {
    Map<Long, Long> heirs = new HashMap<>();
    for (Lease lease : leases) {
      long found = prints.getOrDefault(lease.id(), 0L);
      if (found != 0 && lease.isOutdated(found)) {
        if (heirs.isEmpty()) {
          liftAlarmsOfSpace();
        }
        heirs.put(lease.id(), lease.heir(found));
        grant(lease.heir(found), lease.ttlSeconds());
      }
    }
    if (heirs.isEmpty()) {
      return;
    }
    LongPredicate latest = keys.latest();
    long[] number = {0};
    read((head, deletion) -> {
      if (latest.test(number[0]++) && heirs.containsKey(head.lease())) {
        // PutRequest{1: key, 3: lease, 5: ignore_value, which keeps the current value}
        add(
            PUT,
            new MessageBuilder()
                .bytes(1, head.key())
                .number(3, heirs.get(head.lease()))
                .number(5, 1));
      }
    });
  }

  /**
   * Disarms NOSPACE alarms. Otherwise etcd would refuse to move the keys, and would then delete
   * them with their lease. etcd raises the alarm again if the database is still too large.
   */
  private void liftAlarmsOfSpace() throws IOException, CorruptDataException {
    List<byte[]> alarms = new ArrayList<>();
    Optional<BoltBucket> bucket = file.root().bucket(BaseDatabase.ALARM);
    if (bucket.isPresent()) {
      bucket.get().forEach((key, value) -> alarms.add(key));
    }
    for (byte[] stored : alarms) {
      try {
        // AlarmMember{1: member, 2: kind}
        MessageFields alarm = new MessageFields(stored);
        if (alarm.number(2) == NO_SPACE) {
          add(
              ALARM,
              new MessageBuilder()
                  .number(1, DEACTIVATE)
                  .number(2, alarm.number(1))
                  .number(3, NO_SPACE));
        }
      } catch (MalformedMessageException e) {
        throw new IOException("an alarm cannot be read: " + e.getMessage(), e);
      }
    }
  }

  private void read(Records records) throws IOException, CorruptDataException {
    file.root()
        .bucket(BaseDatabase.KEY)
        .orElseThrow()
        .passTo((bytes, at, place, message) -> {
          Optional<KeyRecords.Head> head = KeyRecords.parse(bytes, at, place, message);
          if (head.isPresent()) {
            records.take(head.get(), KeyRecords.isDeletion(place));
          }
        });
  }

  private void grant(long lease, long seconds) throws IOException {
    add(GRANT, new MessageBuilder().number(1, seconds).number(2, lease));
  }

  /**
   * Adds a request as the user root, with the header {@code RequestHeader{2: user, 3: auth
   * revision}}.
   */
  private void add(int field, MessageBuilder request) throws IOException {
    byte[] header =
        new MessageBuilder()
            .bytes(2, "root".getBytes(StandardCharsets.UTF_8))
            .number(3, Long.MAX_VALUE)
            .build();
    requests.add(new MessageBuilder().bytes(field, request.build()).bytes(HEADER, header).build());
  }
}
