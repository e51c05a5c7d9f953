package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.record.OwnerRecord;
import sh.crit.e2d.spi.storage.StoredObject;

/**
 * The content of a backup store at the time it was read. The history folder, which holds all
 * retained backups, is authoritative. The published object, which has a fixed name, is either a
 * copy of the newest backup or another tool's backup.
 *
 * @param entries all backups in the history folder, latest first
 * @param broken descriptions of the unreadable or incomplete backups, one line each
 * @param orphans objects without a sidecar (a backup's JSON description), which are still being
 *     written or were left by a failure
 * @param viewpoint identifies the cluster that reads the store
 */
public record Listing(
    Optional<StoredObject> published,
    List<Entry> entries,
    List<String> broken,
    List<StoredObject> orphans,
    Viewpoint viewpoint) {
  private static final Duration SHARED = Duration.ofDays(1);

  /** Sorts backups so that the one that a restore prefers comes last. */
  private static final Comparator<Entry> BY_PROGRESS =
      Comparator.comparing((Entry e) -> !e.origin().timeline().diverged())
          .thenComparing(e -> !e.isContradicted())
          .thenComparing(e -> e.problem().isEmpty())
          .thenComparingLong(e -> e.origin().timeline().number())
          .thenComparingLong(e -> e.origin().revision())
          // The raft index takes precedence over the time, because a change of users does not raise
          // the revision, and the clocks of the nodes may differ.
          .thenComparingLong(e -> e.origin().index())
          .thenComparing(Entry::time);

  private static final Comparator<Entry> BY_TIMELINE =
      Comparator.comparingLong((Entry e) -> e.origin().timeline().number())
          .thenComparing(BY_PROGRESS);

  public Listing {
    entries = List.copyOf(entries);
    broken = List.copyOf(broken);
    orphans = List.copyOf(orphans);
  }

  /** Whether the store has neither a backup nor a part of one. */
  public boolean nothing() {
    return published.isEmpty() && entries.isEmpty() && broken.isEmpty() && orphans.isEmpty();
  }

  /**
   * The backups in the order in which a restore tries them. Damaged ones come last, because the
   * damage may only have been a read error.
   */
  public List<Entry> bestFirst() {
    boolean diverged = best().filter(e -> e.origin().timeline().diverged()).isPresent();
    return entries.stream()
        .filter(e -> e.origin().timeline().diverged() == diverged)
        .sorted(BY_PROGRESS.reversed())
        .toList();
  }

  /** Returns the backup that a restore uses. */
  public Optional<Entry> best() {
    return entries.stream().max(BY_PROGRESS);
  }

  /**
   * Returns the last backup of the current timeline that records the exact etcd version. A backup
   * made from a member's files does not qualify: it has only the cluster version, such as 3.5.0,
   * which lags behind. A cluster that is lost during an upgrade is thus restored with the etcd
   * version of the member that was backed up last.
   */
  public Optional<Entry> lastOfRunningEtcd() {
    return best()
        .flatMap(newest ->
            entries.stream()
                .filter(newest::sameTimeline)
                .filter(e -> e.origin().etcdVersion().matches("\\d+\\.\\d+\\.[1-9].*"))
                .max(Comparator.comparingLong(e -> e.origin().index())));
  }

  public Listing seenFrom(Viewpoint other) {
    return new Listing(published, entries, broken, orphans, other);
  }

  public Listing with(List<Entry> others) {
    return new Listing(published, others, broken, orphans, viewpoint);
  }

  /** Returns the timeline number of the backup that head() returns; 0 if there is none. */
  public long timeline() {
    return head().map(e -> e.origin().timeline().number()).orElse(0L);
  }

  /**
   * Returns the best backup of the highest timeline that has not diverged from the store's main
   * history. Empty if another tool made that backup.
   */
  public Optional<Entry> head() {
    return entries.stream()
        .filter(e -> !e.origin().timeline().diverged())
        .max(BY_TIMELINE)
        .filter(e -> e.origin().clusterId() != 0);
  }

  /**
   * Returns the cluster whose backups a restore would use, together with its ancestors: the cluster
   * that it was restored from, and so on.
   */
  public Optional<OwnerRecord.History> history() {
    return head()
        .map(Entry::origin)
        .map(head -> {
          Set<Long> ancestors = new LinkedHashSet<>();
          long previous = head.timeline().follows();
          while (previous != 0 && previous != head.clusterId() && ancestors.add(previous)) {
            previous = lastOwnedBy(previous).map(e -> e.origin().timeline().follows()).orElse(0L);
          }
          return new OwnerRecord.History(
              head.instance(),
              head.timeline().number(),
              ancestors.stream().map(id -> ClusterInstance.of(id, 0, "")).toList());
        });
  }

  /**
   * Returns the last diverged backup that has the same cluster ID as head(), and that the cluster
   * reading the store may have made.
   */
  public Optional<Entry> divergedHead() {
    return head().flatMap(head -> divergedHeadOf(head.origin().clusterId()));
  }

  private Optional<Entry> divergedHeadOf(long clusterId) {
    long least = timeline();
    return of(clusterId)
        .filter(e -> e.origin().timeline().diverged() && e.origin().timeline().number() >= least)
        .max(BY_TIMELINE);
  }

  /**
   * Returns the backups with a cluster ID. For the ID of the cluster that reads the store, it omits
   * the backups of other clusters with the same ID.
   */
  public Stream<Entry> of(long clusterId) {
    return entries.stream()
        .filter(e -> e.origin().clusterId() == clusterId && !viewpoint.disowns(e));
  }

  /** Returns the last backup that a cluster has made while it owned the store. */
  public Optional<Entry> lastOwnedBy(long clusterId) {
    return entries.stream()
        .filter(e -> e.origin().clusterId() == clusterId && !e.origin().timeline().diverged())
        .max(BY_TIMELINE);
  }

  /**
   * Whether a backup is diverged, and the history that it diverged from has the same cluster ID.
   */
  public boolean isDivergedFromOwnId(Entry backup) {
    Timeline own = backup.origin().timeline();
    return own.diverged()
        && entries.stream()
            .filter(e ->
                !e.origin().timeline().diverged() && e.origin().timeline().number() <= own.number())
            .max(BY_TIMELINE)
            .filter(backup::sameCluster)
            .isPresent();
  }

  /** Returns the last backup of a cluster, even if no restore uses it. */
  public Optional<Entry> headOf(long clusterId) {
    if (viewpoint.diverged() && viewpoint.clusterId() == clusterId) {
      return divergedHeadOf(clusterId);
    }
    return head()
        .filter(e -> e.origin().clusterId() == clusterId)
        .or(() -> of(clusterId).max(BY_TIMELINE));
  }

  /** Returns the newest backup of a cluster if it was read back and nothing is wrong with it. */
  public Optional<Entry> verifiedOf(long clusterId) {
    return headOf(clusterId).filter(e -> e.verified().isPresent() && e.origin().revision() > 0);
  }

  /**
   * Returns a warning if another cluster has also stored backups here within the last day. The text
   * follows the store's URL in a message.
   */
  public Optional<String> shared(Instant now) {
    Optional<Entry> current = best();
    String others =
        entries.stream()
            .filter(e -> e.origin().timeline().diverged() && !e.time().isBefore(now.minus(SHARED)))
            .filter(e -> !e.sameCluster(current.get()) && !isDivergedFromOwnId(e))
            .map(e -> HexId.format(e.origin().clusterId()))
            .distinct()
            .collect(Collectors.joining(" and "));
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ": several clusters have stored backups here within a day, and a restore uses those of %s. If %s is still running, give it its own snapshot.file. Only if restores should use that cluster instead, run on it: e2d snapshot --replace-newer"
                .formatted(HexId.format(current.get().origin().clusterId()), others));
  }

  /**
   * Returns the backups that were taken from a member since the last backup at which its data
   * agreed with the majority's. Backups by builds before 1.0.0 lack the member ID, and are matched
   * by node name.
   */
  public List<Entry> sinceLastAgreement(Contradiction member) {
    return latestFirst(member.clusterId()).stream()
        .takeWhile(e -> !e.agreement().agreed().contains(member.memberId()))
        .filter(Entry::isDescribed)
        .filter(e ->
            e.agreement().member() == 0
                ? e.origin().node().equals(member.name())
                : e.agreement().member() == member.memberId())
        .toList();
  }

  /**
   * Returns the cluster's backups back to and including the last one at which the given member's
   * data agreed with the majority's. Their incremental backups may have been recorded from that
   * member.
   */
  List<Entry> fromLastAgreement(Contradiction member) {
    List<Entry> all = latestFirst(member.clusterId());
    long later =
        all.stream().takeWhile(e -> !e.agreement().agreed().contains(member.memberId())).count();
    return all.stream().limit(later + 1).filter(Entry::isDescribed).toList();
  }

  /**
   * Returns a cluster's backups, latest first. It sorts by raft term and index, because the nodes
   * share one log but their clocks may differ.
   */
  private List<Entry> latestFirst(long clusterId) {
    return of(clusterId)
        .sorted(
            Comparator.comparingLong((Entry e) -> e.origin().term())
                .thenComparingLong(e -> e.origin().index())
                .thenComparing(Entry::time)
                .reversed())
        .toList();
  }

  public Optional<Entry> entry(String id) {
    return entries.stream().filter(e -> e.id().equals(id)).findFirst();
  }
}
