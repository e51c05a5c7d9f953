package sh.crit.e2d.db.lock;

import java.time.Duration;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * A leader election. It has at most one leader at a time, and every client can look up that leader.
 * Safe for use by several threads.
 *
 * <p>The leader holds a lock with a value, so the documentation of {@link Locks} applies here too.
 */
@ProviderType
public interface Election {
  /**
   * Waits to become the leader. Candidates are elected in the order of their calls.
   *
   * @param value the value that other clients see, for example an address
   * @param timeout how long to wait; zero to try once
   * @return empty if another client was the leader until the timeout
   * @throws E2dbException UNAVAILABLE, CLOSED
   */
  Optional<Leadership> campaign(String value, Duration timeout);

  /** Returns the current leader; empty if there is none. */
  Optional<Leader> leader();

  /**
   * Waits until the leader or its value changes. If it changes several times in a short time, only
   * the last state is returned.
   *
   * @param known the result of the previous call, or of {@link #leader}
   * @return the current leader; {@code known} if nothing has changed
   */
  Optional<Leader> observe(Optional<Leader> known, Duration timeout);
}
