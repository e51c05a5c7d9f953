package sh.crit.e2d.etcd.internal.binary;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * The last {@code etcd.flags} that worked on this node. They are stored in a file that is kept when
 * etcd's data is deleted. It has one line for {@code servedBy}, and then one per flag.
 *
 * @param servedBy the file identity of the binary that has served clients with these flags; empty
 *     if it is only known that an etcd was started with them
 */
public record WorkingFlags(String servedBy, List<String> flags) {
  private static final Logger LOGGER = LoggerFactory.getLogger(WorkingFlags.class);

  /**
   * Reads the saved flags. If the file is missing, as after e2d versions before 1.0.0, returns the
   * flags of the last start.
   */
  public static Optional<WorkingFlags> of(NodeFiles files) {
    return read(files)
        .or(() ->
            LaunchRecord.last(files.etcdLaunch())
                .map(last -> new WorkingFlags("", last.additionalFlags())));
  }

  private static Optional<WorkingFlags> read(NodeFiles files) {
    try {
      return Optional.of(Files.readAllLines(files.etcdFlags()))
          .filter(lines -> !lines.isEmpty())
          .map(lines -> new WorkingFlags(lines.get(0), lines.subList(1, lines.size())))
          .filter(found -> found.flags.stream().allMatch(flag -> flag.matches("--[\\w-]+=.*")));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Saves the flags, and returns whether that succeeded. A failure does not prevent a start. */
  public boolean save(NodeFiles files) {
    try {
      if (!read(files).equals(Optional.of(this))) {
        DurableFile.replace(files.etcdFlags(), servedBy + "\n" + String.join("\n", flags));
      }
      return true;
    } catch (IOException e) {
      LOGGER.debug("{} cannot be written", files.etcdFlags(), e);
      return false;
    }
  }
}
