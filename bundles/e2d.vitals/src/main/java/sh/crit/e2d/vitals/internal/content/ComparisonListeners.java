package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.internal.measurements.DataComparison.Listener;

/**
 * Notifies listeners when a member's data is found to be wrong, because the other members
 * contradict it. Thread-safe.
 */
final class ComparisonListeners {
  private static final Logger LOG = LoggerFactory.getLogger(ComparisonListeners.class);
  private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(10);

  /** The contradictions that each listener has already been notified of. */
  private final Map<Listener, List<Contradiction>> notified = new ConcurrentHashMap<>();

  void add(Listener listener) {
    notified.put(listener, List.of());
  }

  void remove(Listener listener) {
    notified.remove(listener);
  }

  void reportsChanged() {
    notified.keySet().forEach(Listener::reported);
  }

  /**
   * Notifies all listeners that a member's data is wrong, and waits until they have marked that
   * member's backups as suspect.
   */
  void tellAll(Contradiction member) {
    notified.keySet().forEach(listener -> tell(listener, member));
  }

  /**
   * Notifies each listener of the current contradictions that it does not know yet, and waits until
   * it has marked those members' backups as suspect.
   */
  void tellNew(List<Contradiction> present) {
    notified.forEach((listener, known) -> {
      notified.replace(listener, present);
      present.stream().filter(each -> !known.contains(each)).forEach(each -> tell(listener, each));
    });
  }

  private static void tell(Listener listener, Contradiction contradiction) {
    try {
      listener.confirmed(contradiction).get(LISTENER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "the backups of member {} are not marked yet: {}", contradiction.name(), e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
