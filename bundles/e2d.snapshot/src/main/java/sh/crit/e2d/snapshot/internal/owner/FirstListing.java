package sh.crit.e2d.snapshot.internal.owner;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.store.KnownStore;
import sh.crit.e2d.snapshot.internal.store.StoreWatchdog;

/**
 * Answers the core bundle's checks of which cluster owns the backup store (turns) while the backups
 * are listed for the first time. That listing reads every backup's metadata. Until it finishes, the
 * answers are based only on the store's owner record. Thread-safe.
 */
public final class FirstListing implements StoreOwnership {
  /**
   * If the store does not respond for this long, the check fails instead of delaying the node's
   * start any further.
   */
  private static final Duration STALLED = Duration.ofSeconds(20);

  private final StoreOwner owner;
  private final KnownStore known;
  private final Timing timing;
  private final StoreWatchdog watchdog;
  private final AtomicBoolean running = new AtomicBoolean();
  private final AtomicReference<E2dException> failure = new AtomicReference<>();

  public FirstListing(StoreOwner owner, KnownStore known, Timing timing) {
    this.owner = owner;
    this.known = known;
    this.timing = timing;
    this.watchdog = new StoreWatchdog(known, timing);
  }

  @Override
  public Ownership turn(Participant me) throws E2dException {
    if (owner.hasListed() || me.role() == Participant.Role.EMPTY || !owner.describe(me)) {
      return owner.turn(me);
    }
    known.status().contact().begin();
    try {
      return turnWithoutListing(me);
    } catch (E2dException e) {
      known.status().contact().failed(e.getMessage());
      throw e;
    }
  }

  private Ownership turnWithoutListing(Participant me) throws E2dException {
    // Read the owner record before starting the listing, so that a store that is still booting does
    // not cause a failed listing.
    Optional<Ownership> own = owner.answer(me);
    known.status().contact().lists();
    if (running.compareAndSet(false, true)) {
      timing.once(Duration.ZERO, "the listing of the backups", this::list);
    }

    if (owner.hasListed()) {
      return owner.turn(me);
    }
    if (own.isPresent()) {
      return own.get();
    }
    E2dException failed = failure.get();
    if (failed != null) {
      throw failed;
    }
    if (watchdog.isUnresponsive(STALLED)) {
      throw new E2dException(
          ErrorCode.UNREACHABLE,
          "snapshot.owner",
          known.url(),
          known.url() + ": the listing of the backups is stalled");
    }
    return Ownership.LISTING;
  }

  private void list() {
    try (Catalog catalog = watchdog.watch(watchdog::open)) {
      owner.saw(watchdog.watch(catalog::listing));
      // Run a full ownership check immediately. Incremental backups wait for one, and the core
      // bundle's next check may be seconds away.
      owner.turn(owner.node().orElseThrow());
    } catch (E2dException e) {
      failure.set(e);
    } finally {
      running.set(false);
    }
  }
}
