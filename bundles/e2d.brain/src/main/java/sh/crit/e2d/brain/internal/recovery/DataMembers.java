package sh.crit.e2d.brain.internal.recovery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.internal.bootstrap.Bootstrap;
import sh.crit.e2d.brain.internal.context.DuplicateMembers;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Counts the voters of the cluster that the local data belongs to, and how many of them are
 * reachable with their data. The member lists come from the data of this node and its reachable
 * peers.
 *
 * @param voters the number of voters, at least 1
 * @param listed whether this node's member is among the voters or learners
 * @param holders the number of reachable voters with intact data of the cluster, including this
 *     node. An etcd that runs at a voter's address and does not report its data is included,
 *     because it may be waiting for this node. A member whose data is on two nodes is excluded.
 * @param missing the other voters, by name or address
 */
public record DataMembers(long voters, boolean listed, long holders, List<String> missing) {

  /**
   * Counts the members, using the member list in each reachable node's copy of the data. A list may
   * be outdated, because the database lags behind the log, and an etcd without a quorum cannot
   * report its list. So a majority according to any one list is enough: starting etcd with intact
   * data does no harm, whereas nodes that wait for each other would wait forever.
   */
  public static DataMembers of(RuleContext context) {
    DataDescriptor own = context.data();
    List<DataDescriptor> copies = new ArrayList<>(List.of(own));
    context.clusterPeers().stream()
        .map(NodeInfo::data)
        .filter(d -> d.isOf(own.clusterId()) && !Bootstrap.neverTookPart(d))
        .filter(d -> !DivergedClusters.isApart(context, d))
        .forEach(copies::add);
    List<DataDescriptor> counted =
        copies.stream()
            .filter(
                d -> d.memberId() == own.memberId() || claimants(context, d.memberId()).isEmpty())
            .toList();
    List<NodeInfo> mute =
        context.clusterPeers().stream()
            .filter(p -> p.etcdRunning() && p.data().state() == DataDescriptor.State.UNKNOWN)
            .toList();
    List<DataMembers> freshestFirst =
        copies.stream()
            .filter(d -> !d.members().isEmpty())
            .sorted(
                Comparator.comparingLong(DataDescriptor::term)
                    .thenComparingLong(DataDescriptor::index)
                    .reversed())
            .map(d -> ofMembers(context, counted, mute, d.members()))
            .toList();
    if (freshestFirst.isEmpty()) {
      return ofPromises(context, counted, mute);
    }
    return freshestFirst.stream()
        .filter(r -> r.listed() && r.majorityHere())
        .findFirst()
        .orElse(freshestFirst.get(0));
  }

  private static DataMembers ofMembers(
      RuleContext context, List<DataDescriptor> copies, List<NodeInfo> mute, List<Member> members) {
    List<Member> voters = members.stream().filter(m -> !m.learner()).toList();
    List<Member> missing =
        voters.stream()
            .filter(m -> copies.stream().noneMatch(d -> d.memberId() == m.id()))
            .filter(m -> mute.stream().noneMatch(p -> m.isAt(p.peerUrl())))
            .toList();
    return new DataMembers(
        voters.size(),
        members.stream().anyMatch(m -> m.id() == context.data().memberId()),
        voters.size() - missing.size(),
        missing.stream().map(m -> label(m) + claim(claimants(context, m.id()))).toList());
  }

  private static List<String> claimants(RuleContext context, long memberId) {
    return DuplicateMembers.claimants(context, context.data().clusterId(), memberId);
  }

  private static String claim(List<String> claimants) {
    return claimants.isEmpty()
        ? ""
        : ", whose data is on two nodes: " + String.join(" and ", claimants);
  }

  /**
   * Counts the members when no copy has a member list, which happens if etcd was killed right after
   * its bootstrap. Uses the initial members that the nodes agreed on, or else the configured size.
   */
  private static DataMembers ofPromises(
      RuleContext context, List<DataDescriptor> copies, List<NodeInfo> mute) {
    BootstrapRecord bootstrap = context.state().bootstrap();
    long voters =
        bootstrap.committed()
            ? bootstrap.current().map(b -> (long) b.founders().size()).orElse((long) context.size())
            : context.size();
    List<String> present =
        Stream.concat(
                Stream.of(context.self().name()),
                context.clusterPeers().stream()
                    .filter(p -> copies.contains(p.data()) || mute.contains(p))
                    .map(NodeInfo::name))
            .toList();
    List<String> missing =
        bootstrap.current().stream()
            .flatMap(b -> b.founders().stream())
            .filter(f -> !present.contains(f.name()))
            .map(f -> f.name() + " (" + f.peerUrl() + ")")
            .toList();
    return new DataMembers(voters, true, Math.min(copies.size() + mute.size(), voters), missing);
  }

  private static String label(Member member) {
    String url = member.peerUrls().isEmpty() ? "" : " (" + member.peerUrls().get(0) + ")";
    return (member.name().isEmpty() ? "unstarted member" : member.name()) + url;
  }

  public boolean majorityHere() {
    return holders >= ClusterSpec.quorum(voters);
  }
}
