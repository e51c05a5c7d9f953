package sh.crit.e2d.core.internal.state;

import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.NodeState;

/** Keeps the {@link NodeState} across crashes. Called by one thread at a time. */
public interface StateStore {
  /**
   * The last saved state, or {@link NodeState#NEW} if there is none.
   *
   * @throws E2dException STORAGE_UNUSABLE when the stored state is unreadable: without its
   *     promises, this node could help to bootstrap a second cluster
   */
  NodeState load() throws E2dException;

  /**
   * Saves the state. When this returns, it survives a power loss.
   *
   * @throws E2dException STORAGE_UNUSABLE; the previous state is kept then
   */
  void save(NodeState state) throws E2dException;
}
