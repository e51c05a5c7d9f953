package sh.crit.e2d.snapshot.internal.lease;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import sh.crit.e2d.internal.etcd.restore.KnownLeases;

/**
 * The leases of a cluster at one time. They are recorded because neither full nor incremental
 * backups show when a lease was renewed or revoked. All times are milliseconds since 1970.
 *
 * @param moments the most recent revisions, oldest first, each with the last time that the cluster
 *     was seen at that revision; the last entry gives the revision and time of this record
 * @param period the time until the next poll of the leases
 * @param leases the live leases, and the expired or revoked ones that a backup may still contain
 */
record LeaseRecord(long clusterId, List<Moment> moments, Duration period, List<Lease> leases) {
  /** The most leases in a record. Limits the heap that the record and its etcd requests need. */
  static final int MAX_LEASES = 100_000;

  static final int MAX_MOMENTS = 60;

  /**
   * A special {@code until} value in the stored format. It marks an extra entry that holds only the
   * {@code unrenewedKeys} of the next entry, and that looks like a lease which ended before any
   * revision.
   */
  private static final long PREFIX = -1;

  private static final byte[] MAGIC = "E2LEASE\n".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;

  record Moment(long revision, long millis) {}

  /**
   * One lease.
   *
   * @param deadline the latest time at which the lease expires, unless it is renewed after the next
   *     poll
   * @param since the revision at which the lease was first seen
   * @param until a revision by which the lease had expired or been revoked; 0 while it is alive
   * @param keys a fingerprint of the lease's keys; see {@link
   *     sh.crit.e2d.internal.etcd.restore.KnownLeases.Lease}
   * @param unrenewedKeys used instead of {@code keys} for a long lease that was never seen to be
   *     renewed
   */
  record Lease(
      long id,
      long ttlSeconds,
      long deadline,
      long since,
      long until,
      long keys,
      long unrenewedKeys) {

    Lease withKeys(long now) {
      return new Lease(id, ttlSeconds, deadline, since, until, now, KnownLeases.ANY_KEYS);
    }

    Lease withUnrenewedKeys(long now) {
      return new Lease(id, ttlSeconds, deadline, since, until, keys, now);
    }

    long ttlMillis() {
      return ttlSeconds * 1000;
    }

    boolean hasEnded() {
      return until != 0;
    }
  }

  LeaseRecord {
    moments = List.copyOf(moments);
    leases = List.copyOf(leases);
  }

  Moment last() {
    return moments.get(moments.size() - 1);
  }

  void writeTo(DataOutputStream out) throws IOException {
    out.write(MAGIC);
    out.writeInt(VERSION);
    out.writeLong(clusterId);
    out.writeLong(period.toMillis());
    out.writeInt(moments.size());
    for (Moment moment : moments) {
      out.writeLong(moment.revision());
      out.writeLong(moment.millis());
    }
    List<Lease> entries = new ArrayList<>();
    for (Lease lease : leases) {
      if (lease.unrenewedKeys() != KnownLeases.ANY_KEYS) {
        entries.add(
            new Lease(lease.id(), 0, 0, 0, PREFIX, lease.unrenewedKeys(), KnownLeases.ANY_KEYS));
      }
      entries.add(lease);
    }
    out.writeInt(entries.size());
    for (Lease lease : entries) {
      out.writeLong(lease.id());
      out.writeLong(lease.ttlSeconds());
      out.writeLong(lease.deadline());
      out.writeLong(lease.since());
      out.writeLong(lease.until());
      out.writeLong(lease.keys());
    }
  }

  /** Reads a record, which must be the whole content of the stream. */
  static LeaseRecord readFrom(DataInputStream in) throws IOException {
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC) || in.readInt() != VERSION) {
      throw new IOException("it is not a record of leases of a known version");
    }
    long clusterId = in.readLong();
    Duration period = Duration.ofMillis(in.readLong());
    List<Moment> moments = new ArrayList<>();
    for (int left = count(in, MAX_MOMENTS); left > 0; left--) {
      moments.add(new Moment(in.readLong(), in.readLong()));
    }
    List<Lease> leases = new ArrayList<>();
    long unrenewed = KnownLeases.ANY_KEYS;
    for (int left = count(in, 2 * MAX_LEASES); left > 0; left--) {
      Lease entry =
          new Lease(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              unrenewed);
      unrenewed = entry.until() == PREFIX ? entry.keys() : KnownLeases.ANY_KEYS;
      if (entry.until() != PREFIX) {
        leases.add(entry);
      }
    }
    if (moments.isEmpty() || in.read() >= 0) {
      throw new IOException("it has the wrong length");
    }
    return new LeaseRecord(clusterId, moments, period, leases);
  }

  private static int count(DataInputStream in, int most) throws IOException {
    int count = in.readInt();
    if (count < 0 || count > most) {
      throw new IOException("it has a wrong count");
    }
    return count;
  }
}
