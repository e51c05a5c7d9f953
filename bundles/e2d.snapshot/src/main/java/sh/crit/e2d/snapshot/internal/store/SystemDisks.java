package sh.crit.e2d.snapshot.internal.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.common.files.FreeSpace;

/** Asks the operating system about its disks. */
final class SystemDisks implements Disks {
  @Override
  public long at(Path path) {
    return FreeSpace.ofSystem(path);
  }

  @Override
  public long size(Path path) {
    try {
      // Append "." so that a symbolic link to a directory, possibly on another disk, is followed.
      return Files.isDirectory(path) ? FileTree.size(path.resolve(".")) : path.toFile().length();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public boolean isEtcds(Path directory, List<Path> ofEtcd) {
    return DiskReserve.mayBeEtcds(directory, ofEtcd);
  }

  /** Always true in a pod, because a pod cannot see the host's processes. */
  @Override
  public boolean mayRunEtcd() {
    return System.getenv("KUBERNETES_SERVICE_HOST") != null
        || ProcessHandle.allProcesses().anyMatch(SystemDisks::isEtcd);
  }

  private static boolean isEtcd(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/comm"))
          .strip()
          .matches("etcd|k3s-server");
    } catch (IOException e) {
      // The process has exited.
      return false;
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }
}
