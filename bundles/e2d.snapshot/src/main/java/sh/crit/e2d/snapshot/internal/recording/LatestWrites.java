package sh.crit.e2d.snapshot.internal.recording;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.internal.snapshot.Snapshots;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.incremental.recorder.RecorderReach;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.member.MemberUsers;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;
import sh.crit.e2d.snapshot.internal.store.KnownStore;

/**
 * The backup store always lags slightly behind the cluster. This class closes that gap, or reports
 * it, for commands that read the newest state from the store. Thread-safe.
 */
public record LatestWrites(
    KnownStore known, MemberUsers users, Points points, Optional<Recorder> recorder) {
  private static final Logger LOG = LoggerFactory.getLogger(LatestWrites.class);
  private static final String OPERATION = "snapshot.catchUp";

  /** How long to wait for this node's recorder to store etcd's latest changes. */
  private static final Duration RECORDER = Duration.ofSeconds(10);

  /**
   * The flush timeout before etcd is stopped. It is short because a service manager allows little
   * time for stopping, and etcd needs most of that time.
   */
  private static final Duration BEFORE_STOP = Duration.ofSeconds(2);

  private OwnMember member() {
    return users.member();
  }

  /** Makes this node's recorder store its pending changes, if it is recording. */
  public void flush() throws E2dException {
    try {
      if (recorder.isPresent() && recorder.get().reach().stored() > 0 && member().catchUp()) {
        recorder.get().reach().await(member().status().revision(), RECORDER);
      }
    } catch (InterruptedException e) {
      throw Failures.interrupted(
          OPERATION, known.url(), "interrupted while changes were stored", e);
    }
  }

  /**
   * Flushes with a short timeout and without requiring a quorum, since the other members may have
   * stopped.
   */
  public void flushBeforeStop() {
    Optional<RecorderReach> reach = recorder.map(Recorder::reach).filter(r -> r.stored() > 0);
    if (reach.isEmpty()) {
      return;
    }
    try {
      long revision = member().cluster().status(member().endpoint(), BEFORE_STOP).revision();
      reach.get().await(revision, BEFORE_STOP);
      if (reach.get().stored() < revision) {
        LOG.warn("etcd is stopped although its revision {} is not in the store yet", revision);
      }
    } catch (E2dException e) {
      LOG.warn("the latest changes may not be in the store: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Flushes, and warns if the newest state in the store still lacks writes of this cluster. */
  public void flushAndReportGap(Consumer<String> progress) throws E2dException {
    Optional<MemberStatus> now = acknowledged();
    if (now.isPresent()) {
      flush();
      long stored = stored(now.get());
      if (stored > 0 && stored < now.get().revision()) {
        progress.accept(
            "the store ends at revision %s, and the cluster is at %s; to include the latest writes, run e2d snapshot first"
                .formatted(stored, now.get().revision()));
      }
    }
  }

  /**
   * Refuses the state that was found for a requested time if it is the last stored state and the
   * cluster is already ahead of it. The writes that the store still lacks may have happened before
   * the requested time.
   */
  public void requireNotAtEnd(Snapshots.Target found, Instant at) throws E2dException {
    Optional<MemberStatus> now = recorder.isPresent() ? acknowledged() : Optional.empty();
    if (now.isPresent()
        && found.revision() < now.get().revision()
        && found.revision() == stored(now.get())) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          OPERATION,
          known.url(),
          ("the state at %s is not known yet, because the store ends at revision %s and the"
                  + " cluster is at %s; try again in a few seconds, or specify %s instead of the time")
              .formatted(at, found.revision(), now.get().revision(), found.id()));
    }
  }

  /**
   * Ensures that the newest state in the store contains all acknowledged writes. If the cluster has
   * no quorum, only reports that writes are missing.
   *
   * @param backup makes a full backup, if flushing is not enough
   */
  public void require(Consumer<String> progress, Failures.Attempt<?> backup) throws E2dException {
    Optional<MemberStatus> now = acknowledged();
    if (now.isEmpty()) {
      progress.accept(
          "the cluster does not answer, so its writes since the last ones in the store are missing");
      return;
    }
    long revision = now.get().revision();
    flush();
    if (stored(now.get()) >= revision) {
      renewUsers(progress, backup);
      return;
    }
    progress.accept("the store lacks the latest writes, so a backup is taken first");
    try {
      backup.run();
    } catch (E2dException e) {
      String what = "the store lacks the latest writes, and a backup of them failed: ";
      throw new E2dException(e.code(), OPERATION, known.url(), what + e.getMessage(), e);
    }
    if (stored(now.get()) < revision) {
      throw Failures.about(
          ErrorCode.PRECONDITION_FAILED,
          OPERATION,
          known.url(),
          "its newest backup is from another cluster; give this cluster"
              + " its own snapshot.file, or run e2d snapshot --replace-newer");
    }
  }

  /**
   * Takes a full backup if etcd's users have changed, because only full backups contain them. If
   * that fails, reports that the latest users are not backed up.
   */
  private void renewUsers(Consumer<String> progress, Failures.Attempt<?> backup)
      throws E2dException {
    try (Catalog catalog = known.open()) {
      long last = catalog.listing().best().map(e -> e.origin().authVersion()).orElse(0L);
      if (last != 0 && users.addTo(member().origin()).authVersion() > last) {
        progress.accept("the store lacks the latest users and roles, so a backup is taken first");
        backup.run();
      }
    } catch (E2dException e) {
      if (e.code() == ErrorCode.CANCELLED) {
        throw e;
      }
      progress.accept("the latest users and roles are not backed up: " + e.getMessage());
    }
  }

  /** Returns the member's status once it has all acknowledged writes; empty without a quorum. */
  private Optional<MemberStatus> acknowledged() throws E2dException {
    return member().catchUp() ? Optional.of(member().status()) : Optional.empty();
  }

  /**
   * Returns the revision that a restore would reach; 0 if it would not use this cluster's backup.
   */
  private long stored(MemberStatus now) throws E2dException {
    try (Catalog catalog = known.open()) {
      Listing listing = catalog.listing();
      Optional<Entry> own =
          listing
              .best()
              .filter(e ->
                  e.origin().clusterId() == now.clusterId() && !listing.viewpoint().disowns(e));
      return own.isPresent() ? points.reach(catalog, listing, own.get()) : 0;
    }
  }
}
