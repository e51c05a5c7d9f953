package sh.crit.e2d.core.internal.service;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;

/**
 * Finds members that lag far behind the others. Only etcd revisions are compared, so this also
 * works if a member's e2d process reports no measurements or is down. The lag is measured in time,
 * because under load a healthy member briefly trails by many revisions. Thread-safe.
 */
public final class Stragglers {
  private static final Duration MAX_LAG = Duration.ofSeconds(10);
  private static final long RESOLUTION_NANOS = Duration.ofSeconds(1).toNanos();

  /** Maps a time, in nanoseconds, to a revision that some member had reached by then. */
  private final NavigableMap<Long, Long> reached = new TreeMap<>();

  private final String remedy;
  private long clusterId;
  private List<HealthProblem> found = List.of();

  /** Creates a detector for members that are run by e2d. */
  Stragglers() {
    this(", and that e2d runs there");
  }

  /**
   * @param remedy text that is appended to the advice to check a member's disk and network
   */
  public Stragglers(String remedy) {
    this.remedy = remedy;
  }

  /** Records that some member of the cluster has reached this revision. */
  synchronized void note(long cluster, long revision, long now) {
    if (cluster != clusterId) {
      clusterId = cluster;
      reached.clear();
      found = List.of();
    }
    if (reached.isEmpty()
        || (now - reached.lastKey() >= RESOLUTION_NANOS
            && revision > reached.lastEntry().getValue())) {
      reached.put(now, revision);
    }
    // Keep entries for twice the maximum lag, because a status request in progress is compared with
    // a revision from before it began.
    Long needed = reached.floorKey(now - 2 * MAX_LAG.toNanos());
    if (needed != null) {
      reached.headMap(needed).clear();
    }
  }

  /**
   * Finds the lagging members from their answers to status requests, which began at {@code asked}
   * and ended at {@code now}.
   */
  synchronized void judge(ClusterReading reading, List<MemberView> members, long asked, long now) {
    long best =
        members.stream().mapToLong(MemberView::revision).reduce(reading.revision(), Math::max);
    // Forget revisions above the current one: after a recovery from quorum loss, a cluster keeps
    // its ID but may continue from an earlier revision.
    reached.values().removeIf(revision -> revision > best);
    note(reading.clusterId(), best, now);
    Map.Entry<Long, Long> due = reached.floorEntry(asked - MAX_LAG.toNanos());
    found =
        members.stream()
            .filter(member -> due != null && member.answers() && member.revision() < due.getValue())
            .map(member -> behind(member.name(), best - member.revision()))
            .toList();
  }

  private HealthProblem behind(String name, long revisions) {
    return new HealthProblem(
        name,
        HealthProblem.Cause.BEHIND,
        name
            + " is more than "
            + MAX_LAG.toSeconds()
            + " s behind the others, and lacks "
            + HumanText.count(revisions, "revision"),
        "check the disk and the network of " + name + remedy);
  }

  /**
   * Merges the lagging members that were last found into the other health problems, and keeps only
   * the most urgent problem of each member.
   */
  public synchronized List<HealthProblem> addTo(List<HealthProblem> others) {
    if (found.isEmpty()) {
      return others;
    }
    List<HealthProblem> all = new ArrayList<>(others);
    all.addAll(found);
    all.sort(Comparator.comparing(HealthProblem::cause));
    Set<String> named = new HashSet<>();
    return all.stream()
        .filter(each -> each.member().isEmpty() || named.add(each.member()))
        .toList();
  }
}
