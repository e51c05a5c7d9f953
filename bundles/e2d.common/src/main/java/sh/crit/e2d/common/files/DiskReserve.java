package sh.crit.e2d.common.files;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;

/** The one rule for how much e2d leaves free on a file system that etcd uses or may use. */
public final class DiskReserve {
  /** The five files of its log that etcd keeps, and the one that it prepares. */
  private static final long LOG = 384L << 20;

  private DiskReserve() {}

  /**
   * The bytes that e2d may still write there, never negative. Ask once for each file.
   *
   * @param dir need not exist
   * @param databaseBytes the size of etcd's database, or 0 if it is unknown
   */
  public static long spare(Path dir, long databaseBytes) {
    Path place = dir.toAbsolutePath();
    while (!Files.exists(place) && place.getParent() != null) {
      place = place.getParent();
    }
    long free = FreeSpace.ofSystem(place);
    return Math.max(0, free - kept(place.toFile().getTotalSpace(), free, databaseBytes));
  }

  private static long kept(long size, long room, long database) {
    long forEtcd = Math.min(LOG, size / 4) + Math.min(database, Math.max(0, size - room));
    long threshold =
        LongStream.of(15, 10, 5).map(p -> size / 100 * p).filter(t -> t < room).max().orElse(0);
    return Math.max(forEtcd, Math.min(size / 5, (room + threshold) / 2));
  }
}
