package sh.crit.e2d.core.internal.state;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.NodeMemory;

/**
 * Keeps a copy of {@link NodeState#heldData} outside the data directory. Otherwise a node whose
 * directory was emptied would consider itself new, and could serve an empty cluster.
 */
public record RememberingStateStore(StateStore store, NodeMemory.Fact data) implements StateStore {
  private static final Logger LOG = LoggerFactory.getLogger(RememberingStateStore.class);

  @Override
  public NodeState load() throws E2dException {
    NodeState saved = store.load();
    if (saved.equals(NodeState.NEW)) {
      return saved.withHeldData(data.recall().isPresent());
    }
    remember(saved);
    return saved;
  }

  @Override
  public void save(NodeState state) throws E2dException {
    store.save(state);
    remember(state);
  }

  /**
   * Records whether the node has data. A failure is logged only at debug level, because the
   * launcher has already warned if there is no writable location.
   */
  private void remember(NodeState state) {
    try {
      if (state.heldData()) {
        data.keep("this node has member data");
      } else {
        data.forget();
      }
    } catch (IOException e) {
      LOG.debug("cannot record whether this node has data: {}", FileErrors.fileAndReason(e));
    }
  }
}
