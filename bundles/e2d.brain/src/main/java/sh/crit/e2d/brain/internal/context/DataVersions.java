package sh.crit.e2d.brain.internal.context;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Evaluates the comparisons that nodes make of the members' data. A version is a group of members
 * with equal data. The right version is the one that contains a quorum of the current voters.
 * Members that have left since a comparison are ignored.
 */
public final class DataVersions {
  private final long clusterId;
  private final List<Member> members;

  DataVersions(long clusterId, List<Member> members) {
    this.clusterId = clusterId;
    this.members = members;
  }

  private List<List<Member>> versions(MeasuredNode witness) {
    // Ignore a node whose etcd is not running: it stops comparing, so it would keep reporting a
    // difference that is gone.
    return witness.running() ? versions(witness.measurements().comparison()) : List.of();
  }

  private List<List<Member>> versions(Measurements.Comparison comparison) {
    if (comparison.clusterId() != clusterId || comparison.versions().size() < 2) {
      return List.of();
    }
    return comparison.versions().stream()
        .map(ids -> members.stream().filter(m -> ids.contains(m.id())).toList())
        .filter(version -> !version.isEmpty())
        .toList();
  }

  /**
   * Returns the members with the right version, according to the given node's comparison; empty if
   * that node found no difference or no majority.
   */
  public List<Member> majority(MeasuredNode witness) {
    return versions(witness).stream()
        .filter(version -> voters(version) >= ClusterSpec.quorum(voters(members)))
        .findFirst()
        .orElse(List.of());
  }

  private static long voters(List<Member> some) {
    return some.stream().filter(m -> !m.learner()).count();
  }

  /**
   * Returns the health problem of a node whose data differs from the majority's, according to the
   * comparison of any of the given nodes.
   */
  public Optional<HealthProblem> differing(MeasuredNode node, List<MeasuredNode> witnesses) {
    for (MeasuredNode witness : witnesses) {
      for (List<Member> version : versions(witness)) {
        List<Member> majority = majority(witness);
        if (node.member().filter(version::contains).isPresent()
            && !majority.isEmpty()
            && !majority.equals(version)) {
          return node.has(
              Cause.DATA_DIFFERS,
              "the data of "
                  + node.name()
                  + " differs from that of "
                  + names(majority)
                  + " at revision "
                  + witness.measurements().comparison().revision(),
              "check its disk and memory; if it does not rejoin automatically, run e2d"
                  + " leave --without-backup and then e2d resume on that node");
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Whether the members' data is known to differ, and the given member is not known to have the
   * right version.
   */
  boolean isDisputed(long memberId, List<MeasuredNode> witnesses) {
    List<MeasuredNode> finders = witnesses.stream().filter(w -> versions(w).size() > 1).toList();
    return witnesses.stream().anyMatch(w -> isNodeOf(w, memberId) && doubts(w, memberId))
        || (!finders.isEmpty() && finders.stream().noneMatch(w -> vouches(w, memberId, finders)));
  }

  /**
   * Whether the node runs the member. A matching name is enough, because a node that has just moved
   * is not yet listed at its new address.
   */
  private boolean isNodeOf(MeasuredNode node, long memberId) {
    return node.id() == memberId
        || members.stream().anyMatch(m -> m.id() == memberId && m.name().equals(node.name()));
  }

  /**
   * Whether the node's last comparison found the member in a minority. That result stays valid
   * until the node compares again, even if its etcd exits meanwhile.
   */
  private boolean doubts(MeasuredNode node, long memberId) {
    List<List<Member>> found = versions(node.measurements().comparison());
    return found.size() > 1
        && found.stream()
            .anyMatch(
                v -> includes(v, memberId) && voters(v) < ClusterSpec.quorum(voters(members)));
  }

  /**
   * Whether the witness found the member in a majority that is still valid. Another member drops
   * out of that majority if a later comparison found that it differs from the given member, or if
   * the given member's own node could not confirm it later.
   */
  private boolean vouches(MeasuredNode witness, long memberId, List<MeasuredNode> finders) {
    List<Member> agreeing = new ArrayList<>(majority(witness));
    for (MeasuredNode finder : finders) {
      List<List<Member>> found = versions(finder);
      if (finder.measurements().comparison().revision()
              >= witness.measurements().comparison().revision()
          && found.stream().anyMatch(version -> includes(version, memberId))) {
        found.stream().filter(version -> !includes(version, memberId)).forEach(agreeing::removeAll);
        if (finder.id() == memberId) {
          agreeing.retainAll(majority(finder));
        }
      }
    }
    return includes(agreeing, memberId) && voters(agreeing) >= ClusterSpec.quorum(voters(members));
  }

  private static boolean includes(List<Member> some, long memberId) {
    return some.stream().anyMatch(m -> m.id() == memberId);
  }

  /** Returns a health problem if the data differs and no version has a majority. */
  Optional<HealthProblem> undecided(List<MeasuredNode> witnesses) {
    if (witnesses.stream().anyMatch(w -> versions(w).size() > 1 && !majority(w).isEmpty())) {
      return Optional.empty();
    }
    return witnesses.stream()
        .map(this::versions)
        .filter(found -> found.size() > 1)
        .findFirst()
        .map(found ->
            new HealthProblem(
                "",
                Cause.DATA_DIFFERS,
                "the members' data differs, and no version has a majority: "
                    + found.stream()
                        .map(DataVersions::names)
                        .collect(Collectors.joining(" against ")),
                "e2d changes nothing; compare the keys that e2d status lists,"
                    + " run e2d leave --without-backup on every node that has wrong"
                    + " data, and then e2d resume on each of them"));
  }

  private static String names(List<Member> some) {
    return some.stream().map(Member::name).sorted().collect(Collectors.joining(" and "));
  }
}
