package sh.crit.e2d.config.internal.machine;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;

/**
 * The reason why a configuration is checked. A value that would be refused at a start is also
 * refused on every other occasion.
 */
public sealed interface Occasion {
  /**
   * Whether a command sets or removes this key. Its value must then work, even if a node could
   * start without it.
   */
  default boolean sets(Key<?> key) {
    return false;
  }

  /** Whether a command or an edit of the file gives this key the value that it has now. */
  default boolean changes(Key<?> key, Configuration now) {
    return sets(key) || before().filter(old -> !old.get(key).equals(now.get(key))).isPresent();
  }

  /** The configuration that is being replaced, if it is known. */
  default Optional<Configuration> before() {
    return Optional.empty();
  }

  /**
   * The node is starting. Some problems are tolerated, so that an etcd that is already running is
   * not left unmanaged.
   */
  record Start() implements Occasion {}

  /** An operator asks whether the next start would succeed. */
  record Validation() implements Occasion {}

  /**
   * The configuration changes.
   *
   * @param keys the keys that a command sets or removes; empty for an edited file
   */
  record Change(Optional<Configuration> before, List<Key<?>> keys) implements Occasion {
    @Override
    public boolean sets(Key<?> key) {
      return keys.contains(key);
    }
  }
}
