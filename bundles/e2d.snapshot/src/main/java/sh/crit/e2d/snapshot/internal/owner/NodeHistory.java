package sh.crit.e2d.snapshot.internal.owner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.Sha256;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.history.DivergedSource;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule.Evidence;
import sh.crit.e2d.ownership.history.HistoryRule.Head;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.catalog.Viewpoint;
import sh.crit.e2d.snapshot.internal.config.BackupSettings;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;

/**
 * Gathers evidence on whether the cluster continues the backup history, on a node that runs its own
 * etcd.
 */
public final class NodeHistory implements HistoryInspector {
  private final NodeFiles files;
  private final OwnMember member;

  private final String store;
  private final SavedRecord<Divergence> saved;

  /**
   * The content of {@code divergence.json}.
   *
   * @param store a digest of the store's URL
   * @param head the ID of the history's last backup when a rollback was found; or empty
   * @param member the ID of the member in which the rollback was found. It is saved because the
   *     apparent rollback may only be damage to that member's data
   */
  private record Divergence(String store, boolean cloned, String head, long member) {
    static final Divergence NONE = new Divergence("", false, "", 0);
  }

  public NodeHistory(BackupSettings settings, OwnMember member) {
    this.files = settings.files();
    this.member = member;
    this.store = Sha256.of(settings.url().getBytes(UTF_8));
    this.saved =
        new SavedRecord<>(
            settings.slot().own(files.home().resolve("divergence.json")),
            Divergence.class,
            Divergence.NONE);
  }

  @Override
  public Set<Evidence> examine(Listing listing, ClusterInstance cluster, boolean reported)
      throws E2dException {
    Set<Evidence> evidence = EnumSet.noneOf(Evidence.class);
    if (HistoryTracker.head(listing, cluster) != Head.SAME_ID) {
      return evidence;
    }
    if (reported) {
      evidence.add(Evidence.CONTRADICTS_STORE);
    }
    if (listing.head().orElseThrow().id().equals(saved.get().head())) {
      evidence.add(Evidence.CONTRADICTED_BEFORE);
      if (saved.get().member() != 0 && saved.get().member() != memberId()) {
        evidence.add(Evidence.DATA_REPLACED);
      }
    }
    if (hasOwnRollback(listing, cluster)) {
      evidence.add(Evidence.OWN_DIVERGED_BACKUP);
    }
    return evidence;
  }

  @Override
  public boolean hasOwnRollback(Listing listing, ClusterInstance cluster) {
    return listing
        .divergedHead()
        .filter(e -> e.origin().source().rolledBack())
        // If the backup does not record which node made it, accept it only if it is not older than
        // the history's last backup.
        .filter(e ->
            !e.origin().source().equals(DivergedSource.UNKNOWN)
                || !e.time().isBefore(listing.head().orElseThrow().time()))
        .map(e -> e.origin().instance())
        .filter(maker -> maker.isSame(cluster) && maker.term() <= cluster.term())
        .isPresent();
  }

  /**
   * Saves whether the cluster is a clone or was rolled back. A rolled-back cluster stays the
   * store's owner, because no restore may replace it while it serves clients.
   */
  @Override
  public ClusterInstance remember(
      Listing listing, ClusterInstance cluster, HistoryRelation decided) {
    if (decided.is(HistoryRelation.Reason.CLONE)) {
      saved.set(new Divergence(store, true, "", 0));
      return cluster.leaving(Math.max(1, listing.timeline()));
    }
    saved.set(
        decided.is(HistoryRelation.Reason.ROLLED_BACK)
            ? new Divergence(store, false, listing.head().orElseThrow().id(), memberId())
            : Divergence.NONE);
    return cluster;
  }

  /** Returns the member's ID. While etcd is down, the saved ID is assumed to be still valid. */
  private long memberId() {
    try {
      return member.status().memberId();
    } catch (E2dException e) {
      return saved.get().member();
    }
  }

  @Override
  public void forgetRollback() {
    if (!isClone()) {
      saved.set(Divergence.NONE);
    }
  }

  @Override
  public boolean isClone() {
    return saved.get().cloned() && store.equals(saved.get().store());
  }

  @Override
  public Participant withOrigin(
      Catalog catalog, Listing listing, Participant me, StoreOwner.Marker marker)
      throws E2dException {
    return listing.seenFrom(Viewpoint.NONE).headOf(HexId.parse(me.instance().cluster())).isEmpty()
        ? marker.run().map(found -> me.with(found.addTo(me.past(), listing))).orElse(me)
        : me;
  }

  @Override
  public boolean hasJumped(Origin last, Origin now) {
    return now.hasJumpedSince(last);
  }

  /**
   * Returns this cluster's ID if the history belongs to another cluster. A cluster that was
   * restored from this store is exempt, although the store has only its predecessor's backups at
   * first.
   */
  @Override
  public Optional<String> otherCluster(Listing listing, Optional<Origin> running)
      throws E2dException {
    Optional<Long> other =
        running
            .filter(now -> listing.head().isPresent())
            .filter(
                now -> isClone() || HistoryTracker.head(listing, now.instance()) == Head.OTHER_ID)
            .map(Origin::clusterId);
    boolean restored =
        other.isPresent()
            && listing.headOf(other.get()).isEmpty()
            && RestoreMarker.of(files, member).filter(marker -> marker.isFrom(listing)).isPresent();
    return other.filter(any -> !restored).map(HexId::format);
  }

  @Override
  public String restoreCommand(String state) {
    return "e2d restore " + state;
  }

  @Override
  public boolean isUnidentified() {
    return false;
  }
}
