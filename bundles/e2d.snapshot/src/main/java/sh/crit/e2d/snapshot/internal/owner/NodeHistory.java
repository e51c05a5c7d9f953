package sh.crit.e2d.snapshot.internal.owner;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.member.OwnMember;
import sh.crit.e2d.snapshot.internal.member.RestoreMarker;
import sh.crit.e2d.snapshot.internal.rules.HistoryRelation;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Evidence;
import sh.crit.e2d.snapshot.internal.rules.HistoryRule.Head;
import sh.crit.e2d.spi.owner.Claimant;
import sh.crit.e2d.spi.owner.Party;

/** The witness of a node that runs its own etcd. */
public final class NodeHistory implements HistoryWitness {
  private final NodeFiles files;
  private final OwnMember member;

  /** The member in which a rollback was found; 0 for none. It may only have been damaged. */
  private long suspect;

  public NodeHistory(NodeFiles files, OwnMember member) {
    this.files = files;
    this.member = member;
  }

  @Override
  public Set<Evidence> examine(Listing listing, Party cluster, boolean reported)
      throws E2dException {
    Set<Evidence> evidence = EnumSet.noneOf(Evidence.class);
    if (HistoryTracker.head(listing, cluster) != Head.SAME_ID) {
      return evidence;
    }
    if (reported) {
      evidence.add(Evidence.CONTRADICTED_BEFORE);
      long before = suspect;
      suspect = member.status().memberId();
      if (before != 0 && before != suspect) {
        evidence.add(Evidence.DATA_REPLACED);
      }
    }
    listing
        .divergedHead()
        .filter(e -> !e.time().isBefore(listing.head().orElseThrow().time()))
        .map(e -> e.origin().party())
        .filter(maker -> maker.isSame(cluster) && maker.term() <= cluster.term())
        .ifPresent(any -> evidence.add(Evidence.OWN_DIVERGED_BACKUP));
    return evidence;
  }

  /** A rolled-back cluster stays the owner, because nobody may restore it while it serves. */
  @Override
  public Party remember(Listing listing, Party cluster, HistoryRelation decided) {
    suspect = decided instanceof HistoryRelation.Diverged ? suspect : 0;
    return cluster;
  }

  @Override
  public Claimant withOrigin(
      Catalog catalog, Listing listing, Claimant me, StoreOwner.Marker marker) throws E2dException {
    return listing.headOf(HexId.parse(me.party().cluster())).isEmpty()
        ? marker.run().map(found -> me.with(found.past(listing))).orElse(me)
        : me;
  }

  @Override
  public boolean hasJumped(Origin last, Origin now) {
    return now.hasJumpedSince(last);
  }

  /** Until its first backup, a restored cluster has only those of its predecessor. */
  @Override
  public Optional<String> stranger(Listing listing, Optional<Origin> running) throws E2dException {
    Optional<Long> other =
        running
            .filter(now -> HistoryTracker.head(listing, now.party()) == Head.OTHER_ID)
            .map(Origin::clusterId);
    boolean restored =
        other.isPresent()
            && listing.headOf(other.get()).isEmpty()
            && RestoreMarker.of(files, member)
                .filter(marker -> marker.past(listing).fromHere())
                .isPresent();
    return other.filter(any -> !restored).map(HexId::format);
  }

  @Override
  public String restoreCommand(String state) {
    return "e2d restore " + state;
  }
}
