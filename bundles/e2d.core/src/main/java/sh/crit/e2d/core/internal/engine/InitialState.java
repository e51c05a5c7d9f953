package sh.crit.e2d.core.internal.engine;

import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.engine.observe.DataPoller;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.ownership.node.NodeOwnership;

/**
 * The state that the engine starts with, as read from disk.
 *
 * @param state the node's saved state, such as its promises to other nodes; always has a name
 * @param data describes the data directory; empty while etcd runs, because etcd must then be asked
 */
record InitialState(
    NodeState state, Optional<DataDescriptor> data, NodeOwnership owner, boolean startedFirst) {
  private static final Logger LOG = LoggerFactory.getLogger(InitialState.class);
  private static final int NAME_DIGITS = 8;

  /** Reads the initial state from disk. Blocks. */
  static InitialState read(EngineConfig config, EngineParts parts) throws E2dException {
    NodeState saved = parts.store().load();
    if (!parts.process().state().running()) {
      // Check data that e2d has never run before the engine's first decision, because the resulting
      // step could change or move the data.
      parts.process().binaryManager().checkAdoption();
    }
    parts.restorer().tidy();
    Optional<DataDescriptor> data =
        parts.process().state().running()
            ? Optional.empty()
            : Optional.of(DataPoller.inspect(parts.data()));
    if (data.isPresent() && isTemplate(config, saved, data.get()) && parts.data().isUnused()) {
      return startFresh(config, parts);
    }
    NodeState named = named(config, saved, data);
    if (!named.equals(saved)) {
      parts.store().save(named);
    }
    return new InitialState(
        named, data, parts.owner().memory().load(), parts.owner().memory().isStartedFirst());
  }

  /**
   * Whether the data may come from a machine image on which a single-member cluster was
   * bootstrapped, while this machine is meant to be one of several members. Every clone of the
   * image would be that same member.
   */
  private static boolean isTemplate(EngineConfig config, NodeState saved, DataDescriptor data) {
    return config.spec().hasDataOfAnotherMachine()
        && config.spec().requiredClusterSize() > 1
        && saved.stance() == Stance.ACTIVE
        && saved.inPlaceRestore().isEmpty()
        && data.isIntact()
        && data.members().size() == 1
        && !data.members().get(0).isAt(config.peerUrl());
  }

  /**
   * Moves the data aside and starts as a new node. No client has written to the data, so nothing is
   * lost. If e2d crashes before the move, the next start detects the same data again.
   */
  private static InitialState startFresh(EngineConfig config, EngineParts parts)
      throws E2dException {
    NodeState fresh = named(config, NodeState.NEW, Optional.empty());
    parts.store().save(fresh);
    Path aside = parts.data().moveAside("template");
    LOG.warn("the data belongs to another machine and has no client writes; moved to {}", aside);
    return new InitialState(
        fresh, Optional.of(DataPoller.inspect(parts.data())), NodeOwnership.NONE, false);
  }

  /**
   * Returns the state with a node name: the configured name, else the saved one, else the one in
   * etcd's data, else a new one. A saved name that was never used in a cluster is valid only on the
   * machine that generated it, because cloned machines must not share a name.
   */
  private static NodeState named(
      EngineConfig config, NodeState saved, Optional<DataDescriptor> data) {
    if (!config.name().isEmpty()) {
      return config.name().equals(saved.name()) ? saved : saved.withName(config.name());
    }
    boolean copied = !saved.machine().isEmpty() && !saved.machine().equals(config.machine());
    if (!saved.name().isEmpty() && !copied) {
      return saved;
    }
    return data.map(DataDescriptor::memberName)
        .filter(n -> !n.isEmpty())
        .map(saved::withName)
        .orElseGet(() -> saved.withName(newName(config), config.machine()));
  }

  private static String newName(EngineConfig config) {
    return "e2d-" + config.instance().substring(0, NAME_DIGITS);
  }
}
