package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.text.WaitingState;
import sh.crit.e2d.launcher.internal.framework.ApplianceLayout;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;

/**
 * The disks of a node's data. A mount point without its disk looks like lost data, so a node starts
 * nothing and writes nothing there until they are mounted: all that it remembers is on them.
 *
 * <p>A disk is expected at the data directory, at its parts and at the directories above them, if
 * {@code /etc/fstab} lists one there, even with {@code noauto} or {@code nofail}, if systemd has a
 * mount unit for it, or if one was mounted there at the last start.
 */
public final class DataDisks {
  private static final Logger LOG = LoggerFactory.getLogger(DataDisks.class);

  private final NodeFiles files;
  private final Mounts mounts;
  private final List<Path> places;

  /** Asked only when needed, because a restart of etcd would wait for it. */
  private final Supplier<List<Path>> directories;

  /** Reads nothing yet. */
  public DataDisks(NodeFiles files, ApplianceLayout layout, Map<String, String> environment) {
    this(files, Mounts.OF_MACHINE, () -> LastConfiguration.directories(layout, environment));
  }

  DataDisks(NodeFiles files, Mounts mounts, Supplier<List<Path>> directories) {
    this.files = files;
    this.mounts = mounts;
    this.places = List.of(files.state(), files.database(), files.member().resolve("wal"));
    this.directories = directories;
  }

  /** Notes of the disks that were used before, for those that no table of the machine lists. */
  private List<Path> notes() {
    String name = "disks-" + Integer.toHexString(files.dataDir().toString().hashCode());
    return directories.get().stream()
        .filter(directory -> !directory.startsWith(files.dataDir()))
        .map(directory -> directory.resolve(name))
        .toList();
  }

  /**
   * What a start must wait for, with the remedy; empty if nothing. Data that lies in the mount
   * point of a listed disk does not count, because it may be an old copy, unless etcd runs on it.
   */
  public Optional<String> awaited() {
    boolean hasData = Files.exists(files.database());
    List<ListedDisk> noted =
        hasData
            ? List.of()
            : notes().stream().flatMap(note -> ListedDisk.inTable(note).stream()).toList();
    return mounts
        .missingAbove(places, noted)
        .filter(disk -> !hasData || NodeProcesses.etcds(files).isEmpty())
        .map(this::describe);
  }

  private String describe(ListedDisk disk) {
    boolean noted = notes().contains(disk.listedIn());
    return WaitingState.DISK
        .of(
            disk.place(),
            noted ? "; the data was there at the last start" : "",
            (noted ? "delete " : "remove it from ") + disk.listedIn())
        .line();
  }

  /** Notes the disks that the data is on now. Without a note only the machine's tables count. */
  public void remember() {
    String text =
        places.stream()
            .flatMap(place -> mounts.holding(place).stream())
            .distinct()
            .map(ListedDisk::line)
            .collect(Collectors.joining());
    boolean written = false;
    for (Path note : notes()) {
      try {
        if (text.isEmpty() || written) {
          Files.deleteIfExists(note);
        } else {
          DurableFile.replace(note, text);
          written = true;
        }
      } catch (IOException e) {
        LOG.debug("cannot write {}", note, e);
      }
    }
  }
}
