package sh.crit.e2d.testkit.sim;

import java.util.Optional;
import sh.crit.e2d.ownership.record.OwnerRecord;

/**
 * Invariant 23 for one of two sites: replaced data does not serve again, and no other cluster is
 * stopped.
 */
final class SuccessionGuard {
  private static final long SECOND = 1_000_000_000L;

  /** Covers a slow listing, the question, the backup before the stop, and blocked calls. */
  private static final long TO_STOP = 240 * SECOND;

  private final Simulation sim;
  private final Site site;
  private final Site other;
  private boolean lastOwner;
  private boolean serving;
  private boolean unlinkedAtStart;
  private boolean mayStop;
  private boolean stopped;

  /** The time in the claim of the successor that served while this site was off. */
  private Optional<Long> replacedBy = Optional.empty();

  SuccessionGuard(Simulation sim, Site site, Site other) {
    this.sim = sim;
    this.site = site;
    this.other = other;
  }

  /** To be called every second. */
  void check() {
    if (!site.hasData()) {
      excuse();
      mayStop = false;
    }
    if (site.isOn()) {
      checkRunning();
      return;
    }
    serving = false;
    unlinkedAtStart = false;
    if (lastOwner && other.isRecorded()) {
      replacedBy = claim();
      lastOwner = false;
    }
  }

  private Optional<Long> claim() {
    return sim.store().sharedOwner().map(OwnerRecord::millis);
  }

  private void checkRunning() {
    lastOwner = site.isRecorded();
    if (!serving) {
      unlinkedAtStart |= !site.isLinked();
      mayStop |= unlinkedAtStart && !site.isRecorded();
    }
    if (serving && !site.runs()) {
      sim.invariants().require(9, mayStop, "a cluster that served all the time was stopped");
      stopped = true;
      serving = false;
    }
    serving |= site.serves() && site.runs();
    if (replacedBy.isEmpty() || !site.serves()) {
      return;
    }
    sim.invariants().require(23, unlinkedAtStart, "replaced data serves without a command");
    if (!replacedBy.equals(claim()) || !other.isOn() || !other.isLinked()) {
      // Without an answer about this very claim, only the two wrong clocks tell what came first.
      excuse();
    }
    sim.invariants()
        .require(
            23,
            !mustStop() || !site.hasAnsweredFor(TO_STOP) || !other.hasAnsweredFor(TO_STOP),
            "replaced data still serves beside its successor");
  }

  /** Whether the site serves replaced data, and has to find that out. */
  boolean mustStop() {
    return replacedBy.isPresent() && site.serves();
  }

  boolean hasStopped() {
    return stopped;
  }

  /** Forgets the replacement after a command, or when its record is destroyed. */
  void excuse() {
    replacedBy = Optional.empty();
    lastOwner = false;
  }
}
