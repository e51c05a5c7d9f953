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
 * The disks that hold a node's data. A mount point without its disk looks like lost data, and all
 * the node's state is on these disks. The node therefore starts nothing and writes nothing there
 * until they are mounted.
 *
 * <p>A disk is expected at the data directory, at its subdirectories and at its ancestors, if
 * {@code /etc/fstab} lists one there (even with {@code noauto} or {@code nofail}), if systemd has a
 * mount unit for it, or if one was mounted there at the last start.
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
   * the mount point of a listed but unmounted disk is ignored, because it may be an old copy,
   * unless etcd is running on it.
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
   * Whether the database is an old copy that was left in the mount point before the disks were
   * recorded. Data that was moved off its disk afterwards has a later ctime, because copying never
   * preserves the ctime.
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
    // Two kinds of disk need no record: those in the machine's mount tables, and the disk of the
    // configuration, without which e2d cannot start.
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
   * Records the disks, and returns the reason if that fails. The record must be on another disk to
   * be of any use.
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
