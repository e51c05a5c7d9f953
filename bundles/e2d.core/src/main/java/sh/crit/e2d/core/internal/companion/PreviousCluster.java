package sh.crit.e2d.core.internal.companion;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;

/**
 * A cluster that a companion stopped monitoring while a majority of its voters was unreachable. The
 * cluster may therefore come back.
 *
 * @param preferred whether the companion switches back to this cluster if it comes back, because
 *     the new cluster does not continue this cluster's data
 * @param seenMillis when the companion left this cluster, or when the cluster last answered
 */
record PreviousCluster(ClusterReading last, boolean preferred, long seenMillis) {

  /**
   * How long the cluster is still polled while it is unreachable. The time is limited, because
   * polling machines that are gone slows down every poll.
   */
  private static final Duration AWAITED = Duration.ofDays(1);

  PreviousCluster {
    Objects.requireNonNull(last);
  }

  /** Returns the voters of {@code last} that {@code now} lists neither by ID nor by peer URL. */
  static List<Member> leftOut(ClusterReading last, ClusterReading now) {
    return last.members().stream()
        .filter(member -> !member.learner() && now.member(member.id()).isEmpty())
        .filter(member ->
            now.members().stream()
                .noneMatch(other -> member.peerUrls().stream().anyMatch(other::isAt)))
        .toList();
  }

  /**
   * Returns this record updated with a poll's result, or empty if the cluster is not expected to
   * come back.
   */
  Optional<PreviousCluster> after(EndpointSurvey survey, ClusterReading followed, long nowMillis) {
    List<Member> out = leftOut(last, followed);
    boolean answers =
        out.stream().anyMatch(member -> survey.ofMember(last, member).findAny().isPresent());
    long seen = answers ? nowMillis : seenMillis;
    return out.size() > last.voters() / 2 && nowMillis - seen < AWAITED.toMillis()
        ? Optional.of(new PreviousCluster(last, preferred, seen))
        : Optional.empty();
  }

  String warning(ClusterReading followed) {
    String names =
        leftOut(last, followed).stream().map(Member::name).collect(Collectors.joining(", "));
    return ("%s has started a cluster without %s, which had reached revision %s;"
            + " this node reads it only until they have a quorum again")
        .formatted(followed.endpoint(), names, last.revision());
  }
}
