package sh.crit.e2d.web.internal.history;

/**
 * What clients ask of one etcd. What is not known is null.
 *
 * @param reads range requests a second
 * @param slow requests a minute that etcd logs as "took too long"
 * @param watchers how many there are
 * @param behind how many of them have not been sent the latest changes
 */
public record ClientLoad(Double reads, Double slow, Double watchers, Double behind) {
  public static final ClientLoad UNKNOWN = new ClientLoad(null, null, null, null);

  /** A peer's message may have any number, even one that JSON cannot hold. */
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
