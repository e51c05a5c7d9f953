package sh.crit.e2d.common.files;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import sh.crit.e2d.common.text.HumanText;

/**
 * The one rule for how much e2d leaves free on a file system that etcd uses or may use.
 *
 * <p>etcd keeps room for its log and for a second database, which it needs to be defragmented or to
 * catch up. A fifth of the disk stays free too, because the kubelet evicts pods below that. Where
 * others have filled the disk that far, e2d takes half of what is left above the kubelet's next
 * threshold. So it goes on working there, and never crosses a threshold itself.
 *
 * <p>A repair is what the room is kept for, so it leaves only enough for the log.
 *
 * <p>The rule assumes the kubelet's default thresholds, and does not count inodes.
 *
 * @param directory need not exist
 * @param database the size of etcd's database, or 0 if it is unknown
 */
public record DiskReserve(Path directory, FreeSpace space, long database, boolean repair) {
  /** How each warning begins that is worth an alert about the disk. */
  public static final String WARNING = "etcd's disk is filling up: ";

  /** etcd takes this much at once for a file of its log, and ends if it cannot. */
  public static final long LOG_FILE = 64_000_000;

  /** The least with which etcd and the appliance run, if the log needs no new file. */
  public static final long TO_RUN = 8L << 20;

  /** The least with which etcd can begin a file of its log. */
  public static final long TO_BEGIN = LOG_FILE + TO_RUN;

  /** The first file of a log, and the one that etcd prepares. */
  public static final long NEW_LOG = 128L << 20;

  /** The five files of its log that etcd keeps, and the one that it prepares. */
  private static final long GROWN_LOG = 3 * NEW_LOG;

  /** How much a guarded stream writes between two checks. */
  private static final long STEP = 1 << 20;

  private static final List<Path> OF_KUBELET = List.of(Path.of("/"), Path.of("/var/lib/kubelet"));

  /** File systems that share their space with others of another device number. */
  private static final Set<String> POOLED = Set.of("btrfs", "overlay", "zfs");

  private static final Pattern REMOTE = Pattern.compile("nfs.*|cifs|smb.*|ceph|fuse\\..*");

  /** Says that a write would take what is kept for etcd. */
  public static final class ReservedException extends IOException {
    private static final long serialVersionUID = 1;

    public ReservedException(String message) {
      super(message);
    }
  }

  /** For all that e2d does beside a serving etcd. */
  public static DiskReserve of(Path directory, long database) {
    return new DiskReserve(directory, FreeSpace::ofSystem, database, false);
  }

  /** For work that brings a cluster or its data back. */
  public static DiskReserve forRepair(Path directory) {
    return new DiskReserve(directory, FreeSpace::ofSystem, 0, true);
  }

  /**
   * The bytes that e2d may still write there, never negative. Ask once for each file, and {@link
   * #guard} it.
   */
  public static long spare(Path dir, long databaseBytes) {
    return Math.max(0, of(dir, databaseBytes).balance(0));
  }

  /**
   * The bytes that may still be written, or below zero those that should be freed.
   *
   * @param held how much the same work has on this disk already
   */
  public long balance(long held) {
    Path place = existing(directory);
    long free = space.at(place);
    return free - kept(space.total(place), free + held);
  }

  /** The bytes that stay free on a disk, of which others leave so much room. */
  long kept(long size, long room) {
    long log = Math.min(repair ? NEW_LOG : GROWN_LOG, size / 4);
    if (repair) {
      return log;
    }
    // A database that is larger than all that others have here is on another disk.
    long copy = Math.min(database, Math.max(0, size - room));
    long threshold = thresholdBelow(size, room);
    long ample = Math.max(size / 5, threshold + copy);
    return Math.max(log + copy, Math.min(ample, (room + threshold) / 2));
  }

  /** The kubelet's thresholds are that for images, that for pods, and those of k3s. */
  private static long thresholdBelow(long size, long room) {
    return LongStream.of(15, 10, 5).map(p -> size / 100 * p).filter(t -> t < room).max().orElse(0);
  }

  /** Whether the second database, for which room is kept, would cross a threshold now. */
  public boolean copyWouldEvict() {
    Path place = existing(directory);
    long free = space.at(place);
    long threshold = thresholdBelow(space.total(place), free);
    return threshold > 0 && free - database < threshold;
  }

  /** Fails unless so many more bytes fit. */
  public void require(long bytes, long held) throws ReservedException {
    Path place = existing(directory);
    long free = space.at(place);
    long kept = kept(space.total(place), free + held);
    if (free - kept < bytes) {
      throw new ReservedException(
          "%s more are needed and %s are free, but %s are kept for etcd, which leaves %s too little"
              .formatted(
                  HumanText.size(bytes),
                  HumanText.size(free),
                  HumanText.size(kept),
                  HumanText.size(bytes + kept - free)));
    }
  }

  /** Returns a stream that fails before it takes the reserve, whoever fills the disk meanwhile. */
  public OutputStream guard(OutputStream file, long held) {
    return checked(file, (bytes, written) -> require(bytes, held + written));
  }

  /** Fails unless so many bytes may follow those that were written. */
  public interface RoomCheck {
    void before(long bytes, long written) throws IOException;
  }

  /** As {@link #guard}, for work that needs further room afterwards. */
  public static OutputStream checked(OutputStream file, RoomCheck check) {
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
   * Returns nothing if the disk is known to be neither etcd's nor the kubelet's.
   *
   * @param ofEtcd the places of etcd's database and log; empty if they are unknown
   */
  public Optional<DiskReserve> unlessApart(List<Path> ofEtcd) {
    Path place = existing(directory);
    try {
      for (Path other : Stream.concat(ofEtcd.stream(), OF_KUBELET.stream()).toList()) {
        if (shareSpace(place, existing(other))) {
          return Optional.of(this);
        }
      }
      boolean apart = !ofEtcd.isEmpty() || REMOTE.matcher(type(place)).matches();
      return apart ? Optional.empty() : Optional.of(this);
    } catch (IOException e) {
      // A container may hide its mounts.
      return Optional.of(this);
    }
  }

  /** Whether two places may take their room from each other. They need not exist. */
  public static boolean mayShare(Path one, Path other) {
    try {
      return shareSpace(existing(one), existing(other));
    } catch (IOException e) {
      // A container may hide its mounts.
      return true;
    }
  }

  private static boolean shareSpace(Path one, Path other) throws IOException {
    if (Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"))) {
      return true;
    }
    // Each dataset of a ZFS pool has a size of its own.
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
