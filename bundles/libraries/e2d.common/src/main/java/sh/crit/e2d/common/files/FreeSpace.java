package sh.crit.e2d.common.files;

import java.io.File;
import java.nio.file.Path;

/** The free space of a file system. */
public interface FreeSpace {
  /**
   * The value for unknown free space. It is more than any disk has, so it prevents no write; the
   * write then shows whether there is enough space.
   */
  long UNKNOWN = Long.MAX_VALUE / 2;

  /**
   * The number of bytes that this user can still write.
   *
   * @param path an existing file or directory
   * @return {@link #UNKNOWN} if the system does not report it
   */
  long at(Path path);

  /** The size of the file system in bytes, or 0 if the system does not report it. */
  default long total(Path path) {
    return path.toFile().getTotalSpace();
  }

  /** The free bytes below which a running kubelet evicts pods, or 0 if none watches this disk. */
  default long evictionThreshold(Path path) {
    return Kubelet.running().stream()
        .filter(kubelet -> kubelet.watches(path))
        .mapToLong(kubelet -> kubelet.threshold(total(path)))
        .max()
        .orElse(0);
  }

  /**
   * Asks the operating system for the free space. This avoids FileStore, which needs the mount
   * point, because a container may hide its mounts.
   */
  static long ofSystem(Path path) {
    File file = path.toFile();
    // A total size of zero means that the query failed, or that the file system has no size.
    return file.getTotalSpace() == 0 ? UNKNOWN : file.getUsableSpace();
  }
}
