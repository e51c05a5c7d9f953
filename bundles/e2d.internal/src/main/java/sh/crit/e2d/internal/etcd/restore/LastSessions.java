package sh.crit.e2d.internal.etcd.restore;

import java.util.List;

/**
 * The last known state of those leases of a lost cluster that may hold locks. If older data has
 * such a lease with different keys, the lease must not be kept, because its client would go on
 * renewing a lock that it has released.
 *
 * @param revision the revision at which the leases were seen
 */
public record LastSessions(long revision, List<KnownLeases.Lease> leases) {
  public static final LastSessions NONE = new LastSessions(0, List.of());

  public LastSessions {
    leases = List.copyOf(leases);
  }

  /**
   * Returns the leases if they were seen at a later revision than the data has reached; otherwise
   * none.
   */
  public List<KnownLeases.Lease> after(long reached) {
    return reached < revision ? leases : List.of();
  }
}
