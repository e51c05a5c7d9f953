package sh.crit.e2d.snapshot.internal.store;

import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.files.FreeSpace;

/** The facts about a machine that decide how much a store in a directory may hold. */
public interface Disks extends FreeSpace {
  /** The machine that this process runs on. */
  Disks SYSTEM = new SystemDisks();

  /** The bytes in a file, or in all files below a directory. A missing path has 0. */
  long size(Path path);

  /**
   * Whether etcd may use the file system of a directory.
   *
   * @param ofEtcd the paths of etcd's database and log; empty if they are unknown
   */
  boolean isEtcds(Path directory, List<Path> ofEtcd);

  /** Whether any etcd may be running on the machine. */
  boolean mayRunEtcd();

  /** A monotonic clock, like {@link System#nanoTime}. */
  long nanoTime();
}
