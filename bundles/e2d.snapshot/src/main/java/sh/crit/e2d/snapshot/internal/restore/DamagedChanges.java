package sh.crit.e2d.snapshot.internal.restore;

import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/** Responds when a command finds that incremental backups (changes) cannot be restored. */
public record DamagedChanges(KnownStore known, Chains chains, FullBackup backup) {

  /** Makes a full backup of the current state, without deleting old backups. */
  public interface FullBackup {
    BackupView make(Consumer<String> progress) throws E2dException;
  }

  /** Reads the changes after a backup again, and fails if they are damaged. */
  public void verify(Catalog catalog, Entry base, Consumer<String> progress) throws E2dException {
    Optional<E2dException> damage = chains.reread(catalog, base).broken().filter(Chains::isBreak);
    note(catalog, base);
    if (damage.isPresent()) {
      boolean newest = catalog.listing().best().filter(e -> e.id().equals(base.id())).isPresent();
      throw newest ? replaced("a verification", damage.get(), progress) : damage.get();
    }
  }

  /**
   * Handles the failure of a restore test, and returns the error to report.
   *
   * @param newest whether the test was of the newest state
   */
  public E2dException afterTest(E2dException failure, boolean newest, Consumer<String> progress) {
    rereadAfter(failure);
    boolean ofChanges = ReplayFailure.lastWorking(failure).isPresent() || Chains.isBreak(failure);
    return newest && ofChanges ? replaced("a restore test", failure, progress) : failure;
  }

  /**
   * Reads the changes after the newest backup again if the failure indicates damage. The recorder
   * of changes relies on cached reads, so it would not otherwise learn of the damage.
   */
  public void rereadAfter(E2dException failure) {
    if (!Failures.isDamage(failure)) {
      return;
    }
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.listing();
      Optional<Entry> newest = listing.best().filter(e -> !e.isForeign());
      if (newest.isPresent()) {
        chains.reread(catalog, newest.get());
      }
      listing.entries().stream()
          .filter(entry -> chains.beforeDamage(entry).isPresent())
          .forEach(entry -> note(catalog, entry));
    } catch (E2dException e) {
      failure.addSuppressed(e);
    }
  }

  /** Records in the backup's metadata where its changes are damaged, so that every node sees it. */
  private void note(Catalog catalog, Entry base) {
    Optional<Entry.LastGood> end = chains.beforeDamage(base);
    if (base.isDescribed() && !end.equals(base.damagedAfter())) {
      catalog.recordDamage(base, entry -> entry.withDamageAfter(end));
    }
  }

  /**
   * Makes a full backup, because the newest changes cannot be restored. The next test will then
   * pass, so the failure is also reported as an incident in the node's status.
   *
   * @return the failure, with the outcome of the backup added to its message
   */
  private E2dException replaced(String test, E2dException failure, Consumer<String> progress) {
    String remedy;
    try {
      remedy = "backup " + backup.make(progress).id() + " has the current state";
      // Pass the cause, so that this incident replaces the one that the backup has just reported in
      // other words for the same damaged changes.
      String cause =
          (failure.getCause() instanceof E2dException inner ? inner : failure).getMessage();
      known
          .status()
          .reportIncident(test + " failed: " + failure.getMessage() + "; " + remedy, cause);
    } catch (E2dException e) {
      remedy = "no new backup could be taken: " + e.getMessage();
    }
    String message = failure.getMessage() + "; " + remedy;
    return Failures.reworded(failure, message);
  }
}
