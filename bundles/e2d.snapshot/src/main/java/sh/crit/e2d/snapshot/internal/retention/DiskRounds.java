package sh.crit.e2d.snapshot.internal.retention;

import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.DiskReserve;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.BackupView;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.schedule.Schedule;
import sh.crit.e2d.snapshot.internal.schedule.Timing;
import sh.crit.e2d.snapshot.internal.status.BackupStatus;
import sh.crit.e2d.snapshot.internal.status.BackupStatus.Topic;
import sh.crit.e2d.snapshot.internal.store.LocalDisks;
import sh.crit.e2d.snapshot.internal.store.StoreFolder;

/**
 * Monitors a backup directory on a disk that etcd or a kubelet also needs. When space runs low, it
 * first warns, and then deletes old backups so that the next backup fits. If a backup was refused
 * for lack of space, it requests a new one as soon as there is space. Every node does this, because
 * each may have its own directory and a growing etcd database.
 */
public final class DiskRounds implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskRounds.class);

  private static final Duration SOONEST = Duration.ofSeconds(2);
  private static final Duration LATEST = Duration.ofMinutes(1);

  /**
   * The assumed maximum rate at which the disk fills, in bytes per second. It exceeds what etcd and
   * its backups can sustain.
   */
  private static final long FASTEST = 100 << 20;

  /** How long the warning stays after old backups were deleted to free space. */
  private static final Duration REMEMBERED = Duration.ofDays(1);

  private final LocalDisks disks;
  private final Pruner pruner;
  private final BackupStatus status;
  private final Timing timing;
  private final Loop loop =
      new Loop("the free space check of the store", Loop.UNLIMITED, LOG::error);
  private volatile Shortened last = new Shortened(0, Duration.ZERO);
  private String warning = "";

  /** The size of the store before old backups were last deleted for space, and when that was. */
  private record Shortened(long held, Duration time) {}

  public DiskRounds(LocalDisks disks, Pruner pruner, BackupStatus status, Timing timing) {
    this.disks = disks;
    this.pruner = pruner;
    this.status = status;
    this.timing = timing;
  }

  /**
   * Starts the periodic checks.
   *
   * @param shorten calls {@link #shorten} when no backup is in progress
   * @param backUp requests a full backup
   */
  public void start(Schedule.Work shorten, Runnable backUp) {
    loop.repeatOn(timing::after, SOONEST, () -> turn(shorten, backUp), LATEST);
  }

  private Duration turn(Schedule.Work shorten, Runnable backUp) {
    Optional<StoreFolder> folder = disks.own();
    if (folder.flatMap(StoreFolder::space).isEmpty()) {
      warn("");
      // No space is reserved on this disk. If a backup was refused to keep space for a kubelet,
      // retry it, because the kubelet may have stopped.
      if (folder.isPresent() && folder.get().takeRefusal()) {
        backUp.run();
      }
      return folder.isEmpty() ? SOONEST : LATEST;
    }
    // Delete backups only while etcd is serving. While the cluster is down, somebody may be about
    // to restore any of them.
    boolean serves = disks.askMember();
    Optional<StoreBudget> budget = folder.flatMap(this::budget);
    if (budget.isEmpty()) {
      return SOONEST;
    }
    StoreBudget now = budget.get();
    boolean recent = timing.elapsed().minus(last.time()).compareTo(REMEMBERED) < 0;
    boolean tight = now.isTightFor(Math.max(now.held(), recent ? last.held() : 0));
    warn(tight ? advice(folder.get()) : "");
    if (serves && now.missing() > 0) {
      try {
        shorten.run();
      } catch (E2dException e) {
        status.recordResult(Topic.PRUNING, e.getMessage());
      }
    }
    if (now.disk().balance() > now.next() && folder.get().takeRefusal()) {
      backUp.run();
    }
    long seconds = Math.min(LATEST.toSeconds(), -now.missing() / FASTEST);
    return Duration.ofSeconds(Math.max(SOONEST.toSeconds(), seconds));
  }

  private static String advice(StoreFolder folder) {
    return ("the backups in %s are low on disk space, so older ones are deleted early and new ones"
            + " may fail; free some space, lower snapshot.keep, or move snapshot.file to another disk")
        .formatted(folder.path());
  }

  private void warn(String now) {
    if (!now.isEmpty() && !now.equals(warning)) {
      LOG.warn("{}{}", DiskReserve.WARNING, now);
    }
    warning = now;
    status.recordResult(Topic.DISK, now);
  }

  private Optional<StoreBudget> budget(StoreFolder folder) {
    BackupView newest = status.state(timing.instant(), true).newest();
    if (newest != null && newest.size() > 0) {
      folder.expect((long) ((double) disks.snapshot() * newest.storedSize() / newest.size()));
    } else {
      // Estimate the next backup by the stored size of the newest one. The size of the database
      // would overestimate a compressed backup, and too many backups would be deleted.
      folder.expect(folder.published());
    }
    return folder.space().map(disk -> new StoreBudget(disk, folder.held(), folder.nextBackup()));
  }

  /** Deletes old backups if {@link StoreBudget} says so, and returns whether any were deleted. */
  public boolean shorten(Catalog catalog) throws E2dException {
    Optional<StoreFolder> folder = disks.own();
    folder.ifPresent(StoreFolder::changed);
    Optional<StoreBudget> budget = folder.flatMap(this::budget);
    if (budget.isEmpty()) {
      return false;
    }
    StoreBudget now = budget.get();
    Optional<StoreBudget.Deletion> due = now.deletion();
    boolean deleted =
        due.isPresent()
            && pruner.deleteForEtcdSpace(catalog, due.get().wanted(), due.get().least());
    folder.get().noteShortest(due.isPresent() && !deleted);
    if (deleted) {
      folder.get().changed();
      last = new Shortened(now.held(), timing.elapsed());
    }
    return deleted;
  }

  @Override
  public void close() {
    loop.close();
  }
}
