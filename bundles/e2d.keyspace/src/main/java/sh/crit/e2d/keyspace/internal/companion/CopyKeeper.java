package sh.crit.e2d.keyspace.internal.companion;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.etcd.WatchBacklog;
import sh.crit.e2d.internal.etcd.client.EtcdChanges;
import sh.crit.e2d.internal.etcd.data.DatabaseFiles;
import sh.crit.e2d.internal.snapshot.StoredHistory;
import sh.crit.e2d.internal.snapshot.StoredHistory.FullBackup;

/**
 * Keeps a {@link BackupCopy} up to date. Most changes are read from the backup store, and the
 * latest ones from a watch on etcd, so that the store gets few requests and {@code undelete} sees
 * the latest writes. One thread calls {@code turn} in a loop, and any thread may get the copy.
 */
final class CopyKeeper implements AutoCloseable {

  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final Duration TURN = Duration.ofSeconds(3);

  /** How often the backup store is read while there is no working watch. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  /** How often the store is checked for a newer backup, once the copy is large or old. */
  private static final Duration RENEWAL = Duration.ofMinutes(10);

  private static final Duration OLD = Duration.ofDays(1);
  private static final long FEW_BYTES = 64 << 20;

  private final DatabaseFiles databases;
  private final EtcdChanges changes;
  private final Path directory;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private volatile Optional<BackupCopy> copy = Optional.empty();
  private Optional<EtcdChanges.Feed> feed = Optional.empty();
  private String watched = "";
  private long askedNanos;

  /**
   * The cluster's current state, as this node sees it.
   *
   * @param endpoint the client URL of a reachable member; empty if there is none
   * @param revision that member's revision at {@code time}
   */
  record Present(
      long clusterId, String endpoint, long memberId, long revision, long dbInUse, Instant time) {}

  CopyKeeper(
      DatabaseFiles databases,
      EtcdChanges changes,
      Path directory,
      InstantSource clock,
      LongSupplier nanos) {
    this.databases = databases;
    this.changes = changes;
    this.directory = directory;
    this.clock = clock;
    this.nanos = nanos;
    askedNanos = nanos.getAsLong() - RETRY.toNanos();
  }

  Optional<BackupCopy> copy() {
    return copy;
  }

  /**
   * Updates the copy for a few seconds. Returns true if a watch is open, in which case this method
   * should be called again without a pause.
   */
  boolean turn(StoredHistory history, Present now) throws E2dException {
    try {
      // Close the watch if the endpoint has changed, or if the cluster has gone back to an earlier
      // revision, in which case the watch would deliver nothing.
      if (!now.endpoint().equals(watched)
          || copy.filter(it -> it.revision() > now.revision()).isPresent()) {
        endWatch();
      }
      if (feed.isEmpty() ? isDue(RETRY) : isOutgrown() && isDue(RENEWAL)) {
        endWatch();
        askedNanos = nanos.getAsLong();
        readStore(history, now);
        watch(now);
      }
      if (feed.isPresent()) {
        follow(feed.get(), copy.orElseThrow(), now);
      }
      return feed.isPresent();
    } catch (E2dException e) {
      endWatch();
      if (BackupCopy.isOfCopy(e)) {
        replace(Optional.empty());
      }
      throw e;
    }
  }

  private boolean isDue(Duration pause) {
    return nanos.getAsLong() - askedNanos >= pause.toNanos();
  }

  private boolean isOutgrown() {
    return copy.filter(it ->
            it.changeBytes() > Math.max(FEW_BYTES, it.backup().bytes())
                || it.backup().time().isBefore(clock.instant().minus(OLD)))
        .isPresent();
  }

  private void readStore(StoredHistory history, Present now) throws E2dException {
    try (StoredHistory.Reading store = history.own(now.clusterId(), 0)) {
      if (store.backups().isEmpty()) {
        replace(Optional.empty());
        throw new E2dException(
            ErrorCode.NOT_FOUND, "past.open", "", "the store has no backup of this cluster yet");
      }
      FullBackup newest = store.backups().get(store.backups().size() - 1);
      Optional<BackupCopy> kept =
          copy.filter(it ->
              it.backup().timeline() == newest.timeline()
                  && store.backups().stream().anyMatch(it.backup()::equals));
      if (kept.isPresent() && (kept.get().backup().equals(newest) || !isOutgrown())) {
        catchUp(store, kept.get());
        if (kept.get().revision() >= newest.revision()) {
          return;
        }
      }
      BackupCopy fresh = BackupCopy.unpack(store, newest, databases, directory);
      try {
        catchUp(store, fresh);
      } finally {
        replace(Optional.of(fresh));
      }
    }
  }

  private static void catchUp(StoredHistory.Reading store, BackupCopy to) throws E2dException {
    long end = store.recorded().stream().mapToLong(StoredHistory.Stretch::upTo).max().orElse(0);
    if (end > to.revision()) {
      store.changes(to.revision(), end, to::append);
    }
  }

  /**
   * Starts a watch, unless the copy is too far behind. The watch repeats the copy's last revision,
   * so that {@code follow} can verify that etcd has the same history as the copy.
   */
  private void watch(Present now) throws E2dException {
    BackupCopy kept = copy.orElseThrow();
    long revision = kept.revision();
    WatchBacklog backlog = new WatchBacklog(now.revision() - revision, now.dbInUse());
    if (!now.endpoint().isEmpty()
        && backlog.revisions() <= WatchBacklog.MAX_REVISIONS
        && !backlog.seemsTooLarge(
            kept.backup().bytes(), revision - kept.backup().revision(), kept.changeBytes())) {
      feed = Optional.of(changes.watch(now.endpoint(), revision, DEADLINE));
      watched = now.endpoint();
    }
  }

  private void follow(EtcdChanges.Feed from, BackupCopy to, Present now) throws E2dException {
    long end = nanos.getAsLong() + TURN.toNanos();
    for (long left = TURN.toNanos(); left > 0; left = end - nanos.getAsLong()) {
      Optional<EtcdChanges.Revision> next = from.next(Duration.ofNanos(left));
      if (next.isPresent() && next.get().number() == to.revision() + 1) {
        to.append(next.get());
      } else if (next.isPresent()
          && (next.get().number() != to.revision() || !to.agreesWith(next.get()))) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED,
            "past.follow",
            "",
            "etcd's history does not continue from the last backup");
      }
    }
    if (to.revision() == now.revision()) {
      to.confirm(now.time());
    }
  }

  private void endWatch() {
    feed.ifPresent(EtcdChanges.Feed::close);
    feed = Optional.empty();
  }

  private void replace(Optional<BackupCopy> next) {
    Optional<BackupCopy> previous = copy;
    copy = next;
    previous.ifPresent(BackupCopy::close);
  }

  /** Closes the copy and the watch. A later call of {@code turn} creates new ones. */
  @Override
  public void close() {
    endWatch();
    replace(Optional.empty());
  }
}
