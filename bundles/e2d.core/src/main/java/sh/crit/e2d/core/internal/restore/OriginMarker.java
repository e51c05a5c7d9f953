package sh.crit.e2d.core.internal.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdContent;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Records which backup and cluster a restored cluster comes from, so that its backups can replace
 * those of the previous cluster.
 */
final class OriginMarker {
  private static final String VOLATILE = "/_e2d";
  private static final String MARKER = VOLATILE + "/snapshot";

  private final String json;

  /** Creates the marker. The origin is empty if the cluster that made the backup is unknown. */
  OriginMarker(Ballot ballot, Optional<String> origin) {
    Map<String, String> marker = new TreeMap<>();
    marker.put("backup", ballot.backup());
    if (ballot.instead() != 0) {
      marker.put("instead", HexId.format(ballot.instead()));
    }
    if (ballot.time() != 0) {
      marker.put("time", Instant.ofEpochMilli(ballot.time()).toString());
    }
    origin.ifPresent(cluster -> marker.put("cluster", cluster));
    json = Gsons.COMPACT.toJson(marker);
  }

  /**
   * Writes the marker as a file into a data directory. The file is needed because etcd serves
   * clients before the marker is stored as an etcd key.
   */
  void writeTo(Path dataDir) throws E2dException {
    Path file = new NodeFiles(dataDir).restoreMarker();
    try {
      DurableFile.replace(file, json);
    } catch (IOException e) {
      throw RestoreWorkspace.unusable(file, e);
    }
  }

  /**
   * Deletes the etcd keys under {@code /_e2d} and writes the marker key. Returns false if an
   * earlier call has already done so.
   */
  boolean putInto(EtcdContent content, List<String> endpoints, Duration deadline)
      throws E2dException {
    return content.mark(endpoints, VOLATILE, MARKER, json, deadline);
  }
}
