package sh.crit.e2d.snapshot.internal.owner;

import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.StoreStanding;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.owner.Claimant;
import sh.crit.e2d.internal.owner.Party;
import sh.crit.e2d.snapshot.internal.catalog.DivergedSource;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation.Reason;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Evidence;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Head;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Identity;

/**
 * Tracks the cluster's {@link HistoryRelation}: whether it continues the history of backups that
 * restores use. Other classes only report evidence to this class. Its lock is never held during a
 * call to the backup store or to etcd.
 */
public final class HistoryTracker {
  private final HistoryWitness witness;

  private Identity identity;
  private Head head = Head.SAME_ID;
  private Set<Evidence> evidence = Set.of();
  private long timeline;
  private long clusterId;
  private Claimant.Place place = Claimant.Place.UNKNOWN;
  private boolean claimed;
  private boolean reviewed;

  /**
   * The number of the timeline in which a rollback was reported, until the report is passed to the
   * HistoryWitness; 0 for none.
   */
  private long reported;

  /**
   * @param takesTurns whether the store's ownership is checked regularly, as on a running node
   */
  public HistoryTracker(HistoryWitness witness, boolean takesTurns) {
    this.witness = witness;
    this.identity = takesTurns ? Identity.PENDING : Identity.SETTLED;
  }

  public HistoryWitness witness() {
    return witness;
  }

  synchronized HistoryRelation relation() {
    boolean contradicts = reported != 0 && reported >= timeline;
    return HistoryRule.decide(
        identity, head, contradicts ? Set.of(Evidence.CONTRADICTS_STORE) : evidence);
  }

  public boolean continues() {
    return relation() instanceof HistoryRelation.Continues;
  }

  public boolean isDiverged() {
    return relation() instanceof HistoryRelation.Diverged;
  }

  public boolean isUnknown() {
    return relation() instanceof HistoryRelation.Unknown;
  }

  public void requireKnown(String url) throws E2dException {
    if (isUnknown()) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, "snapshot.owner", url, url + ": its owner is not known yet");
    }
  }

  public synchronized Viewpoint viewpoint() {
    boolean succeeds = claimed && relation() instanceof HistoryRelation.AnotherCluster;
    return new Viewpoint(clusterId, place.members(), isDiverged(), continues() || succeeds);
  }

  /**
   * Returns the description of this node that is stored with a diverged backup, which is a backup
   * outside the history.
   */
  public synchronized DivergedSource source() {
    return place.address().isEmpty()
        ? DivergedSource.UNKNOWN
        : new DivergedSource(
            place.address(), place.fingerprint(), relation().is(Reason.ROLLED_BACK));
  }

  /**
   * Reports that the cluster lacks writes that are in this backup or in its incremental backups.
   */
  public synchronized void reportRollback(Entry backup) {
    if (!backup.origin().timeline().diverged()) {
      reported = backup.origin().timeline().number();
      clusterId = backup.origin().clusterId();
    }
  }

  /** Reports a rollback if the listing has a backup which shows that another node has found one. */
  public void reportListing(Listing listing, EtcdCluster.MemberStatus now) throws E2dException {
    Party cluster = Party.of(now.clusterId(), now.term(), "");
    // Until its first ownership check, a node does not know which backups its own members made.
    boolean informed = listing.viewpoint().clusterId() == now.clusterId();
    if (informed
        && head(listing, cluster) == Head.SAME_ID
        && witness.hasOwnRollback(listing, cluster)) {
      reportRollback(listing.head().orElseThrow());
    }
  }

  /**
   * Discards any reported rollback. Called when the members' data differs, because a single
   * member's data then does not prove a rollback.
   */
  public void reportDamagedMember() {
    synchronized (this) {
      reported = 0;
    }
    witness.forgetRollback();
  }

  synchronized void reportPlace(Claimant.Place own) {
    place = own;
  }

  /** Reports the result of an ownership check. Must not be called concurrently. */
  void reportStanding(Listing listing, Claimant me, StoreStanding standing) throws E2dException {
    boolean wasClone = relation().is(Reason.CLONE);
    synchronized (this) {
      boolean bootstraps = me.role() == Claimant.Role.EMPTY && listing.nothing();
      identity =
          HistoryRule.identity(
              bootstraps ? Identity.PENDING : identity,
              standing,
              me.role() == Claimant.Role.SERVING);
      claimed = standing.verdict() == StoreStanding.Verdict.OWNER;
    }
    if (wasClone != relation().is(Reason.CLONE)) {
      review(listing, me.party().leaving(0));
    }
  }

  /**
   * Gathers new evidence, and returns the cluster's identity for the store's owner record. Must not
   * be called concurrently.
   */
  Party review(Listing listing, Party cluster) throws E2dException {
    long report;
    boolean savedClone = witness.isClone();
    synchronized (this) {
      // If the node has saved that its cluster is a clone, apply that only at the first review.
      // Before then, the clone's backups cannot be distinguished from those of the original
      // cluster.
      identity = savedClone && !reviewed ? Identity.CLONE : identity;
      reviewed = true;
      report = reported;
      clusterId = cluster.cluster().isEmpty() ? 0 : HexId.parse(cluster.cluster());
    }
    Listing own = listing.seenFrom(viewpoint());
    Set<Evidence> found = witness.examine(own, cluster, report != 0 && report == own.timeline());
    synchronized (this) {
      timeline = own.timeline();
      head = head(own, cluster);
      evidence = found;
      reported = reported == report ? 0 : reported;
    }
    return witness.remember(own, cluster, relation());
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
