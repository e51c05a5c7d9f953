package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.files.NodeFiles;

/** Checks that the data directory can be used or created, and that its disk has enough space. */
public final class DataDirCheck {

  private static final Set<String> VIRTUAL = Set.of("proc", "sysfs", "cgroup", "cgroup2", "devpts");

  private static final long MEGABYTE = 1_000_000;

  /**
   * The disk space that e2d needs to start: for OSGi bundles, logs and state files, plus a margin.
   */
  private static final long REQUIRED_BYTES = 12 * MEGABYTE;

  /** The space that a new member needs. etcd allocates the first 64 MB of its WAL at once. */
  private static final long NEW_DATA_BYTES = 73 * MEGABYTE;

  private final Problems problems;

  public DataDirCheck(Problems problems) {
    this.problems = problems;
  }

  /** Reports what prevents the use of the data directory. */
  public void check(Path dataDir, ValueOrigin origin) {
    if (Files.isDirectory(dataDir)
        && !Files.exists(new NodeFiles(dataDir).home())
        && holdsNoFiles(dataDir)) {
      refuse(origin, dataDir + " is a virtual file system; write a directory on a disk");
    } else if (Files.isDirectory(dataDir)) {
      existing(dataDir, origin);
    } else if (Files.exists(dataDir, LinkOption.NOFOLLOW_LINKS)) {
      String what = Files.exists(dataDir) ? " is not a directory" : " is a broken link";
      refuse(origin, dataDir + what + "; write an existing directory, or one that can be created");
    } else {
      absent(dataDir, origin);
    }
  }

  /**
   * Checks an existing directory. If other users can read it, that is only a warning, because etcd
   * starts anyway and logs the same warning.
   */
  private void existing(Path dataDir, ValueOrigin origin) {
    if (!Files.isWritable(dataDir) || !Files.isReadable(dataDir) || !Files.isExecutable(dataDir)) {
      refuse(
          origin,
          dataDir + " is not writable for this user; " + remedy(dataDir, "change its owner"));
      return;
    }
    try {
      Set<PosixFilePermission> mode = Files.getPosixFilePermissions(dataDir);
      if (mode.contains(PosixFilePermission.OTHERS_WRITE)) {
        refuse(
            origin,
            dataDir
                + " has the mode "
                + PosixFilePermissions.toString(mode)
                + ", so every user can create files there; run chmod 700 on it");
      } else if (Permissions.isOpen(dataDir)) {
        problems.warn(
            origin,
            dataDir
                + " has the mode "
                + PosixFilePermissions.toString(mode)
                + " and is open to other users; etcd requires rwx------, run chmod 700 on it");
      }
    } catch (UnsupportedOperationException e) {
      problems.warn(
          origin, dataDir + " is on a file system without permissions; protect it in another way");
    } catch (IOException e) {
      refuse(origin, dataDir + " cannot be accessed, " + e.getMessage() + "; repair the directory");
    }
  }

  private void absent(Path dataDir, ValueOrigin origin) {
    Path nearest = dataDir.getParent();
    while (nearest != null && !Files.exists(nearest, LinkOption.NOFOLLOW_LINKS)) {
      nearest = nearest.getParent();
    }
    if (nearest == null || !Files.isDirectory(nearest)) {
      refuse(
          origin,
          dataDir + " cannot be created: " + nearest + " is not a directory; write another path");
    } else if (holdsNoFiles(nearest)) {
      refuse(
          origin,
          dataDir
              + " cannot be created: "
              + nearest
              + " is a virtual file system; write a directory on a disk");
    } else if (!Files.isExecutable(nearest)) {
      refuse(
          origin,
          dataDir
              + " cannot be created: this user cannot enter "
              + nearest
              + "; write another path, for example below /var/lib");
    } else if (!Files.isWritable(nearest)) {
      refuse(
          origin,
          dataDir
              + " cannot be created: "
              + nearest
              + " is not writable for this user; "
              + remedy(
                  nearest,
                  "create the directory and make "
                      + System.getProperty("user.name")
                      + " its owner, or write another path"));
    }
  }

  /**
   * Returns the advice for an unwritable directory. This is {@code usual}, unless the directory is
   * mounted read-only, for example by systemd. Changing the owner would not help then.
   */
  private static String remedy(Path directory, String usual) {
    try {
      directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
      return usual;
    } catch (IOException e) {
      return String.valueOf(e.getMessage()).contains("Read-only")
          ? "it is read-only for e2d, so write another path, for example below /var/lib"
          : usual;
    }
  }

  /** Whether the directory is on one of the kernel's virtual file systems, which store nothing. */
  static boolean holdsNoFiles(Path directory) {
    try {
      return VIRTUAL.contains(Files.getFileStore(directory).type());
    } catch (IOException e) {
      // Assume an ordinary file system. If that is wrong, creating the directory will fail later.
      return false;
    }
  }

  /**
   * Reports a lack of disk space for e2d itself; etcd checks its own needs. If etcd is already
   * running, this is only a warning, because e2d should still start and manage that etcd.
   */
  public void checkSpace(Path dataDir, ValueOrigin origin, boolean etcdRuns) {
    Path nearest = dataDir;
    while (nearest != null && !Files.isDirectory(nearest)) {
      nearest = nearest.getParent();
    }
    if (nearest == null) {
      return;
    }
    long free = FreeSpace.ofSystem(nearest);
    if (free < REQUIRED_BYTES && etcdRuns) {
      problems.warn(origin, tight(dataDir, free, "e2d", REQUIRED_BYTES));
    } else if (free < REQUIRED_BYTES) {
      refuse(origin, tight(dataDir, free, "e2d", REQUIRED_BYTES));
    } else if (free < NEW_DATA_BYTES && !Files.exists(new NodeFiles(dataDir).member())) {
      problems.warn(
          origin, tight(dataDir, free, "the write-ahead log of a new etcd", NEW_DATA_BYTES));
    }
  }

  private static String tight(Path dataDir, long free, String who, long needed) {
    return "%s is on a file system with %s free, but %s needs %s; free some space"
        .formatted(dataDir, HumanText.size(free), who, HumanText.size(needed));
  }

  private void refuse(ValueOrigin origin, String message) {
    problems.error(ErrorCode.STORAGE_UNUSABLE, origin, message);
  }
}
