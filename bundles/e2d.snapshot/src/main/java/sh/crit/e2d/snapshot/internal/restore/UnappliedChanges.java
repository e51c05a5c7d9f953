package sh.crit.e2d.snapshot.internal.restore;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.PointId;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Remembers which incremental backups (changes) cannot be applied, and which state is restored
 * instead. Thread-safe.
 */
final class UnappliedChanges {
  /** A failed replay is retried after this time, unless it failed because of damaged data. */
  private static final Duration PAUSE = Duration.ofMinutes(2);

  private final InstantSource clock;
  private Optional<Stuck> stuck = Optional.empty();

  /**
   * A replay that has failed.
   *
   * @param lastUsable the last state before the failure
   * @param chosen the state that is restored instead; empty until the operator has chosen one
   */
  record Stuck(PointId lastUsable, E2dException why, Optional<PointId> chosen, Instant since) {
    /** Whether the failure still applies, so that a retry would be pointless. */
    private boolean lasts(Instant now) {
      boolean refused = why.getCause() instanceof E2dException cause && Failures.isDamage(cause);
      return refused
          || chosen.isPresent()
          || Duration.between(since, now).abs().compareTo(PAUSE) < 0;
    }

    private boolean prevents(PointId state) {
      return state.id().equals(lastUsable.id())
          && state.revision().orElse(0) > lastUsable.revision().orElse(0);
    }
  }

  UnappliedChanges(InstantSource clock) {
    this.clock = clock;
  }

  /** Returns the failure that currently prevents a state from being tried. */
  synchronized Optional<Stuck> preventing(PointId state) {
    return stuck.filter(s -> s.prevents(state) && s.lasts(clock.instant()));
  }

  synchronized Optional<PointId> lastWorking() {
    return stuck.map(Stuck::lastUsable);
  }

  /**
   * Records a {@link ReplayFailure}, and returns it in the form shown to the operator.
   *
   * @param followed whether a standby is restoring. A standby falls back to an earlier state
   *     automatically, because its primary still has the later writes
   */
  synchronized E2dException failed(E2dException failure, boolean followed) {
    PointId lastUsable = ReplayFailure.lastWorking(failure).orElseThrow();
    E2dException why = followed ? failure : ReplayFailure.offering("e2d restore", failure);
    // Keep a choice that the operator has made during this attempt.
    Optional<PointId> chosen =
        followed
            ? Optional.of(lastUsable)
            : stuck.filter(s -> s.lastUsable().equals(lastUsable)).flatMap(Stuck::chosen);
    stuck = Optional.of(new Stuck(lastUsable, why, chosen, clock.instant()));
    return why;
  }

  synchronized void applied(PointId state) {
    stuck = stuck.filter(s -> !s.prevents(state));
  }

  /**
   * Accepts the operator's choice if it is a state before the failure, and returns whether it is.
   */
  synchronized boolean choose(PointId state) {
    Optional<Stuck> found =
        stuck.filter(s -> s.lastUsable().id().equals(state.id()) && !s.prevents(state));
    if (found.isPresent()) {
      stuck = found.map(s -> new Stuck(s.lastUsable(), s.why(), Optional.of(state), s.since()));
    }
    return found.isPresent();
  }
}
