package sh.crit.e2d.snapshot.internal.store;

import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.files.FreeSpace;

/** Provides the facts about a machine that limit the size of a backup store in a directory. */
public interface Disks extends FreeSpace {
  /** The machine that this process runs on. */
  Disks SYSTEM = new SystemDisks();

  /**
   * Returns the size in bytes of a file, or of all files below a directory; 0 for a missing path.
   */
  long size(Path path);

  /**
   * Whether a directory may be on a file system that etcd uses.
   *
   * @param ofEtcd the paths of etcd's database and WAL; empty if they are unknown
   */
  boolean isEtcds(Path directory, List<Path> ofEtcd);

  /** Whether any etcd may be running on the machine. */
  boolean mayRunEtcd();

  /** A monotonic clock, like {@link System#nanoTime}. */
  long nanoTime();
}
