package sh.crit.e2d.snapshot.internal.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;

/**
 * Tracks how much disk space a backup store in a directory uses, and may still use. Thread-safe.
 */
public final class StoreFolder {
  /** How long a measurement is cached, because the store may have thousands of files. */
  private static final long FRESH = Duration.ofSeconds(5).toNanos();

  private final Path newest;
  private final LocalDisks local;
  private final Disks disks;
  private final AtomicBoolean refused = new AtomicBoolean();
  private volatile Optional<Size> size = Optional.empty();
  private volatile long expected;
  private volatile long tooLittle;
  private volatile boolean shortest;

  private record Size(long bytes, long nanos) {}

  StoreFolder(Path newest, LocalDisks local, Disks disks) {
    this.newest = newest;
    this.local = local;
    this.disks = disks;
  }

  public Path path() {
    return newest.getParent();
  }

  /**
   * Returns the space to keep free on the disk that holds the retained backups. Their folder may be
   * a link to another disk.
   */
  Optional<DiskReserve> reserve() {
    return local.reserve(newest.resolveSibling(names().folder()), local.database());
  }

  /** Measures the disk; empty if neither etcd nor a kubelet needs it. */
  public Optional<DiskSpace> space() {
    return reserve()
        .map(reserve -> {
          DiskSpace space = reserve.measure(held());
          return local.isEtcds(reserve.directory()) ? space : space.withoutEtcd();
        });
  }

  /** The size of the newest backup's copy under the store's fixed name, or 0 if there is none. */
  public long published() {
    return disks.size(newest);
  }

  BackupObjectNames names() {
    return new BackupObjectNames(newest.getFileName().toString());
  }

  /** The size of all full and incremental backups. */
  public long held() {
    long now = disks.nanoTime();
    Size known =
        size.filter(last -> now - last.nanos() < FRESH).orElseGet(() -> new Size(measure(), now));
    size = Optional.of(known);
    return known.bytes();
  }

  private long measure() {
    return published() + sizeOf(names().folder()) + sizeOf(names().changes());
  }

  /** The size of an object, or of a folder of objects. */
  long sizeOf(String name) {
    return disks.size(newest.resolveSibling(name));
  }

  /** Discards the cached size. Called after a lot of data was added or deleted. */
  public void changed() {
    size = Optional.empty();
  }

  /** The likely size of the next backup. */
  public long nextBackup() {
    return Math.max(expected, tooLittle + tooLittle / 4);
  }

  public void expect(long bytes) {
    expected = bytes;
  }

  /** Records that a backup needs at least this many bytes. */
  void backupExceeds(long bytes) {
    tooLittle = bytes;
  }

  /**
   * Returns the space that incremental backups must leave free for the next full backup, because
   * they can only be deleted after it. This applies only if no old backup can be deleted. No space
   * is kept if the store holds little more than its newest backup and the copy of it, because a new
   * backup would free nothing.
   */
  long leftByChanges() {
    long surplus = held() - published() - nextBackup();
    return shortest ? Math.max(0, Math.min(2 * nextBackup(), 4 * surplus)) : 0;
  }

  /** Records whether the disk is short of space while no old backup can be deleted. */
  public void noteShortest(boolean now) {
    shortest = now;
  }

  void noteBackup() {
    tooLittle = 0;
    shortest = false;
    changed();
  }

  void noteRefusal() {
    refused.set(true);
  }

  /** Whether a write was refused since the last call. */
  public boolean takeRefusal() {
    return refused.getAndSet(false);
  }
}
