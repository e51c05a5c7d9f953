package sh.crit.e2d.core.internal.state;

import java.nio.file.Path;
import java.util.Optional;
import sh.crit.e2d.common.files.FreeSpace;
import sh.crit.e2d.common.text.HumanText;

/**
 * Checks for free disk space. etcd reserves its log in pieces of 64 MB and stops if there is no
 * room for the next one. This node cannot keep its promises if it cannot write them down.
 */
final class DataDirSpace {
  private static final long MIN_FREE = 72L << 20;

  private final Path directory;
  private final FreeSpace free;

  DataDirSpace(Path directory) {
    this(directory, FreeSpace::ofSystem);
  }

  DataDirSpace(Path directory, FreeSpace free) {
    this.directory = directory;
    this.free = free;
  }

  /**
   * A warning for the operator, with the same text while it lasts. Empty if there is enough room.
   */
  Optional<String> problem() {
    return free.at(directory) >= MIN_FREE
        ? Optional.empty()
        : Optional.of(
            "less than %s are free on the file system of %s; etcd stops when it has no room for the next 64 MiB of its log: free some space"
                .formatted(HumanText.size(MIN_FREE), directory));
  }
}
