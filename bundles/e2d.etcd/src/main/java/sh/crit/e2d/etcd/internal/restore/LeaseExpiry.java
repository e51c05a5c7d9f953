package sh.crit.e2d.etcd.internal.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.changes.ChangesClient;
import sh.crit.e2d.etcd.internal.client.ChannelPool;
import sh.crit.e2d.etcd.internal.data.CorruptDataException;
import sh.crit.e2d.etcd.internal.data.bbolt.BoltBucket;
import sh.crit.e2d.etcd.internal.data.bbolt.BoltFile;
import sh.crit.e2d.etcd.internal.data.wal.MalformedMessageException;
import sh.crit.e2d.etcd.internal.data.wal.MessageFields;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.files.FileErrors;
import sh.crit.e2d.spi.etcd.EtcdRestore.Order;
import sh.crit.e2d.spi.etcd.EtcdRestore.Pace;

/**
 * Restores a database without the leases that have expired since it was backed up: a scratch etcd
 * revokes them, together with their keys.
 *
 * <p>Every founder of a cluster does this by itself, and all must end with the same revisions. So
 * the leases are revoked in the order of their IDs, and the result is only used if exactly these
 * are missing: a lease that expired by itself would have taken a revision out of this order.
 */
final class LeaseExpiry {
  private static final Logger LOGGER = LoggerFactory.getLogger(LeaseExpiry.class);
  private static final String OPERATION = "etcd.restore";
  private static final String MARK = ".e2d-ageing";
  private static final int ATTEMPTS = 3;

  private final ScratchRunner scratches;
  private final MemberRestorer restorer;

  LeaseExpiry(ScratchRunner scratches, MemberRestorer restorer) {
    this.scratches = scratches;
    this.restorer = restorer;
  }

  /** See {@link sh.crit.e2d.spi.etcd.EtcdRestore#restore}. */
  void restore(Order order) throws E2dException {
    boolean aged = order.age().compareTo(Duration.ZERO) > 0;
    Leases stored = aged ? leases(order.database()) : Leases.NONE;
    List<Long> expired = stored.grantedAtMost(order.age());
    if (expired.isEmpty()) {
      restorer.restore(order);
      return;
    }
    Leases remaining = stored.without(expired);
    for (int attempt = 1; !restored(order, expired, remaining, pace(attempt)); attempt++) {
      if (attempt == ATTEMPTS) {
        throw new E2dException(
            ErrorCode.FAILED,
            OPERATION,
            order.database().toString(),
            "leases of "
                + order.database()
                + " expired before they were revoked, "
                + ATTEMPTS
                + " times");
      }
    }
    LOGGER
        .atInfo()
        .addKeyValue("database", order.database())
        .addKeyValue("age", order.age())
        .addKeyValue("revoked", expired.size())
        .addKeyValue("remaining", remaining.seconds().size())
        .log("leases have expired since the backup; they and their keys are not restored");
  }

  /** A large database takes longer to load, and a lease to revoke, than short leases last. */
  private static Pace pace(int attempt) {
    return attempt < ATTEMPTS ? Pace.USUAL : Pace.PATIENT;
  }

  /** Returns false when another lease has expired meanwhile, so that the result cannot be used. */
  private boolean restored(Order order, List<Long> expired, Leases remaining, Pace pace)
      throws E2dException {
    Path into = order.into().toAbsolutePath().normalize();
    Path workDir = into.resolveSibling(into.getFileName() + MARK);
    try (ScratchHandle scratch = scratches.run(order.database(), order.hashed(), workDir, pace)) {
      if (!revoked(scratch.endpoint(), expired, pace)) {
        return false;
      }
      Path database = scratch.finish();
      if (!leases(database).equals(remaining)) {
        return false;
      }
      restorer.restore(
          new Order(
              database,
              false,
              order.into(),
              order.name(),
              order.founders(),
              order.token(),
              order.bumpRevision()));
      return true;
    }
  }

  private static boolean revoked(String endpoint, List<Long> expired, Pace pace)
      throws E2dException {
    try (ChannelPool channels = new ChannelPool(PemFiles.NONE)) {
      new ChangesClient(channels).revoke(endpoint, expired, ScratchHandle.NO_DEADLINE);
      return true;
    } catch (E2dException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw new E2dException(ErrorCode.CANCELLED, OPERATION, endpoint, e.getMessage(), e);
      }
      if (e.code() != ErrorCode.NOT_FOUND && pace == Pace.PATIENT) {
        throw e;
      }
      LOGGER.debug("a lease expired before it was revoked, or that took too long", e);
      return false;
    }
  }

  private static Leases leases(Path database) throws E2dException {
    try {
      return Leases.of(database);
    } catch (CorruptDataException e) {
      throw new E2dException(
          ErrorCode.SNAPSHOT_DAMAGED, OPERATION, database.toString(), e.getMessage(), e);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.STORAGE_UNUSABLE,
          OPERATION,
          database.toString(),
          database + " cannot be read: " + FileErrors.reason(e),
          e);
    }
  }

  /**
   * The leases in a database.
   *
   * @param seconds the granted time to live by ID
   */
  private record Leases(SortedMap<Long, Long> seconds) {
    /** The leases of a database that has none. */
    static final Leases NONE = new Leases(new TreeMap<>());

    private static final int TTL = 2;

    Leases {
      seconds = Collections.unmodifiableSortedMap(new TreeMap<>(seconds));
    }

    /** Reads the leases from a database that no etcd uses. */
    static Leases of(Path database) throws IOException, CorruptDataException {
      SortedMap<Long, Long> seconds = new TreeMap<>();
      try (BoltFile file = BoltFile.open(database)) {
        Optional<BoltBucket> bucket = file.root().bucket("lease");
        if (bucket.isPresent()) {
          bucket
              .get()
              .forEach((key, value) -> seconds.put(id(database, key), ttl(database, value)));
        }
      }
      return new Leases(seconds);
    }

    private static long id(Path database, byte[] key) throws CorruptDataException {
      if (key.length != Long.BYTES) {
        throw new CorruptDataException(database, "has a lease without an ID");
      }
      return ByteBuffer.wrap(key).getLong();
    }

    private static long ttl(Path database, byte[] lease) throws CorruptDataException {
      try {
        return new MessageFields(lease).number(TTL);
      } catch (MalformedMessageException e) {
        throw new CorruptDataException(database, "has an unreadable lease: " + e.getMessage());
      }
    }

    /** Returns the IDs of the leases whose time to live was at most this, in ascending order. */
    List<Long> grantedAtMost(Duration time) {
      return seconds.entrySet().stream()
          .filter(lease -> Duration.ofSeconds(lease.getValue()).compareTo(time) <= 0)
          .map(Map.Entry::getKey)
          .toList();
    }

    /** Returns the remaining leases without some of them. */
    Leases without(List<Long> ids) {
      SortedMap<Long, Long> remaining = new TreeMap<>(seconds);
      remaining.keySet().removeAll(ids);
      return new Leases(remaining);
    }
  }
}
