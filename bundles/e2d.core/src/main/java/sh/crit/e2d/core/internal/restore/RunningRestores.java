package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.internal.snapshot.RestoreView;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;

/** Tracks the progress of the restores that this node runs for its cluster. Thread-safe. */
final class RunningRestores {
  private static final Logger LOG = LoggerFactory.getLogger(RunningRestores.class);

  /**
   * If a restore begins within this time after a search for the newest backup, the search is
   * reported as part of that restore.
   */
  private static final long SAME_RESTORE = Duration.ofMinutes(1).toNanos();

  private final LongSupplier nanos;
  private final List<Part> running = new CopyOnWriteArrayList<>();
  private final AtomicReference<Search> searched = new AtomicReference<>();

  private record Part(String backup, Phase last, RestoreMeter progress) {}

  private record Search(RestoreView end, long atNanos) {}

  /** A restore, or a part of one. */
  interface Work<T> {
    T run(RestoreMeter progress) throws E2dException;
  }

  RunningRestores(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Runs the search for the newest backup and tracks its progress. The search has to check all
   * incremental backups.
   */
  <T> T search(Work<T> work) throws E2dException {
    RestoreMeter progress = create("");
    T found = shown(add(new Part("", Phase.CHECKING, progress)), work);
    progress
        .view()
        .filter(end -> end.seconds() > 0)
        .ifPresent(end -> searched.set(new Search(end, nanos.getAsLong())));
    return found;
  }

  /**
   * Runs work that ends with the given phase, and tracks its progress. All work on one backup
   * counts as one restore, because another node's request may start a download that this node needs
   * too.
   */
  <T> T follow(String backup, Phase last, Work<T> work) throws E2dException {
    return shown(join(backup, last), work);
  }

  private synchronized Part join(String backup, Phase last) {
    Optional<Part> other =
        running.stream()
            .filter(part -> part.backup().equals(backup))
            .max(Comparator.comparing(Part::last));
    RestoreMeter progress = other.map(Part::progress).orElseGet(() -> afterSearch(backup));
    progress.endsWith(other.map(Part::last).filter(end -> end.compareTo(last) > 0).orElse(last));
    return add(new Part(backup, last, progress));
  }

  private Part add(Part part) {
    running.add(part);
    return part;
  }

  private RestoreMeter afterSearch(String backup) {
    RestoreMeter progress = create(backup);
    Search search = searched.getAndSet(null);
    if (search != null && nanos.getAsLong() - search.atNanos() < SAME_RESTORE) {
      progress.resume(search.end());
    }
    return progress;
  }

  private RestoreMeter create(String backup) {
    return new RestoreMeter(backup, "", line -> LOG.info("restore: {}", line), nanos);
  }

  private <T> T shown(Part part, Work<T> work) throws E2dException {

    try {
      return work.run(part.progress());
    } finally {
      running.remove(part);
    }
  }

  /**
   * Returns the progress of the work that is in the latest phase. There may be several, because the
   * search for the newest backup is repeated during a restore.
   */
  Optional<RestoreView> view() {
    return running.stream()
        .flatMap(part -> part.progress().view().stream())
        .max(Comparator.comparing(RestoreView::phase));
  }

  /** Logs the progress lines that are due. */
  void logProgress() {
    running.forEach(part -> part.progress().report());
  }
}
