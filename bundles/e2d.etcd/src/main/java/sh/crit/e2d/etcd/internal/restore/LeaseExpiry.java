package sh.crit.e2d.etcd.internal.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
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
import sh.crit.e2d.etcd.internal.writer.DirectWriter;
import sh.crit.e2d.files.FileErrors;
import sh.crit.e2d.spi.etcd.DatabaseWriter.OldRevisions;
import sh.crit.e2d.spi.etcd.EtcdRestore.Order;
import sh.crit.e2d.spi.etcd.EtcdRestore.Pace;

/**
 * Restores a database without the leases that have expired since it was backed up, and without
 * their keys. A new database is written for that. In one that the writer does not know, a scratch
 * etcd revokes them.
 *
 * <p>Every founder of a cluster does this by itself, and all must end with the same revisions. So
 * the leases are revoked in the order of their IDs, and a scratch etcd's result is only used if
 * exactly these are missing: a lease that expired by itself would have taken a revision out of this
 * order.
 */
final class LeaseExpiry {
  private static final Logger LOGGER = LoggerFactory.getLogger(LeaseExpiry.class);
  private static final String OPERATION = "etcd.restore";
  private static final String MARK = ".e2d-ageing";
  private static final int ATTEMPTS = 3;

  /** The field of etcd's message Lease. */
  private static final int TTL = 2;

  private final ScratchRunner scratches;
  private final MemberRestorer restorer;
  private final WriterChoice writers;

  LeaseExpiry(ScratchRunner scratches, MemberRestorer restorer, WriterChoice writers) {
    this.writers = writers;
    this.scratches = scratches;
    this.restorer = restorer;
  }

  /** See {@link sh.crit.e2d.spi.etcd.EtcdRestore#restore}. */
  void restore(Order order) throws E2dException {
    LongAdder expired = new LongAdder();
    LongAdder remaining = new LongAdder();
    if (order.age().compareTo(Duration.ZERO) > 0) {
      read(
          order.database(),
          (id, ttl) -> (hasExpired(ttl, order) ? expired : remaining).increment());
    }
    if (expired.sum() == 0) {
      restorer.restore(order);
      return;
    }
    // Only etcd's tool checks the hash, which it does before a scratch etcd starts.
    if (order.hashed() || !restoredByWriter(order)) {
      restoreByEtcd(order);
    }
    LOGGER
        .atInfo()
        .addKeyValue("database", order.database())
        .addKeyValue("age", order.age())
        .addKeyValue("revoked", expired.sum())
        .addKeyValue("remaining", remaining.sum())
        .log("leases have expired since the backup; they and their keys are not restored");
  }

  private static boolean hasExpired(long ttlSeconds, Order order) {
    return ttlSeconds <= order.age().toSeconds();
  }

  /** Returns false if the writer does not know the database. */
  private boolean restoredByWriter(Order order) throws E2dException {
    Path workDir = workDir(order);
    try (RestoreDirectory temporary = RestoreDirectory.beside(workDir)) {
      // Founders may have different quotas, so none decides whether old revisions stay.
      OldRevisions old = restorer.bumps(order) ? OldRevisions.DROP : OldRevisions.KEEP_IF_ROOM;
      Optional<DirectWriter> known =
          writers.open(order.database(), workDir.getParent(), Long.MAX_VALUE, false, share -> {});
      if (known.isEmpty()) {
        return false;
      }
      try (DirectWriter writer = known.get()) {
        writer.expire(order.age());
        writer.finish(temporary.product(), old, share -> {});
      }
      restoreFrom(temporary.product(), order);
      return true;
    } catch (InterruptedException e) {
      throw MemberRestorer.cancelled(order.into(), e);
    } catch (IOException e) {
      throw unusable(workDir, "cannot be created", e);
    }
  }

  private static Path workDir(Order order) {
    Path into = order.into().toAbsolutePath().normalize();
    return into.resolveSibling(into.getFileName() + MARK);
  }

  private void restoreFrom(Path database, Order order) throws E2dException {
    restorer.restore(
        new Order(
            database,
            false,
            order.into(),
            order.name(),
            order.founders(),
            order.token(),
            order.bumpRevision()));
  }

  private void restoreByEtcd(Order order) throws E2dException {
    SortedMap<Long, Long> expired = new TreeMap<>();
    Map<Long, Long> remaining = new HashMap<>();
    read(
        order.database(), (id, ttl) -> (hasExpired(ttl, order) ? expired : remaining).put(id, ttl));
    List<Long> ids = List.copyOf(expired.keySet());
    for (int attempt = 1; !restored(order, ids, remaining, pace(attempt)); attempt++) {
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
  }

  /** A large database takes longer to load, and a lease to revoke, than short leases last. */
  private static Pace pace(int attempt) {
    return attempt < ATTEMPTS ? Pace.USUAL : Pace.PATIENT;
  }

  /** Returns false when another lease has expired meanwhile, so that the result cannot be used. */
  private boolean restored(Order order, List<Long> expired, Map<Long, Long> remaining, Pace pace)
      throws E2dException {
    try (ScratchHandle scratch =
        scratches.run(order.database(), order.hashed(), workDir(order), pace)) {
      if (!revoked(scratch.endpoint(), expired, pace)) {
        return false;
      }
      Path database = scratch.finish();
      Map<Long, Long> left = new HashMap<>();
      read(database, left::put);
      if (!left.equals(remaining)) {
        return false;
      }
      restoreFrom(database, order);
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

  /** Passes on the ID and the granted seconds of each lease in a database that no etcd uses. */
  private static void read(Path database, BiConsumer<Long, Long> leases) throws E2dException {
    try (BoltFile file = BoltFile.open(database)) {
      Optional<BoltBucket> bucket = file.root().bucket("lease");
      if (bucket.isPresent()) {
        bucket
            .get()
            .forEach((key, value) -> leases.accept(id(database, key), ttl(database, value)));
      }
    } catch (CorruptDataException e) {
      throw new E2dException(
          ErrorCode.SNAPSHOT_DAMAGED, OPERATION, database.toString(), e.getMessage(), e);
    } catch (IOException e) {
      throw unusable(database, "cannot be read", e);
    }
  }

  private static E2dException unusable(Path path, String what, IOException e) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        OPERATION,
        path.toString(),
        path + " " + what + ": " + FileErrors.reason(e),
        e);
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
}
