package sh.crit.e2d.core.internal.engine;

import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.engine.observe.DataPoller;
import sh.crit.e2d.core.internal.state.OwnerMemory;
import sh.crit.e2d.internal.cluster.DataDescriptor;

/**
 * The state that an engine starts with: saved promises, node name and data directory.
 *
 * @param state has a name and is already saved
 * @param data empty when etcd runs, because etcd must be asked instead
 */
record InitialState(
    NodeState state,
    Optional<DataDescriptor> data,
    OwnerMemory.Content owner,
    boolean startedFirst) {
  private static final Logger LOG = LoggerFactory.getLogger(InitialState.class);
  private static final int NAME_DIGITS = 8;

  /** Reads the disk, so it blocks. */
  static InitialState read(EngineConfig config, EngineParts parts) throws E2dException {
    NodeState saved = parts.store().load();
    if (!parts.process().state().running()) {
      // Before any decision, because a step could change or move the data.
      parts.process().binaryManager().checkAdoption();
    }
    parts.restorer().tidy();
    Optional<DataDescriptor> data =
        parts.process().state().running()
            ? Optional.empty()
            : Optional.of(DataPoller.inspect(parts.data()));
    if (data.isPresent() && isTemplate(config, saved, data.get()) && parts.data().isUnused()) {
      return again(config, parts);
    }
    NodeState named = named(config, saved, data);
    if (!named.equals(saved)) {
      parts.store().save(named);
    }
    return new InitialState(
        named, data, parts.owner().memory().load(), parts.owner().memory().isStartedFirst());
  }

  /**
   * Whether the data may be that of a template on which a cluster of one was bootstrapped, while
   * this machine is to be one of several. Every copy would be that same member.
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
   * Begins as a node that has never run; data that nobody wrote to has nothing to lose. After a
   * crash in between, the data is found again.
   */
  private static InitialState again(EngineConfig config, EngineParts parts) throws E2dException {
    NodeState fresh = named(config, NodeState.NEW, Optional.empty());
    parts.store().save(fresh);
    Path aside = parts.data().moveAside("template");
    LOG.warn("the data belongs to another machine and has no client writes; moved to {}", aside);
    return new InitialState(
        fresh, Optional.of(DataPoller.inspect(parts.data())), OwnerMemory.Content.NONE, false);
  }

  /**
   * Takes the configured name, else the saved one, else the one in the data, else makes a new one.
   * A saved name that was never used in a cluster counts only on the machine where it was made,
   * because machines that are copies of one another must not share it.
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
