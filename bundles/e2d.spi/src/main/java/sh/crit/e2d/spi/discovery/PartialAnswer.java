package sh.crit.e2d.spi.discovery;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;

/**
 * The cause of a failure of {@link DiscoveryProvider#discover} that has found some peers all the
 * same, as when one zone does not answer. A node contacts them and may join their cluster. For all
 * else the search has failed, so that no cluster is bootstrapped or recovered on it.
 */
public final class PartialAnswer extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Answer found;

  /**
   * @param found not null
   */
  public PartialAnswer(Answer found) {
    super("found " + found.peers() + ", but there may be more", null, false, false);
    this.found = found;
  }

  /** What was found before or despite a failure; nobody if it has no such cause. */
  public static Answer of(E2dException failure) {
    return failure.getCause() instanceof PartialAnswer partial
        ? partial.found
        : Answer.of(List.of());
  }
}
