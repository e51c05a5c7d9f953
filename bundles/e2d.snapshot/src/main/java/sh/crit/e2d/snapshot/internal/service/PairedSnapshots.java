package sh.crit.e2d.snapshot.internal.service;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.restore.PairedOffers;
import sh.crit.e2d.snapshot.internal.store.BothStores;

/** The backup commands of a node with two stores. Those that are not here use the first store. */
public final class PairedSnapshots extends SnapshotService {
  private static final Logger LOG = LoggerFactory.getLogger(PairedSnapshots.class);

  /** How long a stop waits for one store once the other has the member's last writes. */
  private static final Duration BEFORE_STOP = Duration.ofSeconds(10);

  private final SnapshotService first;
  private final SnapshotService second;
  private final PairedOffers offers;
  private final BothStores both;
  private final BooleanSupplier secondIsForeign;

  /**
   * @param secondIsForeign whether the second store belongs to a cluster with another first store
   */
  public PairedSnapshots(
      SnapshotService first,
      SnapshotService second,
      PairedOffers offers,
      BothStores both,
      BooleanSupplier secondIsForeign) {
    super(first);
    this.first = first;
    this.second = second;
    this.offers = offers;
    this.both = both;
    this.secondIsForeign = secondIsForeign;
  }

  @Override
  public Optional<Snapshots> secondary() {
    return Optional.of(second);
  }

  @Override
  public void storeChanges() {
    CompletableFuture<Void> other =
        CompletableFuture.runAsync(second::storeChanges, both.threads());
    first.storeChanges();
    other.join();
  }

  /** Succeeds if either store has the data, because a restore takes the later of the two. */
  @Override
  public void storeRemains() throws E2dException {
    both.call(
        secondIsForeign.getAsBoolean() ? List.of(first) : List.of(first, second),
        BEFORE_STOP,
        store -> {
          store.storeRemains();
          return store;
        });
  }

  @Override
  public BackupView make(boolean replaceNewer, Consumer<String> progress) throws E2dException {
    // A command that settles a conflict in the first store must not take another cluster's store.
    boolean spared =
        secondIsForeign.getAsBoolean() && state().cause().equals(Optional.of(Cause.TWO_HISTORIES));
    Future<BackupView> other =
        both.threads()
            .submit(
                () -> second.make(replaceNewer && !spared, line -> LOG.debug("backup: {}", line)));
    try {
      BackupView made;
      try {
        made = first.make(replaceNewer, progress);
      } catch (E2dException e) {
        report(other, progress);
        throw e;
      }
      report(other, progress);
      return made;
    } finally {
      other.cancel(true);
    }
  }

  private void report(Future<BackupView> other, Consumer<String> progress) throws E2dException {
    if (!other.isDone()) {
      progress.accept("waiting for the backup in snapshot.secondary");
    }
    progress.accept("snapshot.secondary has backup " + BothStores.result(other).id());
  }

  /** Uses the second store if the first fails, so that its outage blocks no operation. */
  @Override
  public BackupView safeguard(Consumer<String> progress) throws E2dException {
    try {
      return first.safeguard(progress);
    } catch (E2dException e) {
      // A refusal may mean that the store has later data, which the other store must not hide.
      if (Thread.currentThread().isInterrupted()
          || Failures.isOfEtcd(e)
          || e.code() == ErrorCode.PRECONDITION_FAILED) {
        throw e;
      }
      progress.accept(e.getMessage() + "; using snapshot.secondary");
      return second.safeguard(progress);
    }
  }

  @Override
  public Target find(String id, Instant at) throws E2dException {
    return of(id).find(id, at);
  }

  @Override
  public BackupView unpack(String id, Instant at, Path to, Consumer<String> progress)
      throws E2dException {
    return of(id).unpack(id, at, to, progress);
  }

  private SnapshotService of(String id) throws E2dException {
    return !id.isEmpty() && offers.isInSecond(id) ? second : first;
  }
}
