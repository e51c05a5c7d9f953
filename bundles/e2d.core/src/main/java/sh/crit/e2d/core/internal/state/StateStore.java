package sh.crit.e2d.core.internal.state;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.NodeState;

/** Keeps the {@link NodeState} across crashes. Called by one thread at a time. */
public interface StateStore {
  /**
   * Returns the last saved state, or {@link NodeState#NEW} if there is none.
   *
   * @throws E2dException STORAGE_UNUSABLE if the stored state is unreadable. A node that has
   *     forgotten its bootstrap votes could help to bootstrap a second cluster
   */
  NodeState load() throws E2dException;

  /**
   * Saves the state. Once this method returns, the state survives a power loss.
   *
   * @throws E2dException STORAGE_UNUSABLE if saving fails; the previous state is then kept
   */
  void save(NodeState state) throws E2dException;
}
