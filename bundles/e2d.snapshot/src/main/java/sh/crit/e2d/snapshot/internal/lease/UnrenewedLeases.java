package sh.crit.e2d.snapshot.internal.lease;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.snapshot.internal.lease.LeaseRecord.Lease;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.spi.etcd.Bytes;
import sh.crit.e2d.spi.etcd.EtcdChanges;
import sh.crit.e2d.spi.etcd.KnownLeases;

/**
 * Finds the locks on long leases before their first renewal, which takes a third of their time.
 * Most such leases only let data expire, and must keep it when they gain keys or pass them on. Only
 * the names of its former keys tell whether a lease has done that, so those of the last look are in
 * a file, and the heap has a few numbers for each lease. One thread at a time.
 */
final class UnrenewedLeases implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(UnrenewedLeases.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** etcd is asked for so many keys at once. */
  private static final int ASKED = 64;

  private final EtcdChanges etcd;
  private final OwnMember member;
  private final Path spool;
  private final MessageDigest sha256 = Sha256.begin();
  private volatile Optional<KeyFile> lastFile = Optional.empty();

  /** The leases that have been seen with keys, as they were at the last look. */
  private Map<Long, Held> last = Map.of();

  /** The keys of a lease at one look. */
  private static final class Held {
    long position;
    int count;
    long fingerprint;
    boolean hasLock;

    /** A revision by which they existed. */
    long revision;
  }

  UnrenewedLeases(EtcdChanges etcd, OwnMember member, Path spool) {
    this.etcd = etcd;
    this.member = member;
    this.spool = spool;
  }

  /** Reads the keys of these leases, and returns what to record for them. */
  Map<Long, Long> look(List<Lease> leases) throws E2dException {
    Map<Long, Long> prints = new HashMap<>();
    Map<Long, Held> next = new HashMap<>();
    Optional<KeyFile> unused = Optional.empty();
    try {
      Optional<KeyFile> file = leases.isEmpty() ? unused : Optional.of(new KeyFile(spool));
      unused = file;
      for (Lease lease : leases) {
        Held now = read(lease.id(), file.orElseThrow());
        if (now.count > 0 || last.containsKey(lease.id())) {
          prints.put(lease.id(), toRecord(lease, now, file.orElseThrow()));
          next.put(lease.id(), now);
        }
      }
      unused = lastFile;
      lastFile = file;
      last = next;
    } catch (IOException | UncheckedIOException e) {
      // The renewals and the other locks are still worth recording.
      LOG.warn(
          "the keys of leases cannot be kept in {}, so a restore may bring back a lock that was released before its lease was first renewed: {}",
          spool,
          e.getMessage());
    } finally {
      unused.ifPresent(KeyFile::close);
    }
    return prints;
  }

  private Held read(long lease, KeyFile file) throws E2dException {
    Held held = new Held();
    held.position = file.end();
    held.revision =
        etcd.leasedKeys(
            member.endpoint(),
            lease,
            key -> {
              byte[] name = key.toArray();
              file.add(key);
              held.count++;
              held.fingerprint += KnownLeases.share(sha256, name);
              held.hasLock |= isLock(name, lease);
            },
            DEADLINE);
    return held;
  }

  /**
   * etcd's own locks and elections name their keys after the lease. A short ID was chosen by a
   * client, and numbered data may end with it by chance.
   */
  private static boolean isLock(byte[] key, long lease) {
    return lease >>> Integer.SIZE != 0
        && new String(key, StandardCharsets.ISO_8859_1).endsWith("/" + Long.toHexString(lease));
  }

  private long toRecord(Lease lease, Held now, KeyFile file) throws E2dException, IOException {
    if (now.hasLock) {
      return now.fingerprint;
    }
    if (lease.keys() == LeaseRecord.PASSED_ON || hasPassedOn(lease.id(), now, file)) {
      return LeaseRecord.PASSED_ON;
    }
    return now.count == 0 ? LeaseRecord.EMPTIED : KnownLeases.ANY_KEYS;
  }

  /** Whether a key has left the lease since the last look without being deleted. */
  private boolean hasPassedOn(long lease, Held now, KeyFile file) throws E2dException, IOException {
    Held before = last.get(lease);
    if (before == null || before.count == 0 || before.fingerprint == now.fingerprint) {
      return false;
    }
    long[] staying = sortedShares(file.from(now.position), now.count);
    KeyFile.Cursor keys = lastFile.orElseThrow().from(before.position);
    List<Bytes> gone = new ArrayList<>();
    for (int left = before.count; left > 0; left--) {
      byte[] key = keys.next();
      if (Arrays.binarySearch(staying, KnownLeases.share(sha256, key)) < 0) {
        gone.add(Bytes.of(key));
      }
      if (gone.size() == ASKED || (left == 1 && !gone.isEmpty())) {
        if (etcd.anyExistsSince(member.endpoint(), gone, before.revision, DEADLINE)) {
          return true;
        }
        gone.clear();
      }
    }
    return false;
  }

  private long[] sortedShares(KeyFile.Cursor keys, int count) throws IOException {
    long[] shares = new long[count];
    for (int i = 0; i < count; i++) {
      shares[i] = KnownLeases.share(sha256, keys.next());
    }
    Arrays.sort(shares);
    return shares;
  }

  /** Frees the file. Any thread may call this. */
  @Override
  public void close() {
    lastFile.ifPresent(KeyFile::close);
  }
}
