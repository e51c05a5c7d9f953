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
 * Prevents backups of a member whose data differs from that of the majority. While the data
 * differs, the member's node makes neither full nor incremental backups. Backups continue if the
 * members cannot be compared. Thread-safe.
 *
 * <p>A backup that a majority contradicts is deleted before a restore or a standby can see it. If
 * no version of the data has a majority, or there is no result in time, the backup is accepted
 * without confirmation, and commands and the log warn that it may hold wrong data.
 *
 * <p>Each backup except a cluster's first waits up to 4 minutes for the comparison. The comparison
 * reads the member's database, not the stored backup, so it misses a damaged value that was
 * overwritten and compacted during the upload.
 *
 * @param comparison supplies the service that compares the members; empty while there is none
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
   * Whether a backup was taken from another member, which left the cluster before a majority
   * confirmed the backup's data.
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
   * Refuses to back up a member whose data differs from the majority's. Also checks {@code marks},
   * the members whose backups are yet to be marked as wrong, because this member may have left the
   * cluster during its backup.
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
   * Starts comparing the members' data. The result holds the IDs of the members with the same data
   * as this one if they are a majority. It is empty otherwise, or if no comparison is available.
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
   * If no majority has confirmed a backup yet, compares the members in the background, so that
   * damage that occurs later does not cast doubt on the backup.
   */
  void compareLater(Entry backup) {
    Entry.Agreement known = backup.agreement();
    if (known.member() != 0 && known.agreed().isEmpty() && comparison.get().isPresent()) {
      background.accept(() -> recordLater(backup, compare()));
    }
  }

  /**
   * When the comparison finishes, records in the store which members agree with the backup. No
   * thread waits for the result, because the comparison may take hours.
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
