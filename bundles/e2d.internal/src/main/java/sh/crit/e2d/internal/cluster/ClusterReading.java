package sh.crit.e2d.internal.cluster;

import java.util.List;
import java.util.Optional;

/**
 * The state of a cluster with quorum. An instance is only created after a linearizable read, so it
 * proves that there was a quorum at that moment.
 *
 * @param clusterId etcd's cluster id
 * @param members the membership, read linearizably
 * @param leaderId the leader's member id, 0 if unknown
 * @param term the raft term
 * @param revision the etcd revision
 * @param endpoint the client URL that answered
 */
public record ClusterReading(
    long clusterId,
    List<Member> members,
    long leaderId,
    long term,
    long revision,
    String endpoint) {
  public ClusterReading {
    members = List.copyOf(members);
  }

  public Optional<Member> member(long id) {
    for (Member member : members) {
      if (member.id() == id) {
        return Optional.of(member);
      }
    }
    return Optional.empty();
  }

  public long voters() {
    return members.stream().filter(m -> !m.learner()).count();
  }

  /** Returns a copy with the given member list. */
  public ClusterReading with(List<Member> described) {
    return new ClusterReading(clusterId, described, leaderId, term, revision, endpoint);
  }
}
