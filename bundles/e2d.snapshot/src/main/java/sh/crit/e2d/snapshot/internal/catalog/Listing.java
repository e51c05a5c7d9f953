package sh.crit.e2d.snapshot.internal.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.HexId;
import sh.crit.e2d.spi.storage.StoredObject;
import sh.crit.e2d.spi.vitals.DataComparison.Contradiction;

/**
 * The content of a store when it was read. The history is the truth; the object at the published
 * name is a copy of its newest backup, or another program's.
 *
 * @param entries all backups of the history, latest first
 * @param broken problems with others, one line each
 * @param orphans objects without a sidecar: incomplete, or left by a failure
 */
public record Listing(
    Optional<StoredObject> published,
    List<Entry> entries,
    List<String> broken,
    List<StoredObject> orphans) {
  private static final Duration SHARED = Duration.ofDays(1);

  /** Orders the preferred backup last. */
  private static final Comparator<Entry> BY_PROGRESS =
      Comparator.comparing((Entry e) -> !e.origin().timeline().beside())
          .thenComparing(e -> !e.isContradicted())
          .thenComparing(e -> e.problem().isEmpty())
          .thenComparing(e -> e.origin().timeline().number())
          .thenComparing(e -> e.origin().revision())
          // A change of users has no revision, and the clocks of the nodes may differ.
          .thenComparing(e -> e.origin().index())
          .thenComparing(Entry::time);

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
    boolean beside = newest().filter(e -> e.origin().timeline().beside()).isPresent();
    return entries.stream()
        .filter(e -> e.origin().timeline().beside() == beside)
        .sorted(BY_PROGRESS.reversed())
        .toList();
  }

  /** Returns the backup that a restore uses. */
  public Optional<Entry> newest() {
    return entries.stream().max(BY_PROGRESS);
  }

  /**
   * Returns the last backup that tells which etcd the present cluster ran. One from a member's
   * files has only the cluster's version, such as 3.5.0, which lags behind.
   */
  public Optional<Entry> lastOfRunningEtcd() {
    return newest()
        .flatMap(
            newest ->
                entries.stream()
                    .filter(newest::sameTimeline)
                    .filter(e -> e.origin().etcdVersion().matches("\\d+\\.\\d+\\.[1-9].*"))
                    .max(Comparator.comparingLong(e -> e.origin().index())));
  }

  /** Returns the newest backup of a cluster, even if no restore uses it. */
  public Optional<Entry> newestOf(long clusterId) {
    return entries.stream()
        .filter(e -> e.origin().clusterId() == clusterId)
        .max(
            Comparator.comparing((Entry e) -> e.origin().timeline().number())
                .thenComparing(BY_PROGRESS));
  }

  /** Returns the newest backup of a cluster if it was read back and nothing is wrong with it. */
  public Optional<Entry> verifiedOf(long clusterId) {
    return newestOf(clusterId).filter(e -> e.verified().isPresent() && e.origin().revision() > 0);
  }

  /** Whether a running cluster needs a backup now, so that restores use one of it. */
  public boolean lacksBackupOf(long clusterId) {
    return verifiedOf(clusterId).isEmpty() || isReplacedByCopyOf(clusterId);
  }

  /**
   * Explains why two clusters must not share the store; follows the URL in messages. Empty if the
   * other one has made no backup for a day.
   */
  public Optional<String> shared(Instant now) {
    Optional<Entry> current = newest();
    String others =
        entries.stream()
            .filter(e -> e.origin().timeline().beside() && !e.time().isBefore(now.minus(SHARED)))
            .filter(e -> !e.sameCluster(current.get()))
            .map(e -> HexId.format(e.origin().clusterId()))
            .distinct()
            .collect(Collectors.joining(" and "));
    return others.isEmpty()
        ? Optional.empty()
        : Optional.of(
            (": several clusters store backups here, and a restore uses those of %s. Give %s a"
                    + " snapshot.file of its own, or have it take over by running there: e2d"
                    + " snapshot --replace-newer")
                .formatted(HexId.format(current.get().origin().clusterId()), others));
  }

  /**
   * Whether restores would use a cluster that was restored from a backup of this one, directly or
   * through others. This one lives, so the other is a copy, as when a test starts with the same
   * configuration.
   */
  public boolean isReplacedByCopyOf(long clusterId) {
    Set<Long> seen = new HashSet<>();
    Optional<Entry> copy = newest();
    while (copy.isPresent() && seen.add(copy.get().origin().clusterId())) {
      long former = copy.get().origin().timeline().follows();
      if (former == clusterId) {
        return !seen.contains(clusterId);
      }
      copy = newestOf(former);
    }
    return false;
  }

  /**
   * Returns the backups that were taken from a member after the last one at which it agreed with
   * the majority. Earlier versions recorded only the name of the node.
   */
  public List<Entry> sinceLastAgreement(Contradiction member) {
    return latestFirst(member.clusterId()).stream()
        .takeWhile(e -> !e.agreement().agreed().contains(member.memberId()))
        .filter(Entry::isDescribed)
        .filter(
            e ->
                e.agreement().member() == 0
                    ? e.origin().node().equals(member.name())
                    : e.agreement().member() == member.memberId())
        .toList();
  }

  /**
   * Returns the backups of any member, back to the last one at which this member agreed with the
   * majority. The changes after them may be its own.
   */
  List<Entry> fromLastAgreement(Contradiction member) {
    List<Entry> all = latestFirst(member.clusterId());
    long later =
        all.stream().takeWhile(e -> !e.agreement().agreed().contains(member.memberId())).count();
    return all.stream().limit(later + 1).filter(Entry::isDescribed).toList();
  }

  /** The clocks of the nodes may differ, but their log does not. */
  private List<Entry> latestFirst(long clusterId) {
    return entries.stream()
        .filter(e -> e.origin().clusterId() == clusterId)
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
