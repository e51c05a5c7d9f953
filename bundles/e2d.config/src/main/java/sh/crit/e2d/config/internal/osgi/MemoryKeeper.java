package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.values.RememberedSettings;

/**
 * Keeps the configuration and the {@link NodeMemory} in sync. It records each accepted
 * configuration, and applies the values that other components have detected for undecided keys
 * (keys that were never set). Any thread may call it.
 */
final class MemoryKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationPublisher.class);

  private final Optional<NodeMemory> memory;
  private final Runnable reload;
  private volatile Set<Key<?>> undecided = Set.of();
  private volatile List<String> logged = List.of();
  private volatile List<Boolean> polled = List.of(false, false);

  MemoryKeeper(Optional<NodeMemory> memory, Runnable reload) {
    this.memory = memory;
    this.reload = reload;
  }

  /**
   * Records an accepted configuration. A failure is only logged, because a full disk must not keep
   * a configuration from taking effect.
   */
  void remember(LoadResult.Loaded accepted) {
    undecided = accepted.configuration().undecided();
    List<String> lines =
        RememberedSettings.KEYS.stream()
            .filter(accepted::isRemembered)
            .map(key -> RememberedSettings.describe(accepted, key))
            .toList();
    lines.stream().filter(line -> !logged.contains(line)).forEach(line -> LOG.info("{}", line));
    logged = lines;
    try {
      if (memory.isPresent()) {
        new RememberedSettings(memory.get()).keep(accepted);
      }
    } catch (IOException e) {
      LOG.warn("cannot record the settings of this node: {}", FileErrors.fileAndReason(e));
    }
  }

  /** Reloads the configuration once after a value has been detected for an undecided key. */
  void poll() {
    if (memory.isEmpty()) {
      return;
    }
    List<Boolean> found =
        List.of(
            isFound(Keys.CLUSTER_SIZE, memory.get().size()),
            isFound(Keys.SNAPSHOT_ENCRYPTION, memory.get().encryption()));
    boolean isNew = found.contains(true) && !found.equals(polled);
    polled = found;
    if (isNew) {
      reload.run();
    }
  }

  private boolean isFound(Key<?> key, NodeMemory.Fact fact) {
    return undecided.contains(key) && fact.recall().isPresent();
  }
}
