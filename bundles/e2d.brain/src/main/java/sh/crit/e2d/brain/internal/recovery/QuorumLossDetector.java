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
 * Detects that a majority of a cluster's voters has permanently lost its data (situation 11 in the
 * manual).
 *
 * <p>The loss is certain when three conditions hold. As many nodes as the cluster size are
 * reachable, and their data is known. The intact data belongs to one cluster, and is on less than a
 * majority. Every other voter is lost, which means that a node without the voter's data runs at its
 * address, or that {@linkplain GoneMachines its machine is gone}. A voter that is only unreachable
 * may be running behind a partition, with a quorum, so nothing is certain then.
 *
 * <p>A quorum is also impossible if a majority is reachable with its data, but the members'
 * addresses have changed so that they cannot find each other. No data is lost then: the freshest of
 * these copies has all acknowledged writes, whatever became of the other members.
 *
 * <p>The cluster cannot continue from a learner's copy: an etcd that is started alone on that copy
 * removes the last voter and stops.
 *
 * @param clusterId the cluster's ID; meaningful when the loss is certain
 * @param survivors the voters that hold the cluster's data, freshest first; may include this node
 * @param separated whether a majority holds the data, but at addresses that the members do not know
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

  /**
   * Whether a quorum loss can be ruled out without the full check, as is nearly always the case.
   */
  static boolean isImpossible(RuleContext context) {
    return context.cluster().isPresent() || context.clusterPeers().size() + 1 < context.size();
  }

  /** Runs all checks for a quorum loss, and returns the result. */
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
   * Whether etcd has run for a long time without a quorum. If etcd is stopped, this is assumed when
   * this node has already detected a quorum loss, or another node proposes a recovery.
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
   * Lists the pending bootstraps. They may start a new cluster, so they prevent a recovery, unless
   * a majority of this cluster still has its data.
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

  /**
   * Whether the node has voted for a bootstrap but has not started etcd, and so may still do so.
   */
  private static boolean mayBootstrap(BootstrapRecord bootstrap) {
    return bootstrap.current().isPresent() && !bootstrap.committed();
  }

  private static List<Member> without(List<Member> voters, List<Survivor> survivors) {
    return voters.stream()
        .filter(m -> survivors.stream().noneMatch(s -> s.data().memberId() == m.id()))
        .toList();
  }

  /**
   * Returns the nodes with intact data, freshest first. Excludes copies that an earlier recovery
   * abandoned, and data on which etcd refused to start, which a node announces as corrupt.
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
   * Reports members whose data is on two nodes. They block a recovery, because either copy may be
   * the one that voted last.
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

  /**
   * Returns the member list of the freshest copy that has one. A running etcd does not report the
   * term of its last entry, so it is compared by its index. Otherwise, the list of a stopped member
   * that was just removed would win.
   */
  private static List<Member> members(List<Survivor> survivors) {
    return survivors.stream()
        .filter(s -> !s.data().members().isEmpty())
        .reduce((best, s) -> s.running() && s.data().index() > best.data().index() ? s : best)
        .map(s -> s.data().members())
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

  /** Whether the node is at the member's address, and is known not to have the member's data. */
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
