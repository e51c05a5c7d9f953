package sh.crit.e2d.spi.discovery;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.spi.discovery.DiscoveryProvider.Answer;

/**
 * The cause of a {@link DiscoveryProvider#discover} failure in which some peers were still found,
 * for example when one zone does not answer. A node contacts these peers and may join their
 * cluster. For all other purposes the search counts as failed, so no cluster is bootstrapped or
 * recovered based on it.
 */
public final class PartialAnswer extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient Answer found;

  /**
   * @param found the peers that were found; not null
   */
  public PartialAnswer(Answer found) {
    super("found " + found.peers() + ", but there may be more", null, false, false);
    this.found = found;
  }

  /**
   * Returns the peers that were found before or despite a failure; none if the failure's cause is
   * not a partial answer.
   */
  public static Answer of(E2dException failure) {
    return failure.getCause() instanceof PartialAnswer partial
        ? partial.found
        : Answer.of(List.of());
  }
}
