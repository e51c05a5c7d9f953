package sh.crit.e2d.db.lock;

import java.time.Duration;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;
import sh.crit.e2d.db.E2dbException;

/**
 * One leader at a time, which every client can look up. Safe for use by several threads.
 *
 * <p>The leader holds a lock with a value; the description of {@link Locks} applies to it.
 */
@ProviderType
public interface Election {
  /**
   * Waits to become the leader, in the order of the calls.
   *
   * @param value for the others, for example an address
   * @param timeout zero to try once
   * @return empty if another one was the leader all the time
   * @throws E2dbException UNAVAILABLE, CLOSED
   */
  Optional<Leadership> campaign(String value, Duration timeout);

  /** Returns the current leader; empty if there is none. */
  Optional<Leader> leader();

  /**
   * Waits until the leader or its value changes. If it changes several times in a short time, only
   * the last state is returned.
   *
   * @param known what was returned before, or by {@link #leader}
   * @return the current leader; {@code known} if nothing has changed
   */
  Optional<Leader> observe(Optional<Leader> known, Duration timeout);
}
