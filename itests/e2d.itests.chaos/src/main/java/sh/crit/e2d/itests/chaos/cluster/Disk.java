package sh.crit.e2d.itests.chaos.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/**
 * A disk of a node or a store: a file system of its own, small enough to be filled. It is ext4 on a
 * loop device if the machine allows that, and in memory otherwise. Only this mount namespace has
 * it.
 */
public final class Disk {
  private final Path root;
  private final Path image;
  private final boolean onDevice;

  Disk(Path root, int megabytes, boolean onDevice) {
    this.root = Trees.make(root);
    this.image = root.resolveSibling(root.getFileName() + ".image");
    this.onDevice = onDevice;
    if (onDevice) {
      run("truncate -s " + megabytes + "M " + image);
      run("mkfs.ext4 -q -m 0 -E lazy_journal_init " + image);
      mountDevice();
      Trees.delete(root.resolve("lost+found"));
      sync();
    } else {
      run("mount -t tmpfs -o mode=755,size=" + megabytes + "m e2d-chaos " + root);
    }
  }

  /** Makes another disk of this size, on which each write waits for the device. */
  public Disk synchronousTwin() {
    Disk twin =
        new Disk(
            root.resolveSibling("twin/disk"), (int) (root.toFile().getTotalSpace() >> 20), true);
    run("mount -o remount,sync " + twin.root);
    return twin;
  }

  /** Returns a place for backups beside the data. */
  public Path store() {
    return root.resolve("store");
  }

  public long free() {
    return root.toFile().getUsableSpace();
  }

  /** Fills it until at most so many bytes are free. */
  public void leave(long bytes) {
    run(
        "fallocate -l "
            + Math.max(1, free() - bytes)
            + " "
            + Trees.make(root.resolve("ballast")).resolve("to-" + bytes));
  }

  /** Without noauto_da_alloc, ext4 would hide a missing fsync before a rename. */
  private void mountDevice() {
    run(
        "mount -o loop,noatime,noinit_itable,noauto_da_alloc,errors=remount-ro "
            + image
            + " "
            + root);
  }

  public Path root() {
    return root;
  }

  Path data() {
    return root.resolve("data");
  }

  /** Returns the data directory of an etcd that e2d does not run. */
  Path plainData() {
    return root.resolve("etcd");
  }

  /** Returns the major and minor number of its device. */
  public String device() {
    return run("mountpoint -d " + root).strip();
  }

  /** Fills it completely. Both commands may fail, and the second one has to. */
  public void fill() {
    String free = Long.toString(root.toFile().getUsableSpace());
    Path ballast = Trees.make(root.resolve("ballast"));
    Commands.attempt(List.of("fallocate", "-l", free, ballast.resolve("most").toString()));
    Commands.attempt(List.of("dd", "if=/dev/zero", "bs=64k", "of=" + ballast.resolve("rest")));
  }

  /** Undoes {@link #fill}. */
  public void freeUpSpace() {
    Trees.delete(root.resolve("ballast"));
  }

  /** Makes the file system react as it does to an error of its device. */
  public void fail() {
    run("mount -o remount,abort " + root);
  }

  /** Makes all changes durable, so that a power cut does not undo what the test has prepared. */
  public void sync() {
    run("sync -f " + root);
  }

  /**
   * Drops all that was not synced, and mounts the disks again, which also undoes {@link #fail}. A
   * disk in memory loses nothing. The processes that use them must have been killed.
   */
  static void cutPower(List<Disk> disks) {
    List<Disk> devices = disks.stream().filter(disk -> disk.onDevice).toList();
    Ext4Shutdown.of(devices.stream().collect(Collectors.toMap(Disk::root, disk -> disk.image)));
    for (Disk disk : devices) {
      disk.unmount();
      disk.mountDevice();
    }
  }

  /** Removes it. Nothing may use it. */
  public void remove() {
    unmount();
    Trees.delete(image);
  }

  /** A command or a helper of the node may hold a file for a moment longer than the node. */
  private void unmount() {
    List<String> command = List.of("umount", root.toString());
    Waits.until(root + " to be unused", () -> Commands.attempt(command).exit() == 0);
  }

  private static String run(String command) {
    return Commands.run(List.of(), command);
  }
}
