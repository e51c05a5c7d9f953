package sh.crit.e2d.snapshot.internal.member;

import com.google.gson.JsonParseException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.json.Gsons;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.etcd.data.DatabaseRecords;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;

/**
 * Records which backup a cluster was restored from. It is stored in an etcd key and in a file.
 *
 * @param backup the ID of the restored backup, optionally followed by a revision
 * @param instead the hexadecimal ID of the cluster that an operator's command replaced; may be null
 * @param time when the restore was decided, ISO 8601 in UTC; null if a build before 1.0.0 wrote the
 *     marker
 * @param cluster the hexadecimal ID of the cluster that made the backup; null if it is not known
 */
public record RestoreMarker(String backup, String instead, String time, String cluster) {
  static final String KEY = "/_e2d/snapshot";
  private static final Logger LOG = LoggerFactory.getLogger(RestoreMarker.class);

  /** Returns the ID of the restored backup, without any revision suffix. */
  public String base() {
    return PointId.parse(backup).id();
  }

  /** The ID of the cluster that this cluster was restored or copied from; 0 if unknown. */
  public long previous() {
    return cluster == null || !cluster.matches("[0-9a-f]{1,16}") ? 0 : HexId.parse(cluster);
  }

  public Optional<Instant> restored() {
    try {
      return Optional.ofNullable(time).map(Instant::parse);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Whether the cluster was restored from a backup in the listed store's main history. */
  public boolean isFrom(Listing listing) {
    return listing.entries().stream()
        .filter(e -> !e.origin().timeline().diverged())
        .anyMatch(e ->
            e.id().equals(base()) || (previous() != 0 && e.origin().clusterId() == previous()));
  }

  public Participant.Past addTo(Participant.Past past, Listing listing) {
    return past.withRestore(true, isFrom(listing), Objects.requireNonNullElse(instead, ""));
  }

  /**
   * Returns the marker of this node's cluster; empty if the cluster was not restored. The marker
   * file takes precedence over the etcd key, because clients are served before the key is written.
   * Until then, the key is missing or describes an earlier restore.
   */
  public static Optional<RestoreMarker> of(NodeFiles files, OwnMember member) throws E2dException {
    Optional<RestoreMarker> own = beside(files);
    return own.isPresent() ? own : member.marker();
  }

  /** Reads the marker from the marker file or the database, if the member cannot be queried. */
  public static Optional<RestoreMarker> of(NodeFiles files, DatabaseRecords records)
      throws E2dException {
    AtomicReference<Optional<RestoreMarker>> found = new AtomicReference<>(beside(files));
    if (found.get().isEmpty()) {
      Bytes key = Bytes.of(KEY);
      records.newestFirst(
          1,
          records.extent().revision(),
          (record, value) -> {
            if (!record.key().equals(key)) {
              return true;
            }
            found.set(parse(new String(value.read().toArray(), StandardCharsets.UTF_8)));
            return false;
          });
    }
    return found.get();
  }

  private static Optional<RestoreMarker> beside(NodeFiles files) {
    try {
      if (Files.exists(files.restoreMarker())) {
        return parse(Files.readString(files.restoreMarker()));
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be read: {}", files.restoreMarker(), e.getMessage());
    }
    return Optional.empty();
  }

  static Optional<RestoreMarker> parse(String json) {
    try {
      return Optional.ofNullable(Gsons.COMPACT.fromJson(json, RestoreMarker.class))
          .filter(marker -> marker.backup() != null && !marker.backup().isEmpty());
    } catch (JsonParseException e) {
      LOG.warn("the key {} was not written by e2d: its value is not a restore record", KEY);
      return Optional.empty();
    }
  }
}
