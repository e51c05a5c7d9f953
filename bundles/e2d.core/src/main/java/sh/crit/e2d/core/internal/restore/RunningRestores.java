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

/** The restores that this node works on for its cluster. Safe for several threads. */
final class RunningRestores {
  private static final Logger LOG = LoggerFactory.getLogger(RunningRestores.class);

  /**
   * A restore that begins this soon after a search for the newest backup continues that search's
   * progress.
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
   * Tracks the progress of the search for the newest state, which has to check all incremental
   * backups.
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
   * Tracks the progress of work that ends with the given phase. All work on one backup counts as
   * one restore, because a peer's request may start the download that this node needs too.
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
   * Returns the restore that has progressed furthest, because the search is repeated concurrently
   * with a restore.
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
