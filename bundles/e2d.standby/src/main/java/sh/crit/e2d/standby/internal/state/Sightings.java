package sh.crit.e2d.standby.internal.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Since when this node knows of something that another one has written. The writer's time would
 * tell the age only if both clocks agreed. Safe for several threads.
 */
final class Sightings {

  private final StandbyNode node;
  private final Map<String, Sighting> first = new HashMap<>();

  private record Sighting(long value, long nanos) {}

  Sightings(StandbyNode node) {
    this.node = node;
  }

  /** Notes the present value of something, and returns for how long it has been known. */
  synchronized Duration see(String what, long value) {
    long now = node.nanos();
    Sighting since =
        first.merge(
            what, new Sighting(value, now), (old, next) -> old.value() == value ? old : next);
    return Duration.ofNanos(now - since.nanos());
  }
}
