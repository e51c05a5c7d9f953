package sh.crit.e2d.snapshot.internal.owner;

import java.util.OptionalLong;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRelation.Reason;
import sh.crit.e2d.ownership.history.HistoryRule;
import sh.crit.e2d.ownership.history.HistoryRule.Evidence;
import sh.crit.e2d.ownership.history.HistoryRule.Head;
import sh.crit.e2d.ownership.history.HistoryRule.Identity;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;

/**
 * Tracks the cluster's {@link HistoryRelation}: whether it continues the history of backups that
 * restores use. Other classes only report evidence to this class. Its lock is never held during a
 * call to the backup store or to etcd.
 */
public final class HistoryTracker {
  private final HistoryInspector inspector;

  private Identity identity;
  private Head head = Head.SAME_ID;
  private Set<Evidence> evidence = Set.of();
  private long timeline;
  private long clusterId;
  private Participant.Place place = Participant.Place.UNKNOWN;
  private boolean claimed;
  private boolean reviewed;

  /**
   * The number of the timeline in which a rollback was reported, until the report is passed to the
   * HistoryInspector.
   */
  private OptionalLong reported = OptionalLong.empty();

  /**
   * @param takesTurns whether the store's ownership is checked regularly, as on a running node
   */
  public HistoryTracker(HistoryInspector inspector, boolean takesTurns) {
    this.inspector = inspector;
    this.identity = takesTurns ? Identity.PENDING : Identity.SETTLED;
  }

  public HistoryInspector inspector() {
    return inspector;
  }

  synchronized HistoryRelation relation() {
    boolean contradicts = reported.isPresent() && reported.getAsLong() >= timeline;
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
   * Reports that the cluster does not continue this backup's timeline, because it was rolled back
   * or is a clone that has taken the store.
   */
  public synchronized void reportDivergence(Entry backup) {
    if (!backup.origin().timeline().diverged()) {
      reported = OptionalLong.of(backup.origin().timeline().number());
      clusterId = backup.origin().clusterId();
    }
  }

  /** Reports a rollback if the listing has a backup which shows that another node has found one. */
  public void reportListing(Listing listing, EtcdCluster.MemberStatus now) throws E2dException {
    ClusterInstance cluster = ClusterInstance.of(now.clusterId(), now.term(), "");
    // Until its first ownership check, a node does not know which backups its own members made.
    boolean informed = listing.viewpoint().clusterId() == now.clusterId();
    if (informed
        && head(listing, cluster) == Head.SAME_ID
        && inspector.hasOwnRollback(listing, cluster)) {
      reportDivergence(listing.head().orElseThrow());
    }
  }

  /**
   * Discards any reported rollback. Called when the members' data differs, because a single
   * member's data then does not prove a rollback.
   */
  public void reportDamagedMember() {
    synchronized (this) {
      reported = OptionalLong.empty();
    }
    inspector.forgetRollback();
  }

  synchronized void reportPlace(Participant.Place own) {
    place = own;
  }

  /** Reports the result of an ownership check. Must not be called concurrently. */
  void reportOwnership(Listing listing, Participant me, Ownership ownership, boolean paired)
      throws E2dException {
    boolean wasClone = relation().is(Reason.CLONE);
    synchronized (this) {
      boolean bootstraps = me.role() == Participant.Role.EMPTY && listing.nothing();
      Identity before = bootstraps ? Identity.PENDING : identity;
      identity =
          paired
              ? HistoryRule.identityInPair(before, ownership, me)
              : HistoryRule.identity(before, ownership, me.role() == Participant.Role.SERVING);
      claimed = ownership.verdict() == Ownership.Verdict.OWNER;
    }
    if (wasClone != relation().is(Reason.CLONE)) {
      review(listing, me.instance().leaving(0));
    }
  }

  /**
   * Gathers new evidence, and returns the cluster's identity for the store's owner record. Must not
   * be called concurrently.
   */
  ClusterInstance review(Listing listing, ClusterInstance cluster) throws E2dException {
    OptionalLong report;
    boolean savedClone = inspector.isClone();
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
    Set<Evidence> found =
        inspector.examine(own, cluster, report.equals(OptionalLong.of(own.timeline())));
    synchronized (this) {
      timeline = own.timeline();
      head = head(own, cluster);
      evidence = found;
      reported = reported.equals(report) ? OptionalLong.empty() : reported;
    }
    return inspector.remember(own, cluster, relation());
  }

  static Head head(Listing listing, ClusterInstance cluster) {
    return Head.of(listing.head().map(e -> e.origin().instance()), cluster);
  }
}
