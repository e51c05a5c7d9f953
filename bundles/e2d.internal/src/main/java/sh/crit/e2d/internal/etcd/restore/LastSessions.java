package sh.crit.e2d.internal.etcd.restore;

import java.util.List;

/**
 * The leases that may hold locks, as a lost cluster had them last. Data with a lower revision must
 * not keep one with other keys, because its client would renew a lock that it has released.
 *
 * @param revision at which they were seen
 */
public record LastSessions(long revision, List<KnownLeases.Lease> leases) {
  public static final LastSessions NONE = new LastSessions(0, List.of());

  public LastSessions {
    leases = List.copyOf(leases);
  }

  /** Returns them if data with this revision has lost writes that they know of, and else none. */
  public List<KnownLeases.Lease> after(long reached) {
    return reached < revision ? leases : List.of();
  }
}
