package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * The disks that hold a node's data. All of the node's state is on these disks, so an unmounted
 * disk looks like lost data. The node therefore starts nothing, and writes nothing to the mount
 * points, until the disks are mounted.
 *
 * <p>A disk is expected at the data directory, at one of its subdirectories or at one of its
 * ancestors if {@code /etc/fstab} lists a disk there (even with {@code noauto} or {@code nofail}),
 * if systemd has a mount unit for that path, or if a disk was mounted there at the last start.
 */
final class DataDisks {
  private final NodeFiles files;
  private final NodeMemory memory;
  private final Mounts mounts;
  private final List<Path> places;

  /** Reads nothing yet. */
  DataDisks(NodeMemory memory, Mounts mounts) {
    this.files = new NodeFiles(memory.dataDir());
    this.memory = memory;
    this.mounts = mounts;
    this.places = List.of(files.state(), files.database(), files.member().resolve("wal"));
  }

  /**
   * Returns the disk that a start must wait for, with the remedy; empty if there is none. Data in
   * the mount point of an unmounted disk may be an old copy, so it does not end the wait unless
   * etcd is running on that data.
   */
  Optional<Awaited> awaited() {
    boolean hasData = Files.exists(files.database());
    List<ListedDisk> noted =
        memory.dataDisks().copies().stream()
            .filter(note -> !hasData || lacksLog() || isOldCopy(note))
            .flatMap(note -> ListedDisk.inTable(note).stream())
            .toList();
    return mounts
        .missingAbove(places, noted)
        .filter(disk -> !hasData || NodeProcesses.etcds(files).isEmpty())
        .map(this::describe);
  }

  /**
   * Whether the database is an old copy in the mount point, with a ctime from before the disks were
   * recorded in the given file. Data that was moved off its disk after that time has a later ctime,
   * because copying never preserves the ctime.
   */
  private boolean isOldCopy(Path note) {
    try {
      FileTime noted = Files.getLastModifiedTime(note);
      return noted.compareTo((FileTime) Files.getAttribute(files.database(), "unix:ctime")) > 0;
    } catch (IOException e) {
      return false;
    }
  }

  /** Whether the WAL is missing, which can happen because it may be on a separate disk. */
  private boolean lacksLog() {
    String[] segments = files.member().resolve("wal").toFile().list();
    return segments == null || segments.length == 0;
  }

  private Awaited describe(ListedDisk disk) {
    NodeMemory.Fact noted = memory.dataDisks();
    return noted.copies().contains(disk.listedIn())
        ? WaitingState.DISK.of(
            disk.place(),
            "; the data was there at the last start",
            "run " + noted.commandToForget())
        : WaitingState.DISK.of(disk.place(), "", "remove it from " + disk.listedIn());
  }

  /**
   * Records the disks that currently hold the data. Returns a warning if the next start would not
   * notice a missing disk.
   */
  Optional<String> remember() {
    List<Path> disks =
        places.stream().flatMap(place -> mounts.holding(place).stream()).distinct().toList();
    // Two kinds of disk need no record: a disk that the machine's mount tables list, and the disk
    // with the configuration, because e2d cannot start without that disk.
    Optional<Path> ofConfiguration =
        memory.directories().stream().findFirst().flatMap(mounts::holding);
    List<Path> unprotected =
        disks.stream()
            .filter(disk -> !mounts.lists(disk) && !ofConfiguration.equals(Optional.of(disk)))
            .toList();
    return record(disks, unprotected)
        .filter(problem -> !unprotected.isEmpty())
        .map(problem ->
            "e2d cannot record that its data is on the disk at %s (%s), so it would start without its data if that disk were not mounted; add the disk to %s"
                .formatted(unprotected.get(0), problem, mounts.table()));
  }

  /**
   * Records the disks, and returns the reason if that fails. The record must not be on an
   * unprotected disk, because it is needed when that disk is not mounted.
   */
  private Optional<String> record(List<Path> disks, List<Path> unprotected) {
    List<Path> elsewhere =
        memory.directories().stream()
            .filter(each -> mounts.holding(each).filter(unprotected::contains).isEmpty())
            .toList();
    try {
      if (disks.isEmpty()) {
        memory.dataDisks().forget();
      } else if (elsewhere.isEmpty()) {
        return Optional.of("no other disk has a directory for the record");
      } else {
        new NodeMemory(memory.dataDir(), elsewhere)
            .dataDisks()
            .keep(disks.stream().map(ListedDisk::line).collect(Collectors.joining()));
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(FileErrors.fileAndReason(e));
    }
  }
}
