package sh.crit.e2d.snapshot.internal.store;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.DiskSpace;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;

/** How much of its disk a store in a directory uses, and how much more it may use. Any thread. */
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
   * Returns the reserve on the disk of the history's folder, which may be a link to another disk.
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

  /** The size of the published copy of the newest backup, or 0 if there is none. */
  public long published() {
    return disks.size(newest);
  }

  BackupObjectNames names() {
    return new BackupObjectNames(newest.getFileName().toString());
  }

  /** The size of all backups and changes. */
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

  /** Discards the cached size, after much was added or deleted. */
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
   * Returns the space that changes must leave free for the next backup, because old changes can
   * only be deleted after a new backup. No space is kept if the store holds little more than its
   * newest backup and the published copy, because a new backup would free nothing.
   */
  long leftByChanges() {
    long surplus = held() - published() - nextBackup();
    return shortest ? Math.max(0, Math.min(2 * nextBackup(), 4 * surplus)) : 0;
  }

  /** Records whether space is lacking that cannot be freed by deleting an old backup. */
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
