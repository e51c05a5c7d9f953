package sh.crit.e2d.web.internal.history;

/**
 * The client load on one etcd. Unknown values are null.
 *
 * @param reads range requests per second
 * @param slow requests per minute that etcd logs as "took too long"
 * @param watchers the number of watchers
 * @param behind the number of watchers that have not been sent the latest changes
 */
public record ClientLoad(Double reads, Double slow, Double watchers, Double behind) {
  public static final ClientLoad UNKNOWN = new ClientLoad(null, null, null, null);

  /**
   * Replaces negative and non-finite values with null. A peer's message may contain any number,
   * even one that cannot be written as JSON.
   */
  public ClientLoad {
    reads = plausible(reads);
    slow = plausible(slow);
    watchers = plausible(watchers);
    behind = plausible(behind);
  }

  private static Double plausible(Double value) {
    return value != null && Double.isFinite(value) && value >= 0 ? value : null;
  }
}
