package sh.crit.e2d.snapshot.internal.service;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.files.FileTree;
import sh.crit.e2d.files.Permissions;
import sh.crit.e2d.files.SyncingOutput;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.codec.CompressionSettings;
import sh.crit.e2d.snapshot.internal.delta.Point;
import sh.crit.e2d.snapshot.internal.delta.Replayer;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.Backup;
import sh.crit.e2d.snapshot.internal.pipeline.BackupFormat;
import sh.crit.e2d.snapshot.internal.pipeline.ByteListener;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.pipeline.Report;
import sh.crit.e2d.spi.etcd.EtcdContent;
import sh.crit.e2d.spi.etcd.EtcdRestore;
import sh.crit.e2d.spi.storage.Store;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Writes a state to a file. If changes follow the backup, they are replayed in a scratch etcd, and
 * the file is a snapshot of that etcd. Safe for several threads.
 *
 * @param gentle whether files are written only as fast as the disk takes them
 */
record Fetcher(BackupReader reader, BackupNode.Parts parts, Replayer replayer, boolean gentle) {
  private static final Logger LOG = LoggerFactory.getLogger(Fetcher.class);
  private static final String OPERATION = "snapshot.fetch";
  private static final Duration SILENCE = Duration.ofMinutes(1);
  private static final BackupFormat PLAIN =
      new BackupFormat(BackupFormat.Family.OWN, false, CompressionSettings.NONE);

  private static final int ATTEMPTS = 3;

  Fetcher(BackupReader reader, BackupNode.Parts parts, Replayer replayer) {
    this(reader, parts, replayer, false);
  }

  /** Returns one for work that nobody waits for, on a disk that a serving etcd needs. */
  Fetcher gently() {
    return new Fetcher(reader, parts, replayer, true);
  }

  /**
   * Creates a file with a state, deleted after a failure. The file is not synced: it only serves to
   * make a data directory, which is.
   *
   * @param spare how many times the size of the backup must be free in addition, for files that are
   *     made from it
   * @param quick for a restore, see {@link BackupReader#read}; not for a test, which verifies
   * @throws E2dException a {@link ReplayFailure} if the changes cannot all be applied
   */
  Report fetch(
      Store store, Point point, Path to, int spare, boolean quick, Consumer<String> progress)
      throws E2dException {
    Entry base = point.chain().base();
    if (!point.replays()) {
      return unpack(store, base, to, spare, quick, progress);
    }
    Path database = to.resolveSibling("." + to.getFileName() + ".base");
    remove(database);
    try {
      // Not quick, because the changes name their backup by the hash of its object.
      Report report = unpack(store, base, database, spare + 1, false, progress);
      progress.accept(
          "backup " + base.id() + " is unpacked; replaying to revision " + point.revision());
      return replayed(new Job(store, point, database, report.database().proven(), to));
    } finally {
      remove(database);
    }
  }

  /** Whether an object may be a backup, which its beginning shows also without the key. */
  boolean mayBeBackup(Store store, StoredObject object) throws E2dException {
    return reader
        .peek(store, object.name())
        .filter(e -> e.code() == ErrorCode.SNAPSHOT_UNSUPPORTED)
        .isEmpty();
  }

  /**
   * Checks that {@link #fetch} would have enough room after the existing data is deleted.
   *
   * @param replays whether changes after the backup are included, which need room for one more copy
   */
  void probe(Store store, Entry backup, boolean replays, Path to, int spare) throws E2dException {
    BackupSpace.cleared(backup, to, replays ? spare + 1 : spare).demand(backup.stored().bytes());
    reader.requireKey(store, backup);
  }

  private Report unpack(
      Store store, Entry backup, Path to, int spare, boolean quick, Consumer<String> progress)
      throws E2dException {
    BackupSpace room = BackupSpace.of(backup, to, spare);
    room.demand(backup.stored().bytes());
    // Only a thorough second reading calls a backup damaged.
    AtomicBoolean first = new AtomicBoolean(quick);
    Source source =
        sink -> reader.read(store, backup, first.getAndSet(false), room.guarded(sink), progress);
    return Failures.rereadIfDamaged(() -> write(to, source));
  }

  /**
   * A replay.
   *
   * @param database the unpacked backup
   * @param hashed whether that ends with etcd's hash
   */
  private record Job(Store store, Point point, Path database, boolean hashed, Path to) {}

  /**
   * Replays the changes. The first failure may be the machine's fault, so it starts again, unless
   * the same revision was refused twice.
   */
  private Report replayed(Job job) throws E2dException {
    long before = 0;
    EtcdRestore.Pace pace = EtcdRestore.Pace.USUAL;
    for (int attempt = 1; ; attempt++) {
      AtomicLong reached = new AtomicLong();
      try {
        return attempt(job, pace, reached::set);
      } catch (E2dException e) {
        if (reached.get() == 0 || !isOfReplay(e)) {
          throw e;
        }
        // Leases run out, and requests time out, while etcd applies a large one.
        boolean mayBeTime = !Failures.isDamage(e) && pace == EtcdRestore.Pace.USUAL;
        boolean again = reached.get() == before && !mayBeTime;
        if (again || attempt == ATTEMPTS) {
          throw failure(job.point(), reached.get(), e);
        }
        LOG.warn("starting again from the beginning: {}", e.getMessage());
        pace = mayBeTime && attempt > 1 ? EtcdRestore.Pace.PATIENT : pace;
        before = reached.get();
      }
    }
  }

  /** Whether the changes or the scratch etcd have failed, and not the store or the caller. */
  private static boolean isOfReplay(E2dException e) {
    return Failures.isDamage(e)
        || e.code() == ErrorCode.REFUSED_FOR_NOW
        || (e.operation().startsWith("etcd.") && !Thread.currentThread().isInterrupted());
  }

  /** After the last revision only the copy can fail, which is no reason to leave anything out. */
  private static E2dException failure(Point point, long reached, E2dException e) {
    return reached < point.revision()
        ? ReplayFailure.of(point, reached, e)
        : new E2dException(ErrorCode.FAILED, OPERATION, point.id(), e.getMessage(), e);
  }

  private Report attempt(Job job, EtcdRestore.Pace pace, LongConsumer reached) throws E2dException {
    Path to = job.to();
    Path workDir = to.resolveSibling("." + to.getFileName() + ".replay");
    Report[] result = new Report[1];
    boolean whole = false;
    try (EtcdRestore.Scratch etcd =
        parts.restore().scratch(job.database(), job.hashed(), workDir, pace)) {
      replayer.replay(
          job.store(),
          job.point(),
          etcd.endpoint(),
          reached,
          () -> result[0] = write(to, sink -> snapshot(etcd, job.point(), sink)));
      whole = true;
      return result[0];
    } finally {
      if (!whole && result[0] != null) {
        remove(to);
      }
    }
  }

  private Report snapshot(EtcdRestore.Scratch etcd, Point point, OutputStream sink)
      throws E2dException {
    try (EtcdContent.Snapshot snapshot = parts.content().snapshot(etcd.endpoint(), SILENCE)) {
      Backup.Order order = new Backup.Order(point.id(), PLAIN, Optional.empty(), snapshot.bytes());
      return new Backup(parts.cipher(), 1).run(order, snapshot.stream(), sink, ByteListener.NONE);
    }
  }

  private interface Source {
    Report into(OutputStream sink) throws E2dException;
  }

  private Report write(Path to, Source source) throws E2dException {
    OutputStream sink = create(to);
    boolean whole = false;
    try (sink) {
      Report report = source.into(sink);
      whole = true;
      return report;
    } catch (IOException e) {
      whole = false;
      throw unusable(to, "cannot be written", e);
    } finally {
      if (!whole) {
        remove(to);
      }
    }
  }

  private OutputStream create(Path to) throws E2dException {
    try {
      Set<OpenOption> anew = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      FileChannel file = FileChannel.open(to, anew, Permissions.OWNER_FILE);
      return gentle ? new SyncingOutput(file) : Channels.newOutputStream(file);
    } catch (FileAlreadyExistsException e) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          OPERATION,
          to.toString(),
          to + " already exists; a backup is unpacked to a new file",
          e);
    } catch (IOException e) {
      throw unusable(to, "cannot be created", e);
    }
  }

  /** Deletes a file or a directory; a failure is only logged. */
  static void remove(Path leftover) {
    try {
      FileTree.deleteGradually(leftover);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", leftover, e.getMessage());
    }
  }

  static E2dException unusable(Path to, String what, IOException e) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        OPERATION,
        to.toString(),
        to + " " + what + ": " + e.getMessage() + "; check space and permissions",
        e);
  }
}
