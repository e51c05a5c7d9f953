package sh.crit.e2d.snapshot.internal.make;

import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.restore.EtcdRestore;
import sh.crit.e2d.internal.etcd.restore.MemberRemains;
import sh.crit.e2d.internal.etcd.restore.MemberRemains.Applied;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.RestoreTrace;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.incremental.chain.Chain;
import sh.crit.e2d.snapshot.internal.incremental.recorder.FileRecorder;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;
import sh.crit.e2d.snapshot.internal.incremental.replay.Points;
import sh.crit.e2d.snapshot.internal.owner.OwnerObject;
import sh.crit.e2d.snapshot.internal.pipeline.Failures;

/**
 * Backs up the writes that a member without a quorum has, but the backup store lacks. They are
 * stored as incremental backups (chunks) if the existing ones can be continued, and otherwise as a
 * full backup. This only extends the cluster's stored history, and only with committed writes.
 * Several members may therefore do it concurrently, even while a majority continues its own
 * backups. Thread-safe.
 */
public record RemainsKeeper(
    BackupSettings settings,
    EtcdRestore files,
    Recorder.Sources sources,
    Points points,
    MajorityCheck majority,
    FileBackup full) {
  private static final Logger LOG = LoggerFactory.getLogger(RemainsKeeper.class);

  /**
   * The most attempts to append a chunk. This is ample, because each failed attempt means that
   * another node has stored a chunk.
   */
  private static final int ATTEMPTS = 100;

  /**
   * Backs up the data from the database file of a running etcd.
   *
   * @param mayBackUp whether to make a full backup if incremental backups do not suffice
   * @return the revision that the store has reached; 0 if nothing could be stored
   */
  public long storeRunning(boolean mayBackUp) throws E2dException {
    Optional<MemberRemains> found = files.remains();
    if (found.isEmpty()) {
      return 0;
    }
    try (MemberRemains member = found.get();
        Catalog catalog = sources.store().open()) {
      return mayBackUp ? store(catalog, member) : record(catalog, member);
    }
  }

  /** Backs up the data of a stopped etcd, whose Raft log may be ahead of its database. */
  public long storeStopped() throws E2dException {
    Optional<MemberRemains> found = files.remains();
    if (found.isEmpty()) {
      return 0;
    }
    try (MemberRemains member = found.get();
        Catalog catalog = sources.store().open()) {
      // First store the changes that are already in the database. That is quick, whereas the
      // machine may be gone before the Raft log has been applied.
      record(catalog, member);
      Optional<MemberRemains> completed;
      try {
        completed =
            member.completed(settings.slot().own(settings.files().home().resolve("remains")));
      } catch (E2dException e) {
        store(catalog, member);
        throw e;
      }
      try {
        return store(catalog, completed.orElse(member));
      } finally {
        completed.ifPresent(MemberRemains::close);
      }
    }
  }

  private long store(Catalog catalog, MemberRemains member) throws E2dException {
    Applied at = member.applied();
    long reach = record(catalog, member);
    Listing listing = listing(catalog);
    Optional<Entry> own = listing.headOf(at.clusterId());
    if (reach == 0) {
      if (own.isEmpty() && !hasTakenPart(at)) {
        return 0;
      }
      // Refuse while another cluster is being restored from the store. This backup would have
      // writes that the restored cluster lacks, and nobody would be warned.
      if (new OwnerObject(sources.chunks())
              .trace(catalog, listing, ClusterInstance.of(at.clusterId(), at.term(), ""))
          != RestoreTrace.NONE) {
        throw refusal("another cluster is being restored from the store");
      }
      full.make(catalog, listing, member, sources.member().node());
      listing = listing(catalog);
    }
    if (listing.headOf(at.clusterId()).filter(e -> e.origin().timeline().diverged()).isPresent()) {
      throw refusal("it is stored beside the backups of another cluster, which restores use");
    }
    return Math.max(reach, at.revision());
  }

  /**
   * Whether the member has taken part in the cluster. An initial member that still waits for the
   * others has only entries of the first term, and a learner may not yet have applied the entry
   * that added it. Neither has data that could be lost.
   */
  private static boolean hasTakenPart(Applied at) {
    return at.term() > 1 && at.admitted();
  }

  /**
   * Stores the changes that the store lacks as incremental backups. Returns the revision that the
   * store has afterwards; 0 if a full backup is needed.
   */
  private long record(Catalog catalog, MemberRemains member) throws E2dException {
    Applied at = member.applied();
    majority.requireUncontradicted(at.memberId());
    if (!full.identify()) {
      throw refusal("this node does not know yet whether the stored history is its own");
    }
    FileRecorder recorder = new FileRecorder(sources, member);
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      Optional<Chain> found = chain(catalog, at);
      if (found.isEmpty()) {
        return 0;
      }
      Chain chain = found.get();
      Entry base = chain.base();
      if (chain.reach() > at.revision()) {
        return chain.reach();
      }
      boolean ahead = chain.reach() < at.revision();
      if ((ahead && chain.position().term() > at.term())
          || (!base.hasSuspectChanges() && recorder.contradicts(catalog, chain))) {
        throw refusal("the store has another history of the cluster at revision " + chain.reach());
      }
      if (needsBackup(chain, at)) {
        return 0;
      }
      if (!ahead) {
        return chain.reach();
      }
      try {
        if (settings.deltaInterval().isZero() || !recorder.append(catalog, base)) {
          return 0;
        }
        LOG.info("changes up to revision {} are stored from the member's files", at.revision());
      } catch (E2dException e) {
        Failures.rethrowUnless(e, ErrorCode.PRECONDITION_FAILED, ErrorCode.SNAPSHOT_DAMAGED);
        LOG.debug("the chain is read again, because another node may have continued it", e);
      }
    }
    return 0;
  }

  /**
   * Whether a full backup is needed, because even with all changes stored, a restore would have to
   * ask the operator.
   */
  private static boolean needsBackup(Chain chain, Applied at) {
    Entry base = chain.base();
    return base.verified().isEmpty()
        || base.hasSuspectChanges()
        || chain.broken().isPresent()
        || at.authVersion() > Math.max(1, base.origin().authVersion());
  }

  /** Returns the cluster's newest full backup with its incremental backups; empty if unusable. */
  private Optional<Chain> chain(Catalog catalog, Applied at) throws E2dException {
    Listing listing = listing(catalog);
    Optional<Entry> own = listing.headOf(at.clusterId());
    if (own.filter(
            e ->
                !e.origin().timeline().diverged()
                    && !e.sameCluster(listing.best().orElseThrow())
                    && e.problem().isEmpty())
        .isPresent()) {
      throw refusal("another cluster has replaced this one in the store");
    }
    if (own.isEmpty() || !own.get().problem().isEmpty()) {
      return Optional.empty();
    }
    return points.readable(catalog, listing, own.get(), false);
  }

  private Listing listing(Catalog catalog) throws E2dException {
    return majority.marks().applyTo(catalog.confirmedListing());
  }

  private E2dException refusal(String why) {
    return Failures.about(
        ErrorCode.PRECONDITION_FAILED,
        "snapshot.remains",
        settings.url(),
        "a restore will not include this member's data, because " + why);
  }
}
