package sh.crit.e2d.vitals.internal.content;

import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.KeyAt;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;

/**
 * The result of comparing the members' data.
 *
 * @param memberId the ID of the local member
 * @param revision the revision up to which the members agree, or at which they differ
 * @param versions the members that took part, grouped by equal data
 * @param keys some of the keys that differ; none if the local database file is too damaged to
 *     identify them
 */
record Finding(
    long clusterId,
    long memberId,
    long revision,
    int quorum,
    List<List<Member>> versions,
    List<KeyAt> keys) {
  static final Finding NONE = new Finding(0, 0, 0, 1, List.of(), List.of());

  private static final int MAX_NAMED_KEYS = 8;
  private static final int MAX_NAMED_BYTES = 100;

  Finding with(List<List<Member>> otherVersions) {
    return new Finding(clusterId, memberId, revision, quorum, otherVersions, keys);
  }

  boolean differs() {
    return versions.size() > 1;
  }

  boolean hasMajority() {
    return versions.stream().anyMatch(version -> version.size() >= quorum);
  }

  List<Contradiction> contradictions() {
    return versions.stream()
        .filter(version -> hasMajority() && version.size() < quorum)
        .flatMap(version -> named(clusterId, version).stream())
        .toList();
  }

  static List<Contradiction> named(long clusterId, List<Member> members) {
    return members.stream()
        .map(member -> new Contradiction(clusterId, member.id(), member.name()))
        .toList();
  }

  boolean contradictsOwnMember() {
    return contradictions().stream().anyMatch(found -> found.memberId() == memberId);
  }

  Measurements.Comparison comparison() {
    return new Measurements.Comparison(
        clusterId,
        revision,
        versions.stream().map(version -> version.stream().map(Member::id).toList()).toList());
  }

  /** Says which members differ in which keys. */
  String describe() {
    String members =
        versions.stream()
            .map(version ->
                version.stream().map(Member::name).sorted().collect(Collectors.joining(" and ")))
            .sorted()
            .collect(Collectors.joining(" against "));
    String names =
        keys.stream()
            .limit(MAX_NAMED_KEYS)
            .map(key -> quoted(key.name()) + " at revision " + key.revision())
            .collect(Collectors.joining(", "));
    return "the members have different data ("
        + members
        + "): "
        + (keys.isEmpty()
            ? "this node's database is damaged near revision " + revision
            : "the keys that differ include " + names);
  }

  static String quoted(Bytes name) {
    return KeyNames.quote(name.toArray(), MAX_NAMED_BYTES);
  }
}
