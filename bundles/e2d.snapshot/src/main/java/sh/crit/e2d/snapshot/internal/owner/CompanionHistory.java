package sh.crit.e2d.snapshot.internal.owner;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.history.HistoryRelation;
import sh.crit.e2d.ownership.history.HistoryRule;
import sh.crit.e2d.ownership.history.HistoryRule.Evidence;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.snapshot.internal.catalog.Catalog;
import sh.crit.e2d.snapshot.internal.catalog.Entry;
import sh.crit.e2d.snapshot.internal.catalog.Listing;
import sh.crit.e2d.snapshot.internal.catalog.Origin;
import sh.crit.e2d.snapshot.internal.incremental.recorder.HistoryProbe;
import sh.crit.e2d.snapshot.internal.member.OwnMember;

/**
 * Determines whether a companion's etcd continues the history, which is the sequence of backups
 * that restores use. The cluster ID does not show this, because etcd derives it from the addresses
 * of the initial members. The result is saved in a file, because new writes soon hide a rollback by
 * raising the revision again. Not thread-safe.
 */
public final class CompanionHistory implements HistoryInspector {

  /**
   * The tolerance when a revision is compared with a Raft index. The two are not read atomically,
   * and this is more revisions than etcd can write in between.
   */
  static final long UNLOGGED = 500_000;

  private final Path file;
  private final OwnMember member;
  private final HistoryProbe probe;
  private final SavedRecord<Known> saved;
  private Origin seen = Origin.UNKNOWN;
  private volatile String probedFor = "";
  private List<Object> comparedAt = List.of();
  private OwnMember.Lineage compared = OwnMember.Lineage.UNKNOWN;

  /**
   * The content of the file. A timeline is a section of the history, and is identified by its
   * cluster ID and number.
   *
   * @param cluster the last cluster ID that etcd had
   * @param continued the last timeline that etcd has continued
   * @param left a timeline with etcd's own cluster ID from which etcd has diverged; or empty
   * @param leftAt etcd's latest revision since it diverged, updated until it reaches the revision
   *     of that timeline's last backup
   * @param leftTerm etcd's term at that revision; stored, but not used
   * @param members the IDs of the members that etcd had while it continued the history. When etcd
   *     diverges, the members that it still has are removed
   * @param leftHead the ID of the last backup in {@code left} when this was saved; null if there is
   *     none, or in a file from e2d 1.0.0
   */
  private record Known(
      String cluster,
      String continued,
      String left,
      long leftAt,
      long leftTerm,
      Set<Long> members,
      String leftHead) {
    static final Known NONE = new Known("", "", "", 0, 0, Set.of(), null);

    Known {
      Stream.of(cluster, continued, left, members).forEach(Objects::requireNonNull);
    }
  }

  public CompanionHistory(Path file, HistoryProbe probe) {
    this.file = file;
    this.probe = probe;
    this.member = probe.sources().member();
    this.saved = new SavedRecord<>(file, Known.class, Known.NONE);
  }

  private Known known() {
    return saved.get();
  }

  private static String timeline(Entry backup) {
    return HexId.format(backup.origin().clusterId()) + "/" + backup.origin().timeline().number();
  }

  @Override
  public Set<Evidence> examine(Listing listing, ClusterInstance cluster, boolean reported)
      throws E2dException {
    seen = member.origin();
    if (isOfAnotherStore(listing)) {
      saved.set(Known.NONE);
    }
    if (reported && !hasDivergedFrom(listing.head().orElseThrow())) {
      note(listing.head().orElseThrow(), seen);
    }
    Optional<Entry> head = listing.lastOwnedBy(seen.clusterId());
    Set<Evidence> found = head.isEmpty() ? Set.of() : compare(listing, head.get(), seen);
    if (found.isEmpty() || hasDivergedFrom(head.get())) {
      return found;
    }
    return member.catchUp()
        ? compare(listing, head.get(), member.origin())
        : Set.of(Evidence.MAY_LAG);
  }

  @Override
  public ClusterInstance remember(Listing listing, ClusterInstance cluster, HistoryRelation decided)
      throws E2dException {
    String id = HexId.format(seen.clusterId());
    Optional<Entry> head = listing.lastOwnedBy(seen.clusterId());
    if (head.isEmpty()) {
      saved.set(
          new Known(
              id,
              known().continued(),
              known().left(),
              known().leftAt(),
              known().leftTerm(),
              known().members(),
              known().leftHead()));
    } else if (decided instanceof HistoryRelation.Diverged) {
      note(head.get(), seen);
    } else if (!(decided instanceof HistoryRelation.Unknown)) {
      // Keep the saved members unless there is a new one. The companion may briefly read a wiped
      // initial member before the incremental backups reveal the rollback.
      Set<Long> now = members();
      Set<Long> members = known().members().containsAll(now) ? known().members() : now;
      saved.set(new Known(id, timeline(head.get()), "", 0, 0, members, null));
    }
    return seen.instance()
        .leaving(decided instanceof HistoryRelation.Diverged ? listing.timeline() : 0);
  }

  /**
   * Compares etcd's data with the store when a diverged backup (one outside the history) appears.
   * Such a backup alone proves no rollback, because it may come from a rehearsal.
   */
  @Override
  public boolean hasOwnRollback(Listing listing, ClusterInstance cluster) throws E2dException {
    Optional<String> occasion = listing.divergedHead().map(e -> e.id() + "/" + cluster.term());
    if (occasion.isEmpty() || occasion.get().equals(probedFor) || listing.viewpoint().diverged()) {
      return false;
    }
    OwnMember.Lineage found = probe.compare(listing, listing.head().orElseThrow());
    probedFor = occasion.get();
    return found == OwnMember.Lineage.OTHER;
  }

  @Override
  public Participant withOrigin(
      Catalog catalog, Listing listing, Participant me, StoreOwner.Marker marker)
      throws E2dException {
    boolean exported =
        new ExportMarks(probe.sources().chunks(), catalog).isOriginOf(listing, member.origin());
    // If the history has no backup with this cluster ID, treat the cluster as diverged. Nothing
    // then shows that it continues a previous owner of the store that had the same ID.
    ClusterInstance instance =
        listing.lastOwnedBy(HexId.parse(me.instance().cluster())).isEmpty()
            ? me.instance().leaving(listing.timeline())
            : me.instance();
    return me.with(instance).with(me.past().withRestore(exported, exported, ""));
  }

  @Override
  public boolean hasJumped(Origin last, Origin now) {
    return now.revision() - last.revision() > now.index() + UNLOGGED;
  }

  @Override
  public String restoreCommand(String state) {
    return "e2d snapshot export " + state + " --file FILE";
  }

  /**
   * Whether the file refers to another store. Timeline numbers do not show this, because a new or
   * emptied store numbers its timelines from the beginning.
   */
  private boolean isOfAnotherStore(Listing listing) {
    String head = known().leftHead();
    return head != null
        && listing.entry(head).isEmpty()
        && listing.entries().stream()
            .map(Entry::origin)
            .noneMatch(o ->
                o.timeline().diverged()
                    && known().left().startsWith(HexId.format(o.clusterId()) + "/"));
  }

  private boolean hasDivergedFrom(Entry head) {
    return known().left().equals(timeline(head));
  }

  private void note(Entry head, Origin now) throws E2dException {
    boolean again = hasDivergedFrom(head);
    if (head.origin().clusterId() == now.clusterId()
        && (!again || known().leftAt() < head.origin().revision())) {
      Set<Long> missing = new HashSet<>(known().members());
      missing.removeAll(again ? Set.<Long>of() : members());
      saved.set(
          new Known(
              HexId.format(now.clusterId()),
              known().continued(),
              timeline(head),
              now.revision(),
              now.term(),
              missing,
              head.id()));
    }
  }

  private Set<Evidence> compare(Listing listing, Entry head, Origin now) throws E2dException {
    if (!isContinuation(head.origin(), now) || lineage(head, now) == OwnMember.Lineage.OTHER) {
      return Set.of(Evidence.CONTRADICTS_STORE);
    }
    if (hasDivergedFrom(head)) {
      boolean remounted =
          head.origin().revision() > known().leftAt() && hasStoredData(listing, head);
      boolean rejoined = !Collections.disjoint(known().members(), members());
      return remounted || rejoined
          ? Set.of(Evidence.CONTRADICTED_BEFORE, Evidence.DATA_REPLACED)
          : Set.of(Evidence.CONTRADICTED_BEFORE);
    }
    return listing
        .divergedHead()
        .filter(e -> head.sameCluster(e) && !known().continued().equals(timeline(head)))
        .map(Entry::origin)
        .filter(last -> last.revision() > head.origin().revision() && isContinuation(last, now))
        .map(any -> Set.of(Evidence.OWN_DIVERGED_BACKUP))
        .orElse(Set.of());
  }

  /**
   * Whether the member has the same data as the backups. Only this proves that the right disk is
   * back, because client writes can raise the revision to any value.
   */
  private boolean hasStoredData(Listing listing, Entry head) throws E2dException {
    return compared == OwnMember.Lineage.SAME
        || probe.compare(listing, head) == OwnMember.Lineage.SAME;
  }

  /**
   * Whether etcd can have reached a state from an earlier one without a restore. A restore starts a
   * new Raft log, and in a continuous log each revision needs an entry.
   */
  static boolean isContinuation(Origin last, Origin now) {
    long revisions = now.revision() - last.revision();
    long entries = now.index() - last.index();
    return now.term() >= last.term()
        && revisions >= 0
        && entries >= 0
        && revisions <= entries + UNLOGGED;
  }

  /**
   * Compares the member with the history's last backup. The result is cached, because hashing
   * delays etcd's writes, and the result can only change with a new term or another member.
   */
  private OwnMember.Lineage lineage(Entry head, Origin now) throws E2dException {
    List<Object> at =
        List.of(timeline(head), now.term(), now.etcdVersion(), member.endpoint(), known().left());
    if (!at.equals(comparedAt)) {
      compared = member.lineage(head, now.etcdVersion());
      comparedAt = at;
    }
    return compared;
  }

  private Set<Long> members() throws E2dException {
    return member.members().stream().map(Member::id).collect(Collectors.toSet());
  }

  /**
   * Delegates to a new instance that reads the file again, because commands call this method on
   * another thread.
   */
  @Override
  public Optional<String> otherCluster(Listing listing, Optional<Origin> running)
      throws E2dException {
    return new CompanionHistory(file, probe).findOtherCluster(listing, running);
  }

  private Optional<String> findOtherCluster(Listing listing, Optional<Origin> running)
      throws E2dException {
    Optional<Entry> head = listing.head();
    if (head.isEmpty() || known().continued().equals(timeline(head.get()))) {
      return Optional.empty();
    }
    if (running.isPresent()) {
      boolean own =
          running.get().clusterId() == head.get().origin().clusterId()
              && !HistoryRule.isRolledBack(compare(listing, head.get(), running.get()));
      return own ? Optional.empty() : Optional.of(HexId.format(running.get().clusterId()));
    }
    if (known().cluster().isEmpty()) {
      // The file has no cluster ID, so the operator may mean any cluster that has diverged backups
      // in this store.
      return listing.entries().stream()
          .filter(any -> Files.exists(file))
          .filter(e ->
              e.origin().timeline().diverged()
                  && !e.sameCluster(head.get())
                  && e.origin().timeline().number() >= head.get().origin().timeline().number())
          .map(e -> HexId.format(e.origin().clusterId()))
          .findFirst();
    }
    return Optional.of(known().cluster())
        .filter(id ->
            !id.equals(HexId.format(head.get().origin().clusterId()))
                || hasDivergedFrom(head.get()));
  }

  /** Whether a command uses a configuration with which no companion has run on this machine. */
  @Override
  public boolean isUnidentified() {
    return known().cluster().isEmpty() && Files.exists(file);
  }

  @Override
  public void forgetRollback() {}

  @Override
  public boolean isClone() {
    return false;
  }
}
