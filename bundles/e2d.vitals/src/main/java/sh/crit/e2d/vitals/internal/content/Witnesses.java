package sh.crit.e2d.vitals.internal.content;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdRecords;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.KeyAt;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;

/**
 * Decides whether members have different data by reading keys from the voters' etcd servers. Only
 * these reads can prove a difference: a read of a key at a revision has one right answer, and a
 * member that lags or has compacted that revision refuses the read. So neither lag, compaction nor
 * a forged message can make a healthy member look different.
 *
 * <p>Without secured gossip, nodes do not send each other key names. A node then detects that its
 * member lacks a key entirely only if its database is at most 32 MiB.
 *
 * @param own the status of this node's member
 * @param ownUrl the URL at which this node reaches its member
 */
record Witnesses(
    EtcdCluster cluster,
    EtcdRecords records,
    EtcdCluster.MemberStatus own,
    String ownUrl,
    List<Member> voters) {
  private static final Logger LOG = LoggerFactory.getLogger(Witnesses.class);
  private static final Duration DEADLINE = Duration.ofSeconds(3);

  /** The largest database that a member is asked to search for keys. */
  private static final long MAX_SEARCHED_BYTES = 32 << 20;

  /** Asks the local member for the list of voters. Fails if the local member is not a voter. */
  static Witnesses of(EtcdCluster cluster, EtcdRecords records, String ownUrl) throws E2dException {
    EtcdCluster.MemberStatus own = cluster.status(ownUrl, DEADLINE);
    List<Member> voters =
        cluster.known(ownUrl, DEADLINE).stream().filter(member -> !member.learner()).toList();
    if (voters.stream().noneMatch(voter -> voter.id() == own.memberId())) {
      throw new E2dException(
          ErrorCode.REFUSED_FOR_NOW, SliceQuestions.COMPARE, ownUrl, ownUrl + " is not a voter");
    }
    return new Witnesses(cluster, records, own, ownUrl, voters);
  }

  int quorum() {
    return voters.size() / 2 + 1;
  }

  Member self() {
    return voters.stream().filter(voter -> voter.id() == own.memberId()).findAny().orElseThrow();
  }

  /** Reads the keys from each member, and groups the members that answer by their values. */
  Finding ask(List<Member> members, Collection<KeyAt> suspects) throws E2dException {
    // A key from before the last compaction can only be read at the compacted revision.
    long oldest = Math.max(1, records.slice(Position.FIRST, Position.FIRST, 1, 1).compacted());
    List<KeyAt> keys =
        suspects.stream()
            .filter(key -> key.name().size() > 0 && key.revision() <= own.revision())
            .map(key -> new KeyAt(key.name(), Math.max(oldest, key.revision())))
            .distinct()
            .toList();
    Map<List<String>, List<Member>> versions = new LinkedHashMap<>();
    for (Member member : members) {
      try {
        versions.computeIfAbsent(served(member, keys), any -> new ArrayList<>()).add(member);
      } catch (E2dException e) {
        if (member.id() == own.memberId()) {
          throw e;
        }
        LOG.debug("member {} is not compared", member.name(), e);
      }
    }
    List<KeyAt> differing =
        IntStream.range(0, keys.size())
            .filter(
                i -> versions.keySet().stream().map(served -> served.get(i)).distinct().count() > 1)
            .mapToObj(keys::get)
            .toList();
    long revision = differing.stream().mapToLong(KeyAt::revision).min().orElse(own.revision());
    return finding(revision, List.copyOf(versions.values()), differing);
  }

  Finding finding(long revision, List<List<Member>> versions, List<KeyAt> keys) {
    return new Finding(own.clusterId(), own.memberId(), revision, quorum(), versions, keys);
  }

  /**
   * Whether another node's report shows that most voters agree on data that differs from the local
   * member's.
   */
  boolean isOutvotedIn(Measurements.Comparison report) {
    List<List<Member>> versions =
        report.versions().stream()
            .map(ids -> voters.stream().filter(voter -> ids.contains(voter.id())).toList())
            .toList();
    return report.clusterId() == own.clusterId()
        && finding(report.revision(), versions, List.of()).contradictsOwnMember();
  }

  private List<String> served(Member member, List<KeyAt> keys) throws E2dException {
    List<String> digests = new ArrayList<>();
    for (KeyAt key : keys) {
      digests.add(records.served(url(member), own.clusterId(), member.id(), key, DEADLINE));
    }
    return digests;
  }

  /**
   * Returns some of the keys that were last changed between two positions, according to a member.
   * Returns no keys if the database is too large to search.
   */
  List<KeyAt> search(Member member, Position from, Position to) throws E2dException {
    return own.dbInUse() > MAX_SEARCHED_BYTES
        ? List.of()
        : records.changed(url(member), from.revision(), to.revision(), DEADLINE);
  }

  /**
   * Whether a member runs the same etcd version as the local one, so that their files have the same
   * format.
   */
  boolean runsSameVersion(Member member) {
    try {
      EtcdCluster.MemberStatus other = cluster.status(url(member), DEADLINE);
      return other.clusterId() == own.clusterId()
          && other.memberId() == member.id()
          && other.version().equals(own.version());
    } catch (E2dException e) {
      LOG.debug("member {} is not compared", member.name(), e);
      return false;
    }
  }

  private boolean answersAt(String url, Member member) {
    try {
      return cluster.status(url, DEADLINE).memberId() == member.id();
    } catch (E2dException e) {
      LOG.debug("member {} does not answer at {}", member.name(), url, e);
      return false;
    }
  }

  private String url(Member member) throws E2dException {
    if (member.id() == own.memberId()) {
      return ownUrl;
    }
    List<String> urls = member.clientUrls();
    return urls.stream()
        .filter(url -> urls.size() == 1 || answersAt(url, member))
        .findFirst()
        .orElseThrow(() ->
            new E2dException(
                ErrorCode.UNREACHABLE,
                SliceQuestions.COMPARE,
                member.name(),
                urls.isEmpty() ? "it has never started" : "it answers at none of its client URLs"));
  }
}
