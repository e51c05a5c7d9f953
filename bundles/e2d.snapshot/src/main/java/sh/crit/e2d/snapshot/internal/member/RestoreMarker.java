package sh.crit.e2d.snapshot.internal.member;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.PointId;

/**
 * The marker of a restored cluster.
 *
 * @param backup the ID of the restored backup or state
 * @param instead the cluster that was replaced by the operator's order, in hexadecimal digits; may
 *     be null
 * @param time when the restore was decided, ISO 8601 in UTC; null from an earlier version
 * @param cluster the cluster of the backup, in hexadecimal digits; null if it is not known
 */
public record RestoreMarker(String backup, String instead, String time, String cluster) {
  static final String KEY = "/_e2d/snapshot";
  private static final Logger LOG = LoggerFactory.getLogger(RestoreMarker.class);

  /** Returns the ID of the backup, without a revision after it. */
  public String base() {
    return PointId.parse(backup).id();
  }

  /** The cluster of which this one is a copy or the successor; 0 if it is not known. */
  public long former() {
    return cluster == null || !cluster.matches("[0-9a-f]{1,16}") ? 0 : HexId.parse(cluster);
  }

  public Optional<Instant> restored() {
    try {
      return Optional.ofNullable(time).map(Instant::parse);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** Whether the restored state belongs to this history and includes the revision. */
  public boolean reaches(Listing listing, long wanted) {
    return listing.entry(base()).isPresent()
        && PointId.parse(backup).revision().orElse(0) >= wanted;
  }

  static Optional<RestoreMarker> parse(String json) {
    try {
      return Optional.ofNullable(new Gson().fromJson(json, RestoreMarker.class))
          .filter(marker -> marker.backup() != null && !marker.backup().isEmpty());
    } catch (JsonParseException e) {
      LOG.warn("the key {} was not written by e2d: it has no JSON of a restore", KEY);
      return Optional.empty();
    }
  }
}
