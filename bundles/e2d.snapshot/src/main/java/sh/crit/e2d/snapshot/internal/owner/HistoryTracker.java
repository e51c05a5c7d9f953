package sh.crit.e2d.snapshot.internal.owner;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Timeline;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Evidence;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Head;
import sh.crit.e2d.spi.owner.Party;

/** The only writer of the cluster's {@link HistoryRelation}. Other classes report evidence. */
public final class HistoryTracker {
  private final HistoryWitness witness;
  private final AtomicReference<HistoryRelation> relation =
      new AtomicReference<>(new HistoryRelation.Unknown());

  public HistoryTracker(HistoryWitness witness) {
    this.witness = witness;
  }

  public HistoryWitness witness() {
    return witness;
  }

  public Viewpoint viewpoint() {
    return new Viewpoint(relation.get().divergedFrom());
  }

  public boolean isDiverged() {
    return relation.get() instanceof HistoryRelation.Diverged;
  }

  /** Reports that the cluster lacks writes of this backup or its changes. Never waits. */
  public void reportRollback(Entry backup) {
    Timeline timeline = backup.origin().timeline();
    if (!timeline.diverged()) {
      relation.set(
          HistoryRule.decide(timeline.number(), Head.SAME_ID, Set.of(Evidence.CONTRADICTS_STORE)));
    }
  }

  /** Reports that the members' data differs, so that one of them proves no rollback. */
  public void reportDamagedMember() {
    relation.set(new HistoryRelation.Unknown());
  }

  /** Decides again, and returns the cluster as the record has to name it. One thread at a time. */
  Party review(Listing listing, Party cluster) throws E2dException {
    while (true) {
      HistoryRelation before = relation.get();
      boolean reported = before.divergedFrom() != 0 && before.divergedFrom() == listing.timeline();
      HistoryRelation after =
          HistoryRule.decide(
              listing.timeline(),
              head(listing, cluster),
              witness.examine(listing, cluster, reported));
      if (relation.compareAndSet(before, after)) {
        return witness.remember(listing, cluster, after);
      }
    }
  }

  static Head head(Listing listing, Party cluster) {
    Optional<Party> maker = listing.head().map(e -> e.origin().party());
    if (maker.filter(party -> party.cluster().equals(cluster.cluster())).isEmpty()) {
      return maker.isEmpty() ? Head.NONE : Head.OTHER_ID;
    }
    if (maker.get().isSame(cluster)) {
      return Head.SAME_ID;
    }
    return maker.get().term() > cluster.term()
        ? Head.AFTER_THEIR_RECOVERY
        : Head.BEFORE_OUR_RECOVERY;
  }
}
