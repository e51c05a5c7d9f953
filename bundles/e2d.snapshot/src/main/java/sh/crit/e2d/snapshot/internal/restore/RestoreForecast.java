package sh.crit.e2d.snapshot.internal.restore;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import sh.crit.e2d.internal.snapshot.RestoreMeter;
import sh.crit.e2d.internal.snapshot.RestoreView.Phase;
import sh.crit.e2d.snapshot.internal.catalog.BackupObjectNames;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.RestorePace;
import sh.crit.e2d.snapshot.internal.catalog.RestoreSize;
import sh.crit.e2d.snapshot.internal.incremental.replay.Point;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * Reports the progress of checking the incremental backups for one restore, and estimates how long
 * the restore's phases will take. Not thread-safe.
 *
 * <p>The estimate is the time until etcd can start. It uses the measured speed for the current
 * phase, and the last restore test or fixed rates for the later phases. etcd's restore tool reports
 * no progress while it creates the data directory, so the remaining time is unknown once that step
 * takes longer than estimated.
 */
public final class RestoreForecast implements Catalog.CheckListener {
  /** A request to the store takes about as long as transferring this many bytes. */
  private static final long REQUEST_BYTES = 200_000;

  private final Catalog catalog;
  private final RestoreMeter progress;
  private final Set<StoredObject> chunks = new HashSet<>();
  private Optional<RestorePace> pace = Optional.empty();
  private boolean asked;

  private RestoreForecast(Catalog catalog, RestoreMeter progress) {
    this.catalog = catalog;
    this.progress = progress;
  }

  /** Starts tracking what is read through the given catalog. */
  public static RestoreForecast follow(Catalog catalog, RestoreMeter progress) {
    RestoreForecast forecast = new RestoreForecast(catalog, progress);
    catalog.reportChecksTo(forecast);
    return forecast;
  }

  @Override
  public Consumer<StoredObject> checking(Entry base, List<StoredObject> more) {
    if (chunks.addAll(more)) {
      long last =
          more.stream()
              .flatMap(chunk -> catalog.names().place(chunk.name()).stream())
              .mapToLong(BackupObjectNames.Place::from)
              .max()
              .orElse(0);
      expect(RestoreSize.of(base, chunks, last));
      progress.begin(Phase.CHECKING, more.stream().mapToLong(RestoreForecast::work).sum());
    }
    AtomicLong done = new AtomicLong();
    return chunk -> progress.reached(done.addAndGet(work(chunk)));
  }

  private static long work(StoredObject chunk) {
    return REQUEST_BYTES + chunk.size();
  }

  /** Corrects the forecast when the state to restore has been found. */
  public void found(Point point) {
    progress.chosen(point.id());
    expect(size(point));
  }

  RestoreSize size(Point point) {
    Entry base = point.chain().base();
    return RestoreSize.of(base, chunks, point.chain().reach())
        .first(point.revision() - base.origin().revision());
  }

  private void expect(RestoreSize size) {
    if (!asked && !size.isSmall()) {
      asked = true;
      pace = RestorePace.read(catalog);
    }
    progress.expect(RestorePace.forecast(pace, size));
  }
}
