package sh.crit.e2d.brain.internal.recovery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.internal.context.ConfigurationConflicts;
import sh.crit.e2d.brain.internal.context.GoneMachines;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;

/**
 * Detects that a cluster has permanently lost the majority of its data (situation 11).
 *
 * <p>That is certain when all nodes that the cluster needs are present and their data is known, the
 * intact data is of one cluster and on less than a majority, and every other voter is lost. A voter
 * is lost if a node without its data runs at its address, or if {@linkplain GoneMachines its
 * machine is gone}. A voter that is only unreachable may run behind a partition, with a quorum, so
 * nothing is certain then.
 *
 * <p>Nothing is lost, but no quorum is possible either, if a majority is present with its data and
 * the members have changed their addresses so that they cannot find each other. The freshest of
 * these copies has all acknowledged writes, whatever became of the other members.
 *
 * <p>The cluster cannot continue from a learner's copy: started alone on it, etcd removes the last
 * voter and stops.
 *
 * @param clusterId the cluster; meaningful when the loss is certain
 * @param survivors the voters that hold its data, freshest first; including this node if it does
 * @param separated whether a majority holds its data, at addresses that the members do not know
 * @param awaited what must be known before the loss can be certain
 * @param doubts other evidence against a loss
 */
public record QuorumLossDetector(
    long clusterId,
    List<Survivor> survivors,
    boolean separated,
    List<Awaited> awaited,
    List<String> doubts) {
  /**
   * A node with intact data.
   *
   * @param name its name
   * @param peerUrl its peer URL
   * @param data what it holds
   * @param running whether its etcd runs, so that its log may still change
   */
  record Survivor(String name, String peerUrl, DataDescriptor data, boolean running) {
    /**
     * Whether this member may vote for the candidate. Raft rejects a candidate whose log is older
     * than the voter's, but the end of a log is known only after etcd has stopped.
     */
    boolean mayElect(Survivor candidate) {
      return running || candidate.running || FRESHEST.compare(candidate, this) <= 0;
    }

    /** Whether this survivor's member list has the other survivor's current address. */
    boolean finds(Survivor other) {
      return other.listedIn(data).filter(m -> m.isAt(other.peerUrl)).isPresent();
    }

    /** Whether this survivor's member list has an outdated address for the other survivor. */
    boolean seeksElsewhere(Survivor other) {
      return other.listedIn(data).filter(m -> !m.isAt(other.peerUrl)).isPresent();
    }

    private Optional<Member> listedIn(DataDescriptor copy) {
      return copy.members().stream()
          .filter(m -> m.id() == data.memberId() && !m.peerUrls().isEmpty())
          .findFirst();
    }
  }

  private static final Comparator<Survivor> FRESHEST =
      Comparator.comparingLong((Survivor s) -> s.data().lastTerm())
          .thenComparingLong(s -> s.data().index())
          .reversed();

  /** A quick check that nearly always rules out a loss. */
  static boolean isImpossible(RuleContext context) {
    return context.cluster().isPresent() || context.clusterPeers().size() + 1 < context.size();
  }

  /** The result of all checks. */
  public static QuorumLossDetector of(RuleContext context) {

    List<String> doubts = new ArrayList<>();
    context.cluster().ifPresent(any -> doubts.add("the cluster has a quorum"));
    List<Survivor> survivors = survivors(context);
    List<Long> clusters = survivors.stream().map(s -> s.data().clusterId()).distinct().toList();
    if (clusters.size() != 1) {
      doubts.add(clusters.isEmpty() ? "no node holds data" : "the data is from two clusters");
      return new QuorumLossDetector(0, survivors, false, List.of(), doubts);
    }
    List<Member> members = members(survivors);
    if (members.isEmpty()) {
      doubts.add("no surviving data lists the members");
    }

    List<Member> voters = members.stream().filter(m -> !m.learner()).toList();
    List<Member> missing = without(voters, survivors);
    List<Survivor> candidates =
        survivors.stream()
            .filter(s -> voters.stream().anyMatch(m -> m.id() == s.data().memberId()))
            .toList();
    boolean majority = voters.size() - missing.size() >= ClusterSpec.quorum(voters.size());
    boolean separated =
        majority && AddressChange.separates(candidates, voters, hasLongLackedQuorum(context));
    if (!separated) {
      bootstraps(context).forEach(doubts::add);
      missing.stream()
          .filter(m -> !isLost(context, m))
          .map(QuorumLossDetector::mayBeAlive)
          .forEach(doubts::add);
    }
    if (majority && !separated) {
      doubts.add("a majority holds its data");
    }
    if (candidates.isEmpty()) {
      doubts.add("no voter's data is left");
    }
    return new QuorumLossDetector(
        clusters.get(0), candidates, separated, awaited(context, survivors), doubts);
  }

  boolean isCertain() {
    return awaited.isEmpty() && doubts.isEmpty();
  }

  /** The reason for a recovery, in one line. */
  public String describe() {
    return separated
        ? "the members have new addresses, and cannot find each other"
        : "a majority of the members have lost their data";
  }

  Survivor freshest() {
    return survivors.get(0);
  }

  /**
   * Whether etcd has run for long without a quorum, and was perhaps stopped because of that.
   * Another node that proposes a recovery has seen that too.
   */
  private static boolean hasLongLackedQuorum(RuleContext context) {
    return context.etcd().running()
        ? context.runsWithoutQuorumNanos() > context.spec().healthTimeout().toNanos()
        : context.memory().quorumLoss().sinceNanos().isPresent()
            || context.clusterPeers().stream().anyMatch(p -> p.recovery().isPresent());
  }

  private static List<Awaited> awaited(RuleContext context, List<Survivor> survivors) {
    List<Awaited> awaited = new ArrayList<>();
    int missing = context.size() - context.clusterPeers().size() - 1;
    if (missing > 0) {
      awaited.add(WaitingState.MORE_NODES.of(HumanText.count(missing, "more node")));
    }
    ConfigurationConflicts.all(context).stream()
        .map(WaitingState.CONFIGURATION::of)
        .forEach(awaited::add);
    awaited.addAll(NoClusterRules.unseen(context));
    awaited.addAll(unread(context));
    duplicates(survivors).map(WaitingState.OTHER_NODE::of).forEach(awaited::add);
    return awaited;
  }

  /**
   * Lists the data directories that are still being read, which happens after each exit of etcd.
   */
  static List<Awaited> unread(RuleContext context) {
    List<Awaited> unread = new ArrayList<>();
    if (context.data().state() == DataDescriptor.State.UNKNOWN) {
      unread.add(WaitingState.RETRY.of("a readable data directory: " + context.data().detail()));
    }
    context.clusterPeers().stream()
        .filter(p -> p.data().state() == DataDescriptor.State.UNKNOWN)
        .map(p -> WaitingState.OTHER_NODE.of(p.name() + " to read its data directory"))
        .forEach(unread::add);
    return unread;
  }

  /**
   * Lists the pending bootstraps. They may start a new cluster, which prevents a recovery unless a
   * majority of this cluster has its data.
   */
  private static Stream<String> bootstraps(RuleContext context) {
    return Stream.concat(
            Stream.of(context.state().bootstrap())
                .filter(f -> context.data().isAbsent() && mayBootstrap(f)),
            context.clusterPeers().stream()
                .filter(p -> p.data().isAbsent())
                .map(NodeInfo::founding)
                .filter(QuorumLossDetector::mayBootstrap))
        .map(f -> f.current().orElseThrow())
        .filter(ballot -> !InterruptedBootstrap.lacksMajority(context, ballot))
        .map(ballot -> "the end of the bootstrap of " + ballot.name());
  }

  /** Whether the node has promised a bootstrap but not started it, and so may still start it. */
  private static boolean mayBootstrap(BootstrapRecord bootstrap) {
    return bootstrap.current().isPresent() && !bootstrap.committed();
  }

  private static List<Member> without(List<Member> voters, List<Survivor> survivors) {
    return voters.stream()
        .filter(m -> survivors.stream().noneMatch(s -> s.data().memberId() == m.id()))
        .toList();
  }

  /**
   * Returns the nodes with intact data, freshest first. This excludes data that etcd refused, which
   * other nodes announce as corrupt, and copies that an earlier recovery abandoned.
   */
  private static List<Survivor> survivors(RuleContext context) {
    Stream<Survivor> own =
        context.data().isIntact() && context.etcd().refusal().isEmpty()
            ? Stream.of(
                new Survivor(
                    context.self().name(),
                    context.self().peerUrl(),
                    context.data(),
                    context.etcd().running()))
            : Stream.empty();
    Stream<Survivor> others =
        context.clusterPeers().stream()
            .filter(p -> p.data().isIntact())
            .map(p -> new Survivor(p.name(), p.peerUrl(), p.data(), p.etcdRunning()));
    return Stream.concat(own, others)
        .filter(s -> !AbandonedCopies.isAbandoned(context, s.data()))
        .sorted(FRESHEST.thenComparing(Survivor::peerUrl))
        .toList();
  }

  /**
   * Reports members whose data is on two nodes, because either copy may be the one that voted last.
   */
  private static Stream<String> duplicates(List<Survivor> survivors) {
    return survivors.stream()
        .filter(s ->
            survivors.stream()
                .anyMatch(other ->
                    other.data().memberId() == s.data().memberId()
                        && !other.peerUrl().equals(s.peerUrl())))
        .map(s ->
            s.name()
                + " at "
                + s.peerUrl()
                + ", but another node also has the data of member "
                + HexId.format(s.data().memberId())
                + ": one of the copies to be moved away");
  }

  /** Returns the member list of the freshest copy that has one. */
  private static List<Member> members(List<Survivor> survivors) {
    return survivors.stream()
        .map(s -> s.data().members())
        .filter(m -> !m.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  private static boolean isLost(RuleContext context, Member member) {
    boolean here =
        member.isAt(context.self().peerUrl())
            && context.data().state() != DataDescriptor.State.UNKNOWN
            && !context.etcd().running();
    return here
        || (context.goneMachines().has(member) && context.goneMachines().doubts().isEmpty())
        || context.clusterPeers().stream().anyMatch(p -> isLostAt(p, member));
  }

  /** Whether the node at the member's address holds no data of it. */
  private static boolean isLostAt(NodeInfo node, Member member) {
    return member.isAt(node.peerUrl())
        && !node.etcdRunning()
        && node.data().state() != DataDescriptor.State.UNKNOWN
        && node.data().memberId() != member.id();
  }

  private static String mayBeAlive(Member member) {
    String name = member.name().isEmpty() ? HexId.format(member.id()) : member.name();
    return "member "
        + name
        + " at "
        + String.join(",", member.peerUrls())
        + ", which may still run and hold data";
  }
}
