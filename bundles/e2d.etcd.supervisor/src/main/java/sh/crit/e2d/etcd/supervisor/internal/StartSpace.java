package sh.crit.e2d.etcd.supervisor.internal;

import static sh.crit.e2d.common.files.DiskReserve.TO_RUN;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Checks whether there is enough free disk space for etcd. If the free space is unknown, etcd is
 * started anyway.
 *
 * <p>e2d checks this because on a full disk etcd cannot even log why it exits.
 *
 * <p>A start needs at least 8 MB, or 72 MB on a node that has no data yet.
 */
final class StartSpace {

  /** With fewer free bytes than this, a disk is considered full: etcd's usual writes fail. */
  private static final long FULL = 1024 * 1024;

  private final NodeFiles files;
  private final FreeSpace space;

  StartSpace(NodeFiles files, FreeSpace space) {
    this.files = files;
    this.space = space;
  }

  /** The directory with the least free space, and that space in bytes. */
  private record LeastSpace(Path directory, long bytes) {}

  /**
   * Refuses a start that would fill the disk.
   *
   * @throws E2dException STORAGE_UNUSABLE with the free and the needed space; the same start
   *     succeeds once there is space
   */
  void mustSufficeFor(EtcdLaunch.Mode mode) throws E2dException {
    long needed = mode.continues() ? TO_RUN : DiskReserve.TO_BEGIN;
    Optional<LeastSpace> place = tightest().filter(found -> found.bytes() < needed);
    if (place.isPresent()) {
      throw tooSmall("etcd", place.get(), needed);
    }
  }

  /**
   * Refuses a copy that would leave too little space for etcd to run, as {@link
   * sh.crit.e2d.etcd.data.internal.CopySpace} specifies.
   */
  void mustSufficeForCopy(String what, Path directory, long size) throws E2dException {
    long bytes = space.at(directory);
    if (bytes < size + TO_RUN) {
      throw tooSmall(what, new LeastSpace(directory, bytes), size + TO_RUN);
    }
  }

  private static E2dException tooSmall(String what, LeastSpace place, long needed) {
    return new E2dException(
        ErrorCode.STORAGE_UNUSABLE,
        "etcd.start",
        place.directory().toString(),
        "dataDir: not enough space for "
            + what
            + " on the file system of "
            + place.directory()
            + ": "
            + HumanText.size(place.bytes())
            + " free, "
            + HumanText.size(needed)
            + " needed; free some space, and e2d tries again");
  }

  /** Returns a message if no space is left; empty if there is some or the free space is unknown. */
  Optional<String> exhausted() {
    return tightest()
        .filter(place -> place.bytes() < FULL)
        .map(place ->
            "no space left on the file system of "
                + place.directory()
                + ": "
                + place.bytes()
                + " bytes free");
  }

  /**
   * Returns the directory with the least free space. The WAL and the database may be on separate
   * disks, through a link or a mount.
   */
  private Optional<LeastSpace> tightest() {
    LeastSpace found = null;
    for (Path directory :
        List.of(
            files.dataDir(),
            files.home(),
            files.member().resolve("wal"),
            files.member().resolve("snap"))) {
      long bytes = Files.exists(directory) ? space.at(directory) : FreeSpace.UNKNOWN;
      if (found == null || bytes < found.bytes()) {
        found = new LeastSpace(directory, bytes);
      }
    }
    return Optional.ofNullable(found);
  }
}
