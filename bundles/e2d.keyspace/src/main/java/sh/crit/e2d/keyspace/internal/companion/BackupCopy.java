package sh.crit.e2d.keyspace.internal.companion;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.files.TemporaryFile;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.internal.snapshot.StoredHistory.FullBackup;

/**
 * A local copy of etcd's data: an unpacked backup plus a log of the changes after it. It reads like
 * the database of a member that has not compacted since the backup. One thread appends and closes,
 * and any thread may read. After closing, the files are deleted when the last read has finished.
 */
final class BackupCopy implements DatabaseRecords, AutoCloseable {

  private static final String OPERATION = "past.copy";

  private final FullBackup backup;
  private final TemporaryFile file;
  private final DatabaseRecords base;
  private final Extent begin;
  private final ChangeLog log;
  private final AtomicInteger users = new AtomicInteger(1);
  private volatile long revision;
  private volatile Instant asOf;

  private interface Reading {
    void run() throws E2dException, IOException;
  }

  private BackupCopy(
      FullBackup backup, TemporaryFile file, DatabaseRecords base, TemporaryFile.Disk disk)
      throws E2dException, IOException {
    this.backup = backup;
    this.file = file;
    this.base = base;
    begin = base.extent();
    log = new ChangeLog(disk.unnamed());
    revision = begin.revision();
    asOf = backup.time();
  }

  static BackupCopy unpack(
      StoredHistory.Reading store, FullBackup backup, DatabaseFiles databases, Path directory)
      throws E2dException {
    try {
      Files.createDirectories(directory, Permissions.OWNER_DIRECTORY);
      TemporaryFile.Disk disk =
          new TemporaryFile.Disk(DiskReserve.of(directory, backup.bytes()), true);
      disk.reserve().require(backup.bytes(), 0);
      TemporaryFile file = disk.named(directory.resolve(UUID.randomUUID() + ".db"));
      try {
        store.unpack(backup, file, line -> {});
        return new BackupCopy(backup, file, databases.open(file.path()), disk);
      } catch (E2dException | IOException | RuntimeException e) {
        file.close();
        throw e;
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static E2dException failure(IOException e) {
    ErrorCode code =
        Thread.currentThread().isInterrupted() ? ErrorCode.CANCELLED : ErrorCode.STORAGE_UNUSABLE;
    return new E2dException(
        code,
        OPERATION,
        "",
        "the copy of the backup in dataDir has failed: " + FileErrors.reason(e),
        e);
  }

  /** Whether the failure came from the copy's own files, so that no more changes can be added. */
  static boolean isOfCopy(E2dException failure) {
    return failure.operation().equals(OPERATION);
  }

  FullBackup backup() {
    return backup;
  }

  long revision() {
    return revision;
  }

  /** The last time at which the copy is known to have had all changes. */
  Instant asOf() {
    return asOf;
  }

  void confirm(Instant time) {
    asOf = time;
  }

  long changeBytes() {
    return log.bytes();
  }

  /** Adds the next revision. Readers see it only after all its changes have been written. */
  void append(EtcdChanges.Revision next) throws E2dException {
    try {
      log.append(next);
    } catch (IOException e) {
      throw failure(e);
    }
    revision = next.number();
    asOf = next.observed();
  }

  /**
   * Whether the copy contains the first change of this revision. Also true if the revision is
   * compacted in the backup, and so cannot be compared.
   */
  boolean agreesWith(EtcdChanges.Revision other) throws E2dException {
    EtcdChanges.Change first = other.changes().iterator().next();
    AtomicBoolean same = new AtomicBoolean(other.number() <= begin.compacted());
    oldestFirst(
        other.number(),
        other.number(),
        (record, value) -> {
          if (record.key().equals(first.key())
              && (!(first instanceof EtcdChanges.Put put) || put.value().equals(value.read()))) {
            same.set(true);
          }
          return !same.get();
        });
    return same.get();
  }

  @Override
  public DatabaseRecords of(Path database) {
    return base.of(database);
  }

  @Override
  public Extent extent() {
    return new Extent(revision, begin.compacted(), begin.settled());
  }

  @Override
  public void oldestFirst(long first, long last, Visitor visitor) throws E2dException {
    read(() -> {
      AtomicBoolean more = new AtomicBoolean(true);
      base.oldestFirst(
          first,
          last,
          (record, value) -> {
            more.set(visitor.take(record, value));
            return more.get();
          });
      if (more.get()) {
        visitLog(first, last, false, visitor);
      }
    });
  }

  @Override
  public void newestFirst(long first, long last, Visitor visitor) throws E2dException {
    read(() -> {
      if (visitLog(first, last, true, visitor)) {
        base.newestFirst(first, last, visitor);
      }
    });
  }

  /** Visits the logged changes in a range of revisions. Returns false if the visitor stopped. */
  private boolean visitLog(long first, long last, boolean backwards, Visitor visitor)
      throws E2dException, IOException {
    long end = Math.min(last, revision);
    for (ChangeLog.Block block : inOrder(log.blocks(first, end), backwards)) {
      for (ChangeLog.Logged change : inOrder(log.read(block), backwards)) {
        long at = change.record().revision();
        if (at >= first && at <= end && !visitor.take(change.record(), change::value)) {
          return false;
        }
      }
    }
    return true;
  }

  private static <T> List<T> inOrder(List<T> items, boolean backwards) {
    if (backwards) {
      Collections.reverse(items);
    }
    return items;
  }

  @Override
  public Bytes value(Position position) throws E2dException {
    List<Bytes> found = new ArrayList<>();
    oldestFirst(
        position.revision(),
        position.revision(),
        (record, value) -> !record.position().equals(position) || !found.add(value.read()));
    if (found.isEmpty()) {
      throw new E2dException(
          ErrorCode.COMPACTED,
          "past.value",
          "",
          "etcd has compacted revision " + position.revision());
    }
    return found.get(0);
  }

  @Override
  public void leases(LongConsumer visitor) throws E2dException {
    read(() -> base.leases(visitor));
  }

  private void read(Reading reading) throws E2dException {
    if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW,
          "past.read",
          "",
          "a newer backup has just been unpacked; try again");
    }
    try {
      reading.run();
    } catch (IOException e) {
      throw failure(e);
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    if (users.decrementAndGet() == 0) {
      log.close();
      file.close();
    }
  }

  @Override
  public List<String> notes() {
    return List.of();
  }

  @Override
  public Set<Long> members() throws E2dException {
    return Set.of();
  }
}
