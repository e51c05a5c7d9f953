package sh.crit.e2d.snapshot.internal.make;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.common.files.DurableFile;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.spi.snapshot.RestoreTime;

/**
 * Recognises that the owner of a companion's cluster has restored it, which leaves no marker. The
 * cluster may keep its ID, because etcd derives that from the addresses of its founders.
 */
public record OwnerRestores(NodeFiles files) {

  private static final Logger LOG = LoggerFactory.getLogger(OwnerRestores.class);

  /** Only a restore that raises the revision skips so many between two backups. */
  private static final long JUMP = RestoreTime.BUMP / 2;

  /** More revisions than a cluster makes between the readings of its index and its revision. */
  private static final long UNLOGGED = 500_000;

  /** Remembers which cluster the node looks after now. One thread at a time may call. */
  public void note(long clusterId) {
    String id = HexId.format(clusterId);
    List<String> known = known();
    if (known.isEmpty() || !known.get(0).equals(id)) {
      try {
        String former = known.isEmpty() ? "" : known.get(0) + "\n";
        DurableFile.replace(files.companionClusters(), id + "\n" + former);
      } catch (IOException e) {
        LOG.warn("the cluster's ID cannot be saved: {}", FileErrors.fileAndReason(e));
      }
    }
  }

  private List<String> known() {
    try {
      return Files.readAllLines(files.companionClusters());
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Whether a cluster with a leader was restored since its last backup, which began a new log. */
  boolean wasRestored(Listing listing, Origin now) {
    return listing
        .newestOf(now.clusterId())
        .map(Entry::origin)
        .filter(
            last ->
                now.term() < last.term()
                    || now.index() < last.index()
                    || hasJumped(last, now)
                    || outrunsItsLog(last, now))
        .isPresent();
  }

  /** Each revision takes an entry of the log, so this also shows a restore soon after another. */
  private static boolean outrunsItsLog(Origin last, Origin now) {
    return now.index() > 0
        && now.revision() - last.revision() > now.index() - last.index() + UNLOGGED;
  }

  private static boolean hasJumped(Origin last, Origin now) {
    return now.revision() - last.revision() > JUMP;
  }

  /**
   * Returns a marker if this cluster replaces the one whose backups restores use. Either it has
   * appeared at that one's endpoints, or its revision was raised. This counts once: if the other
   * makes a backup after that, it lives, and takes the store back.
   */
  Optional<RestoreMarker> marker(Listing listing, Origin now) {
    Optional<Entry> own = listing.newestOf(now.clusterId());
    return listing
        .newest()
        .filter(other -> other.origin().clusterId() != 0)
        .filter(
            other ->
                (own.isEmpty() && hasJumped(other.origin(), now))
                    || hasAppearedAfter(other, now.clusterId()))
        .map(
            other -> {
              String id = HexId.format(other.origin().clusterId());
              return new RestoreMarker(other.id(), id, null, id);
            });
  }

  private boolean hasAppearedAfter(Entry other, long clusterId) {
    List<String> change =
        List.of(HexId.format(clusterId), HexId.format(other.origin().clusterId()));
    return known().equals(change)
        && other.time().toEpochMilli() <= files.companionClusters().toFile().lastModified();
  }
}
