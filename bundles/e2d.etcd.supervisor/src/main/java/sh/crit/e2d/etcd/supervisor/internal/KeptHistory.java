package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Remembers that e2d has adopted the cluster from an etcd that it did not manage. Such a cluster is
 * compacted only as {@code etcd.flags} specifies, because the data does not show the old etcd's
 * compaction settings, and a compaction cannot be undone.
 *
 * <p>There are two marker files. The one in e2d's own directory survives a restore of the data, and
 * the one in the member directory survives a loss of e2d's directory.
 */
record KeptHistory(NodeFiles files) {
  private static final String NAME = "keeps-history";

  private List<Path> markers() {
    return List.of(files.home().resolve(NAME), files.member().resolve(NAME));
  }

  boolean isSet() {
    return markers().stream().anyMatch(Files::exists);
  }

  /** Creates or deletes the marker files. A missing member directory is not created. */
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
