package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.HexId;

/**
 * The record in a cluster's backup store that says whether the cluster may accept writes, or must
 * yield to a successor.
 *
 * <p>If a failover is forced on two standbys, the one that reaches the previous primary's store
 * later is fenced (its writes are blocked).
 *
 * @param serial a version number that grows with each write
 * @param id the ID of the failover, and of the fence that it causes; 0 for none
 * @param successor the store of the cluster that takes over, or that this cluster follows
 * @param cluster the ID of that cluster; empty if it is not known
 * @param revision the last revision of this cluster that the successor has; 0 if it is not known
 * @param planned whether this cluster stopped accepting writes before the failover, so that nothing
 *     was lost
 * @param followed when a standby last registered here, in milliseconds since 1970; the primary
 *     answers each new value with a heartbeat
 * @param follower the store of that standby; empty if it is not known
 * @param owner the ID of this store's cluster if it became the primary by taking over; otherwise
 *     empty
 * @param withdrawn the IDs of the most recently withdrawn failovers, whose fences may be lifted
 */
public record Succession(
    long serial,
    Stage stage,
    long id,
    String successor,
    String cluster,
    long revision,
    boolean planned,
    long followed,
    String follower,
    String owner,
    List<Long> withdrawn) {

  /** The value for a store without a record. */
  public static final Succession NONE =
      new Succession(0, Stage.PRIMARY, 0, "", "", 0, false, 0, "", "", List.of());

  /**
   * How often the record is rewritten, so that it uses the current encryption key and the store's
   * lifecycle rules do not delete it.
   */
  public static final Duration REWRITE = Duration.ofHours(1);

  private static final int KEPT = 32;

  /** How often a standby renews its registration. */
  private static final Duration REGISTRATION = Duration.ofDays(1);

  private static final Duration FORGOTTEN = Duration.ofDays(7);

  public enum Stage {
    /** The cluster accepts writes. */
    PRIMARY,
    /** A standby asks the cluster to stop, and waits for its last changes. */
    REQUESTED,
    /** A standby has taken over. */
    SUCCEEDED,
    /** The cluster is a standby, or is about to become one. */
    FOLLOWING
  }

  public Succession {
    Objects.requireNonNull(stage, "stage");
    successor = Objects.requireNonNullElse(successor, "");
    cluster = Objects.requireNonNullElse(cluster, "");
    follower = Objects.requireNonNullElse(follower, "");
    owner = Objects.requireNonNullElse(owner, "");
    withdrawn = withdrawn == null ? List.of() : List.copyOf(withdrawn);
  }

  public boolean exists() {
    return serial != 0;
  }

  /**
   * Whether this record forbids the cluster to accept writes. It does not if its ID is {@code
   * superseded}, which means that the cluster has since taken over.
   */
  public boolean stops(long superseded) {
    return stage != Stage.PRIMARY && id != 0 && id != superseded;
  }

  public boolean isOld(Instant now) {
    return exists() && serial < now.minus(REWRITE).toEpochMilli();
  }

  public boolean hasStandby(Instant now) {
    return followed > now.minus(FORGOTTEN).toEpochMilli();
  }

  public boolean isBy(long clusterId) {
    return stage != Stage.PRIMARY && cluster.equals(HexId.format(clusterId));
  }

  /**
   * Returns a copy at the given stage. If the failover ID changes, the previous ID is listed as
   * withdrawn.
   */
  public Succession at(Stage next, long nextId, String store, String byCluster) {
    List<Long> gone = withdrawing(Set.of(id)).stream().filter(each -> each != nextId).toList();
    String standby = next == Stage.FOLLOWING ? "" : follower;
    return new Succession(
        serial, next, nextId, store, byCluster, revision, planned, followed, standby, owner, gone);
  }

  public Succession upTo(long last, boolean inOrder) {
    return new Succession(
        serial, stage, id, successor, cluster, last, inOrder, followed, follower, owner, withdrawn);
  }

  /**
   * Returns a copy that lets the cluster accept writes again. It lists this record's ID and the
   * given fences as withdrawn.
   */
  public Succession asPrimary(String byOwner, Set<Long> fences) {
    Set<Long> ids = new TreeSet<>(fences);
    ids.add(id);
    return new Succession(
        serial, Stage.PRIMARY, 0, "", "", 0, false, followed, follower, byOwner, withdrawing(ids));
  }

  public Succession followedAt(Instant now) {
    return followedBy(follower, now);
  }

  /**
   * Returns a copy in which a standby is registered. The registration time is at least the serial,
   * which reflects the fastest clock among the record's writers, so that no node considers the
   * registration expired.
   */
  public Succession followedBy(String store, Instant now) {
    long time = Math.max(Math.max(now.toEpochMilli(), serial), followed + 1);
    return new Succession(
        serial, stage, id, successor, cluster, revision, planned, time, store, owner, withdrawn);
  }

  /** Whether it is time for a standby to renew its registration. */
  public boolean needsFollower(Instant now) {
    return follower.isEmpty()
        || followed < Math.max(now.toEpochMilli(), serial) - REGISTRATION.toMillis();
  }

  /**
   * Returns a copy with the next serial. The serial is at least the current time, so that it grows
   * even if the store loses the record.
   */
  public Succession numbered(Instant now) {
    long next = Math.max(serial + 1, now.toEpochMilli());
    return new Succession(
        next, stage, id, successor, cluster, revision, planned, followed, follower, owner,
        withdrawn);
  }

  private List<Long> withdrawing(Set<Long> ids) {
    return Stream.concat(ids.stream(), withdrawn.stream())
        .filter(each -> each != 0)
        .distinct()
        .limit(KEPT)
        .toList();
  }

  /** Returns a human-readable description of the successor. */
  public String other() {
    return (cluster.isEmpty() ? "the cluster" : "cluster " + cluster) + " of " + successor;
  }
}
