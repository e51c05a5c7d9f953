package sh.crit.e2d.storage.file.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.ListedDisk;
import sh.crit.e2d.common.machine.Mounts;
import sh.crit.e2d.common.machine.NodeMemory;

/**
 * Detects that the disk of a backup store is not mounted. A disk is expected to be mounted if fstab
 * or a systemd unit lists it, or if the store was on that disk when the node last used it.
 * Thread-safe.
 *
 * @param memory the node's files that record the disk; empty for a command that runs without a node
 */
record StoreDisk(Mounts mounts, Optional<NodeMemory> memory) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreDisk.class);

  /** Returns a message with a remedy if an expected disk is not mounted; otherwise empty. */
  Optional<String> missing(Path root, String newest) {
    Optional<NodeMemory.Fact> fact = memory.map(node -> node.storeDisk(root));
    List<Path> records = fact.map(NodeMemory.Fact::copies).orElse(List.of());
    List<ListedDisk> remembered =
        records.stream().flatMap(copy -> ListedDisk.inTable(copy).stream()).toList();
    return mounts
        .missingAbove(List.of(root.resolve(newest)), remembered)
        .map(disk ->
            records.contains(disk.listedIn())
                ? "the backups were on a disk at %s, which is not mounted; mount it, or if it is permanently lost, run %s"
                    .formatted(disk.place(), fact.orElseThrow().commandToForget())
                : "the disk at %s is not mounted; mount it, or if it is permanently lost, remove it from %s"
                    .formatted(disk.place(), disk.listedIn()));
  }

  /**
   * Records which disk the store is currently on, unless fstab or a systemd unit lists that disk.
   */
  void remember(Path root) {
    if (memory.isEmpty()) {
      return;
    }
    Optional<Path> disk = mounts.holding(root).filter(place -> !mounts.lists(place));
    NodeMemory.Fact fact = memory.get().storeDisk(root);
    try {
      synchronized (StoreDisk.class) {
        if (disk.isPresent()) {
          fact.keep(ListedDisk.line(disk.get()));
        } else {
          fact.forget();
        }
      }
    } catch (IOException e) {
      LOG.debug("cannot record the disk of {}: {}", root, FileErrors.fileAndReason(e));
    }
  }
}
