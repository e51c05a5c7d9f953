package sh.crit.e2d.snapshot.internal.export;

import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.CatalogCache;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chains;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkIndex;
import sh.crit.e2d.snapshot.internal.incremental.chunk.ChunkStore;
import sh.crit.e2d.snapshot.internal.make.BackupReader;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.retention.BackupsInUse;
import sh.crit.e2d.snapshot.internal.status.Views;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/** Reads the backups and recorded changes in a store as one cluster's history. Thread-safe. */
public record HistoryReader(
    KnownStore own, ChunkStore chunks, Chains chains, Replication recording, BackupsInUse inUse)
    implements StoredHistory {
  private static final Duration MAX_WAIT = Duration.ofSeconds(12);
  private static final Duration UPLOAD = Duration.ofSeconds(2);
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Override
  public Reading own(long clusterId, long compacted) throws E2dException {
    Duration interval = recording.deltaInterval();
    long begun = System.nanoTime();
    long timeout =
        interval.isZero() ? 0 : Math.min(MAX_WAIT.toNanos(), interval.plus(UPLOAD).toNanos());
    while (true) {
      Opened opened = open(own.open(), listing -> listing.headOf(clusterId), compacted);
      if (opened.backups.isEmpty()
          || opened.reaches(compacted)
          || System.nanoTime() - begun >= timeout) {
        return opened;
      }
      opened.close();
      recording.flush(compacted);
      pause();
    }
  }

  private void pause() throws E2dException {
    try {
      Thread.sleep(PAUSE.toMillis());
    } catch (InterruptedException e) {
      throw Failures.interrupted(
          "snapshot.history", "", "the wait for the latest changes was interrupted", e);
    }
  }

  @Override
  public Reading followed(String url) throws E2dException {
    return open(
        new Catalog(own.stores().open(url), new CatalogCache()), Listing::best, Long.MAX_VALUE);
  }

  private Opened open(Catalog catalog, Function<Listing, Optional<Entry>> newest, long compacted)
      throws E2dException {
    try {
      Opened opened = new Opened(catalog);
      opened.addTimelines(newest.apply(opened.listing), compacted);
      opened.release = inUse.hold(catalog, opened.listing)::close;
      return opened;
    } catch (E2dException | RuntimeException e) {
      catalog.close();
      throw e;
    }
  }

  private final class Opened implements Reading {
    private final Catalog catalog;
    private final Listing listing;
    private final ChunkIndex index;
    private final List<Entry> backups = new ArrayList<>();

    /**
     * The timeline number of each backup, by backup ID. Two timelines get different numbers here
     * even if they have the same number in the store.
     */
    private final Map<String, Long> numbers = new HashMap<>();

    private Runnable release = () -> {};

    Opened(Catalog catalog) throws E2dException {
      this.catalog = catalog;
      this.listing = catalog.listing();
      this.index = new ChunkIndex(catalog, listing, chunks, chains);
    }

    void addTimelines(Optional<Entry> newest, long compacted) throws E2dException {
      long below = Long.MAX_VALUE;
      long number = Long.MAX_VALUE;
      for (Optional<Entry> next = newest; next.isPresent(); next = previous(next.get())) {
        List<Entry> timeline =
            listing.entries().stream()
                .filter(next.get()::sameTimeline)
                .filter(e -> !numbers.containsKey(e.id()))
                .sorted(Entry.BY_REVISION)
                .toList();
        if (timeline.isEmpty() || !index.addIfBelow(timeline, below)) {
          return;
        }
        backups.addAll(0, timeline);
        number = Math.min(number - 1, next.get().origin().timeline().number());
        for (Entry backup : timeline) {
          numbers.put(backup.id(), number);
        }
        below = Math.min(compacted, timeline.get(0).origin().revision());
      }
    }

    /** Returns a backup of the timeline that was replaced by the given backup's timeline. */
    private Optional<Entry> previous(Entry later) {
      Timeline timeline = later.origin().timeline();
      return listing.entries().stream()
          .filter(e -> !numbers.containsKey(e.id()))
          .filter(e ->
              e.origin().timeline().number() < timeline.number()
                  || (e.sameTimelineNumber(later) && later.origin().hasJumpedSince(e.origin())))
          .filter(e -> e.sameCluster(later) || e.origin().clusterId() == timeline.follows())
          .max(
              Comparator.comparingLong((Entry e) -> e.origin().timeline().number())
                  .thenComparingLong(e -> e.origin().revision()));
    }

    boolean reaches(long revision) {
      return backups.stream().anyMatch(e -> e.origin().revision() >= revision)
          || recorded().stream().anyMatch(stretch -> stretch.upTo() >= revision);
    }

    @Override
    public List<FullBackup> backups() {
      return backups.stream()
          .filter(e -> e.problem().isEmpty() && e.asOf().isPresent())
          .map(e ->
              new FullBackup(
                  e.id(),
                  e.origin().revision(),
                  e.asOf().orElseThrow(),
                  numbers.get(e.id()),
                  e.databaseBytes().orElse(e.stored().bytes()),
                  Views.of(catalog.store(), e).whose()))
          .toList();
    }

    @Override
    public List<Stretch> recorded() {
      return index.recorded();
    }

    @Override
    public long changes(long after, long upTo, Receiver receiver) throws E2dException {
      return index.changes(after, upTo, receiver);
    }

    @Override
    public Optional<Instant> time(long revision) throws E2dException {
      return index.time(revision);
    }

    @Override
    public long revisionAt(Instant time) throws E2dException {
      return index.revisionAt(time);
    }

    @Override
    public void unpack(FullBackup backup, OutputStream to, Consumer<String> progress)
        throws E2dException {
      Entry entry = catalog.find(listing, backup.id());
      new BackupReader(chunks.keys()).read(catalog.store(), entry, true, to, progress);
    }

    @Override
    public boolean hasOthers() {
      return backups.size() < listing.entries().size();
    }

    @Override
    public List<String> problems() {
      return index.problems();
    }

    @Override
    public void close() {
      release.run();
      release = () -> {};
      catalog.close();
    }
  }
}
