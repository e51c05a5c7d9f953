package sh.crit.e2d.snapshot.internal.make;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.PendingMarks;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Keeps data that the majority of the members contradicts out of new backups. Backups continue when
 * no comparison is available. Safe for several threads.
 *
 * <p>A backup that a majority contradicts is deleted before a restore or a standby can see it. If
 * no version of the data has a majority, or there is no result in time, the backup is verified
 * without an agreement, and commands and the log warn that it may hold wrong data. The first backup
 * of a cluster does not wait. While its member's data differs, a node makes no backups and records
 * no changes.
 *
 * <p>A backup waits 4 minutes for the comparison. The comparison reads the member's database, not
 * the stored backup, so it misses a damaged value that was overwritten and compacted during the
 * upload.
 *
 * @param comparison empty while no bundle provides a comparison
 * @param background runs work that no backup waits for
 */
public record MajorityCheck(
    Supplier<Optional<DataComparison>> comparison,
    PendingMarks marks,
    OwnMember member,
    Catalog.Opening store,
    Consumer<Runnable> background) {
  private static final Logger LOG = LoggerFactory.getLogger(MajorityCheck.class);

  /**
   * How long a backup waits for the comparison. It is shorter than the time after which a backup
   * without progress is considered stuck.
   */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  public boolean isContradicted() {
    return comparison.get().filter(DataComparison::isContradicted).isPresent();
  }

  private boolean differs() {
    return comparison.get().filter(DataComparison::differs).isPresent();
  }

  /**
   * Whether the members' data differs. Runs a comparison first, unless a difference is already
   * known.
   */
  boolean findsDifference() throws E2dException {
    if (!differs()) {
      await(compare());
    }
    return differs();
  }

  /**
   * Whether a backup is from another member that left the cluster before its data was confirmed.
   */
  boolean isUnconfirmable(Entry backup, long ownId) throws E2dException {
    long source = backup.agreement().member();
    return source != 0
        && source != ownId
        && backup.agreement().agreed().isEmpty()
        && member.members().stream().noneMatch(each -> each.id() == source);
  }

  void warnIfDisputed(Entry backup, Consumer<String> progress) {
    if (backup.agreement().agreed().isEmpty() && differs()) {
      String warning =
          "backup "
              + backup.id()
              + " may hold wrong data: the members' data differs, and no majority has confirmed it; see e2d status";
      LOG.warn("{}", warning);
      progress.accept(warning);
    }
  }

  /**
   * Refuses a member whose data differs from the majority's. The pending marks are checked too,
   * because they cover a member that has left the cluster during its backup.
   */
  void requireUncontradicted(long memberId) throws E2dException {
    if (isContradicted() || marks.all().stream().anyMatch(each -> each.memberId() == memberId)) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "snapshot.make",
          member.url(),
          "this member is not backed up, because its data differs from that of the majority; run e2d snapshot on another node");
    }
  }

  /**
   * Starts comparing the members' data. The result is the IDs of the majority that has the same
   * data as this member, or empty if no comparison is available.
   */
  CompletableFuture<Set<Long>> compare() {
    return comparison
        .get()
        .map(DataComparison::compare)
        .orElseGet(() -> CompletableFuture.completedFuture(Set.of()));
  }

  /** Returns the result of a comparison; empty if it takes too long. */
  Set<Long> await(CompletableFuture<Set<Long>> result) throws E2dException {
    try {
      return result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("the backup continues without comparing the members: {}", e.toString());
      return Set.of();
    } catch (InterruptedException e) {
      throw Failures.interrupted(
          "snapshot.make", member.url(), "interrupted while the members were compared", e);
    }
  }

  /**
   * Runs the missing comparison for a backup in the background, so that later damage does not cast
   * doubt on the backup.
   */
  void compareLater(Entry backup) {
    Entry.Agreement known = backup.agreement();
    if (known.member() != 0 && known.agreed().isEmpty() && comparison.get().isPresent()) {
      background.accept(() -> recordLater(backup, compare()));
    }
  }

  /**
   * Records which members agree with a backup when the comparison finishes. No thread waits for the
   * result, because it may take hours.
   */
  void recordLater(Entry backup, CompletableFuture<Set<Long>> result) {
    long memberId = backup.agreement().member();
    var _ =
        result.thenAccept(agreed -> {
          if (agreed.contains(memberId)) {
            background.accept(
                () -> recordAgreement(backup.id(), new Entry.Agreement(memberId, agreed, "")));
          }
        });
  }

  private void recordAgreement(String backup, Entry.Agreement agreement) {
    try (Catalog catalog = store.open()) {
      catalog.update(
          backup, found -> found.with(agreement).suspecting(found.agreement().suspect()));
    } catch (E2dException e) {
      LOG.debug("backup {} stays without a comparison", backup, e);
    }
  }
}
