package sh.crit.e2d.common.files;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import sh.crit.e2d.common.text.HumanText;

/**
 * Measures the {@link DiskSpace} of a directory, and keeps temporary files and exports from using
 * the space that is reserved for etcd and the kubelet.
 *
 * <p>These files never push a disk past the kubelet's eviction threshold. If other files have
 * already done so, only the space for etcd is reserved, so that an operator can still export or
 * undelete. Work that recovers a cluster or its data (a repair) leaves only the space for etcd's
 * WAL. Inodes are not counted.
 *
 * @param directory the directory to write to; need not exist
 * @param database the size of etcd's database, or 0 if it is unknown
 */
public record DiskReserve(Path directory, FreeSpace space, long database, boolean repair) {
  /** The prefix of each disk warning that is worth an alert. */
  public static final String WARNING = "etcd's disk is filling up: ";

  /** etcd allocates this much at once for a WAL file, and exits if it cannot. */
  public static final long LOG_FILE = 64_000_000;

  /** The minimum free space with which etcd and e2d run, if etcd needs no new WAL file. */
  public static final long TO_RUN = 8L << 20;

  /** The minimum free space with which etcd can start a new WAL file. */
  public static final long TO_BEGIN = LOG_FILE + TO_RUN;

  /** The space for a new WAL: its first file, and the one that etcd preallocates. */
  public static final long NEW_LOG = 128L << 20;

  /** How much a guarded stream writes between two checks. */
  private static final long STEP = 1 << 20;

  /** Types of file systems that may share their space although their device numbers differ. */
  private static final Set<String> POOLED = Set.of("btrfs", "overlay", "zfs");

  private static final Pattern REMOTE = Pattern.compile("nfs.*|cifs|smb.*|ceph|fuse\\..*");

  /** Signals that a write would use the space that is reserved for etcd. */
  public static final class ReservedException extends IOException {
    private static final long serialVersionUID = 1;

    public ReservedException(String message) {
      super(message);
    }
  }

  /** Returns the reserve for all work that e2d does alongside a serving etcd. */
  public static DiskReserve of(Path directory, long database) {
    return new DiskReserve(directory, FreeSpace::ofSystem, database, false);
  }

  /** Returns the smaller reserve for work that recovers a cluster or its data. */
  public static DiskReserve forRepair(Path directory) {
    return new DiskReserve(directory, FreeSpace::ofSystem, 0, true);
  }

  /**
   * Returns the bytes that e2d may still write in a directory, never negative. Call this again for
   * each new file, and write the file through {@link #guard}.
   */
  public static long spare(Path dir, long databaseBytes) {
    return Math.max(0, of(dir, databaseBytes).balance(0));
  }

  /**
   * Returns the bytes that may still be written; if negative, the bytes that should be freed.
   *
   * @param held the bytes that the caller's own files already use on this disk
   */
  public long balance(long held) {
    DiskSpace now = measure(held);
    return now.free() - kept(now, held);
  }

  /** Measures the disk, given the bytes that the caller's own files use on it. */
  public DiskSpace measure(long held) {
    Path place = existing(directory);
    long threshold = repair ? 0 : space.evictionThreshold(place);
    return DiskSpace.of(space.total(place), space.at(place), held, database, threshold);
  }

  private long kept(DiskSpace now, long held) {
    if (repair) {
      return Math.min(NEW_LOG, now.log());
    }
    boolean crossedByOthers = now.free() + held < now.threshold();
    return crossedByOthers ? now.log() + now.copy() : now.reserved();
  }

  /** Whether a copy of etcd's database would push the disk past a kubelet's eviction threshold. */
  public boolean copyWouldEvict() {
    DiskSpace now = measure(0);
    long above = now.free() - now.threshold();
    return now.threshold() > 0 && above >= 0 && above < database;
  }

  /** Fails unless this many more bytes can be written without using the reserve. */
  public void require(long bytes, long held) throws ReservedException {
    DiskSpace now = measure(held);
    long free = now.free();
    long kept = kept(now, held);
    if (free - kept < bytes) {
      throw new ReservedException(
          "%s more are needed and %s are free, but %s are kept for etcd%s, which leaves %s too little"
              .formatted(
                  HumanText.size(bytes),
                  HumanText.size(free),
                  HumanText.size(kept),
                  kept > now.log() + now.copy() ? " and the kubelet" : "",
                  HumanText.size(bytes + kept - free)));
    }
  }

  /**
   * Returns a stream that fails before a write would use the reserve, even if other processes fill
   * the disk meanwhile.
   */
  public OutputStream guard(OutputStream file, long held) {
    return checked(file, (bytes, written) -> require(bytes, held + written));
  }

  /** Fails unless the given bytes fit in addition to those already written. */
  public interface SpaceCheck {
    void before(long bytes, long written) throws IOException;
  }

  /** Like {@link #guard}, but with a custom check, for work that needs more space afterwards. */
  public static OutputStream checked(OutputStream file, SpaceCheck check) {
    return new FilterOutputStream(file) {
      private long written;
      private long allowed;

      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (written + length > allowed) {
          long step = Math.max(length, Math.min(written, STEP));
          check.before(step, written);
          allowed = written + step;
        }
        out.write(bytes, offset, length);
        written += length;
      }
    };
  }

  /**
   * Whether a directory may be on a disk that etcd uses.
   *
   * @param ofEtcd the paths of etcd's database and WAL; empty if they are unknown
   */
  public static boolean mayBeEtcds(Path directory, List<Path> ofEtcd) {
    if (!ofEtcd.isEmpty()) {
      return ofEtcd.stream().anyMatch(path -> mayShare(directory, path));
    }
    try {
      return !REMOTE.matcher(type(existing(directory))).matches()
          || mayShare(directory, Path.of("/"));
    } catch (IOException e) {
      // Assume that etcd uses the disk, because a container may hide its mounts.
      return true;
    }
  }

  /** Whether two paths may share their free space. They need not exist. */
  public static boolean mayShare(Path one, Path other) {
    try {
      return shareSpace(existing(one), existing(other));
    } catch (IOException e) {
      // Assume that the space is shared, because a container may hide its mounts.
      return true;
    }
  }

  private static boolean shareSpace(Path one, Path other) throws IOException {
    if (Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"))) {
      return true;
    }
    // Datasets of one ZFS pool report different sizes, so ZFS counts as shared even if the sizes
    // differ.
    return one.toFile().getTotalSpace() == other.toFile().getTotalSpace()
        ? POOLED.contains(type(one)) || POOLED.contains(type(other))
        : type(one).equals("zfs") && type(other).equals("zfs");
  }

  private static String type(Path place) throws IOException {
    return Files.getFileStore(place).type();
  }

  private static Path existing(Path path) {
    Path place = path.toAbsolutePath();
    while (!Files.exists(place) && place.getParent() != null) {
      place = place.getParent();
    }
    return place;
  }
}
