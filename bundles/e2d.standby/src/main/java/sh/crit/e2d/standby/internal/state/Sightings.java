package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks when this node first saw a value that another node wrote. The writer's timestamp would
 * give the age only if both clocks agreed. Thread-safe.
 */
final class Sightings {

  private final StandbyNode node;
  private final Map<String, Sighting> first = new HashMap<>();

  private record Sighting(long value, long nanos) {}

  Sightings(StandbyNode node) {
    this.node = node;
  }

  /**
   * Records the current value under a name, and returns how long this node has known that value.
   */
  synchronized Duration see(String what, long value) {
    long now = node.nanos();
    Sighting since =
        first.merge(
            what, new Sighting(value, now), (old, next) -> old.value() == value ? old : next);
    return Duration.ofNanos(now - since.nanos());
  }
}
