package sh.crit.e2d.snapshot.internal.incremental.chain;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.etcd.WatchBacklog;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.snapshot.RestoreTime;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.incremental.recorder.ChainRecording;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/**
 * Finds out whether, and from where, the recorder can continue a stored chain with its etcd
 * member's changes. A chain is the sequence of changes that were recorded after one full backup.
 */
public record ChainEnds(Recorder.Sources sources) {
  /** How many earlier backups are searched for a chain. Older chains ended long ago. */
  private static final int BACKUPS_SEARCHED = 3;

  /** Reads the chain of a backup, and fails unless it is readable to its end. */
  public Chain whole(Catalog catalog, Entry base) throws E2dException {
    Chain chain = sources.chains().follow(catalog, base);
    if (chain.newerVersion().isPresent()) {
      throw ChainRecording.gap(
          chain.base(), chain.reach(), "a newer version of e2d recorded the later changes");
    }
    chain.requireWhole();
    return chain;
  }

  /** Prepares to continue a chain. */
  ChainRecording recording(Catalog catalog, Chain chain) throws E2dException {
    return new ChainRecording(
        chain, sources.chunks().last(catalog.store(), chain), sources.member().position());
  }

  /**
   * Returns the chain of a previous backup, if a recorder stopped before switching from that chain
   * to the newest backup's. Such a chain is worth continuing: either it lacks changes that a
   * standby needs, or it has changes that etcd then need not send again.
   *
   * @param newest the chain of the newest backup
   */
  Optional<Chain> unfinished(Catalog catalog, Listing listing, Chain newest) throws E2dException {
    if (newest.hasChunks()) {
      return Optional.empty();
    }
    Optional<Chain> previous = previous(catalog, listing, newest.base());
    long revision = sources.member().status().revision();
    return previous.filter(c -> c.reach() != newest.reach() && c.reach() <= revision);
  }

  /**
   * Returns the last non-empty chain before a backup in the same timeline; empty if that chain is
   * broken.
   */
  public Optional<Chain> previous(Catalog catalog, Listing listing, Entry base)
      throws E2dException {
    List<Entry> formers =
        listing.entries().stream()
            .filter(e -> !e.id().equals(base.id()) && e.sameTimeline(base))
            .filter(e -> e.origin().revision() <= base.origin().revision() && !e.isContradicted())
            .limit(BACKUPS_SEARCHED)
            .toList();
    for (Entry previous : formers) {
      if (!sources.chunks().canContinue(previous)) {
        break;
      }
      Chain chain = sources.chains().follow(catalog, previous);
      if (chain.hasChunks() || chain.broken().isPresent()) {
        return Optional.of(chain).filter(c -> c.broken().isEmpty());
      }
    }
    return Optional.empty();
  }

  /** Checks that etcd can send the changes after a revision without holding up its clients. */
  void requireNear(Entry base, long reach) throws E2dException {
    long behind = sources.member().status().revision() - reach;
    if (behind > RestoreTime.BUMP / 2) {
      throw ChainRecording.gap(base, reach, "a restore has raised etcd's revision");
    }
    if (behind > WatchBacklog.MAX_REVISIONS) {
      throw ChainRecording.gap(
          base,
          reach,
          "etcd is more than %s revisions ahead, and sending them would delay its clients"
              .formatted(WatchBacklog.MAX_REVISIONS));
    }
  }

  /** Checks that the cluster's revision has reached the chain's last revision. */
  void requireReach(Chain chain, Consumer<Entry> rollback) throws E2dException {
    EtcdCluster.MemberStatus now = sources.member().status();
    if (now.revision() < chain.reach()) {
      // Check again after a quorum read, because a new leader may not have applied all committed
      // entries yet.
      sources.member().askQuorum();
      now = sources.member().status();
    }
    if (now.revision() < chain.reach()) {
      // Report the rollback immediately. By the time of the next backup, new writes may have raised
      // the revision enough to hide it.
      if (now.clusterId() == chain.base().origin().clusterId()) {
        rollback.accept(chain.base());
      }
      throw ChainRecording.gap(
          chain.base(), chain.reach(), "etcd is only at revision " + now.revision());
    }
  }
}
