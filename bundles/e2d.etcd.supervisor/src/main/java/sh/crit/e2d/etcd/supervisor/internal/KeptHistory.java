package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Remembers that the cluster was adopted, so that e2d compacts it only as {@code etcd.flags}
 * specifies. The data does not show how the old etcd compacted, and a compaction cannot be undone.
 *
 * <p>There are two marker files: the one among the node's files survives a restore of the data, and
 * the one in the member directory survives a loss of the node's files.
 */
record KeptHistory(NodeFiles files) {
  private static final String NAME = "keeps-history";

  private List<Path> markers() {
    return List.of(files.home().resolve(NAME), files.member().resolve(NAME));
  }

  boolean isSet() {
    return markers().stream().anyMatch(Files::exists);
  }

  /** Sets or clears the markers. It creates no member directory. */
  void set(boolean keep) throws IOException {
    for (Path marker : markers()) {
      if (!keep) {
        Files.deleteIfExists(marker);
      } else if (Files.isDirectory(marker.getParent()) && !Files.exists(marker)) {
        DurableFile.replace(marker, "");
      }
    }
  }
}
