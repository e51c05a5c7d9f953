package sh.crit.e2d.core.internal.engine.discovery;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.CloudMachine.State;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.core.internal.engine.Scheduler;
import sh.crit.e2d.core.internal.engine.observe.FactPoller;
import sh.crit.e2d.ownership.Ownership;

/**
 * Asks the cloud platform about individual machines that are missing from its list. They are the
 * machines of the cluster that owns the backup store, as recorded in that store. Used on the
 * decision thread only.
 */
final class MachineLookups {
  /** Multiplied by the number of machines, so that a node makes at most 120 lookups an hour. */
  private static final Duration INTERVAL_PER_MACHINE = Duration.ofSeconds(30);

  /**
   * How long a lookup counts as pending. This is shorter than the time for which the node
   * concurrently waits for an answer from the cluster that owns the store.
   */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(8);

  /**
   * The time allowed for booting. A platform reports a machine as running long before the node on
   * it can show, through the backup store, that its cluster is alive.
   */
  private static final Duration BOOT_TIME = Duration.ofMinutes(5);

  private final Scheduler scheduler;
  private final DiscoveryPace pace;
  private final Runnable onNews;
  private final Map<String, Lookup> lookups = new TreeMap<>();
  private boolean storeWasFree;

  /** See {@link Platform#state}. */
  interface Source {
    Optional<State> state(String id) throws E2dException;
  }

  MachineLookups(Scheduler scheduler, DiscoveryPace pace, Runnable onNews) {
    this.pace = pace;
    this.scheduler = scheduler;
    this.onNews = onNews;
  }

  /** Selects the machines to look up. No new lookup begins while the platform's list is empty. */
  void follow(Ownership store, List<CloudMachine> listed) {
    List<String> ids =
        store.machines().stream()
            .filter(id -> listed.stream().noneMatch(m -> m.id().equals(id)))
            .toList();
    lookups.keySet().retainAll(ids);
    boolean free = store.verdict() == Ownership.Verdict.FREE;
    if (free && !storeWasFree) {
      // Look up running machines again: the cluster that owns the store may have stopped answering
      // because they were stopped after the last lookup.
      lookups.values().removeIf(lookup -> lookup.state == State.RUNNING && !lookup.mayReturn());
    }
    storeWasFree = free;
    if (!listed.isEmpty()) {
      ids.forEach(id -> lookups.computeIfAbsent(id, Lookup::new));
    }
  }

  void clear() {
    lookups.clear();
  }

  boolean isStale() {
    return lookups.values().stream().anyMatch(lookup -> lookup.answers.isStale());
  }

  void poll(Source source) {
    Duration interval = INTERVAL_PER_MACHINE.multipliedBy(lookups.size());
    for (Lookup lookup : lookups.values()) {
      Duration usual = lookup.isPending() ? RETRY_INTERVAL : interval;
      lookup.answers.poll(
          usual, lookup.isPending() ? usual : pace.stretch(usual), () -> source.state(lookup.id));
    }
  }

  PlatformReport.Unlisted report() {
    return new PlatformReport.Unlisted(
        lookups.values().stream()
            .filter(Lookup::mayReturn)
            .map(lookup -> new CloudMachine(lookup.id, "", "", lookup.state))
            .toList(),
        lookups.values().stream().filter(Lookup::isPending).map(lookup -> lookup.id).toList());
  }

  private final class Lookup {
    private final String id;
    private final FactPoller<Optional<State>> answers =
        new FactPoller<>(scheduler, "machine", this::answered);
    private long pendingUntil = scheduler.nanos() + ANSWER_TIMEOUT.toNanos();
    private long bootsUntil = scheduler.nanos();

    /** The state from the last successful lookup. GONE also stands for an unknown machine. */
    private State state = State.GONE;

    Lookup(String id) {
      this.id = id;
    }

    private void answered() {
      answers.fact().value().ifPresent(answer -> enter(answer.orElse(State.GONE)));
      onNews.run();
    }

    private void enter(State next) {
      if (isDown()) {
        bootsUntil = scheduler.nanos() + BOOT_TIME.toNanos();
      }
      state = next;
      pendingUntil = scheduler.nanos();
    }

    private boolean isDown() {
      return state == State.STOPPED || state == State.STARTING;
    }

    boolean mayReturn() {
      return isDown() || (state == State.RUNNING && scheduler.nanos() - bootsUntil < 0);
    }

    boolean isPending() {
      return scheduler.nanos() - pendingUntil < 0;
    }
  }
}
