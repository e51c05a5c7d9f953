package sh.crit.e2d.core.internal.restore;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.service.RestoreView;
import sh.crit.e2d.api.service.RestoreView.Phase;
import sh.crit.e2d.spi.snapshot.RestoreMeter;

/**
 * The restores that this node works on for its cluster, one for each thread. Safe for several
 * threads.
 */
final class RunningRestores {
  private static final Logger LOG = LoggerFactory.getLogger(RunningRestores.class);

  /** A restore that begins this soon after a search is the one that the search was for. */
  private static final long SAME_RESTORE = Duration.ofMinutes(1).toNanos();

  private final LongSupplier nanos;
  private final Map<Thread, RestoreMeter> running = new ConcurrentHashMap<>();
  private final AtomicReference<Search> searched = new AtomicReference<>();

  private record Search(RestoreView end, long atNanos) {}

  /** A restore, or a part of one. */
  interface Work<T> {
    T run(RestoreMeter progress) throws E2dException;
  }

  RunningRestores(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /** Follows the search for the newest state, which has to check all changes. */
  <T> T search(Work<T> work) throws E2dException {
    RestoreMeter progress = create("");
    T found = shown(progress, work);
    progress
        .view()
        .filter(end -> end.seconds() > 0)
        .ifPresent(end -> searched.set(new Search(end, nanos.getAsLong())));
    return found;
  }

  /** Follows work that ends with that phase, or is a part of what this thread does already. */
  <T> T follow(String backup, Phase last, Work<T> work) throws E2dException {
    RestoreMeter outer = running.get(Thread.currentThread());
    if (outer != null) {
      return work.run(outer);
    }
    RestoreMeter progress = create(backup);
    progress.endsWith(last);
    Search search = searched.getAndSet(null);
    if (search != null && nanos.getAsLong() - search.atNanos() < SAME_RESTORE) {
      progress.resume(search.end());
    }
    return shown(progress, work);
  }

  private RestoreMeter create(String backup) {
    return new RestoreMeter(backup, "", line -> LOG.info("restore: {}", line), nanos);
  }

  private <T> T shown(RestoreMeter progress, Work<T> work) throws E2dException {
    running.put(Thread.currentThread(), progress);
    try {
      return work.run(progress);
    } finally {
      running.remove(Thread.currentThread());
    }
  }

  /** Returns the one that has come furthest, because the search is repeated beside a restore. */
  Optional<RestoreView> view() {
    return running.values().stream()
        .flatMap(progress -> progress.view().stream())
        .max(Comparator.comparing(RestoreView::phase));
  }

  /** Logs the lines that are due. */
  void tell() {
    running.values().forEach(RestoreMeter::tell);
  }
}
