package sh.crit.e2d.brain.internal.context;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.HealthProblem.Cause;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;

/**
 * Evaluates the measurements of this node and its reachable peers. Each node gets at most one
 * health problem: the one that explains its other problems. The evaluation needs no quorum, because
 * an unhealthy member may be the reason why there is none.
 */
public final class Checkup {
  private static final long HUNG_MILLIS = 10_000;
  private static final long MEMORY_PERCENT = 90;

  private final List<Member> members;
  private final List<MeasuredNode> nodes;

  private final DataVersions versions;
  private final Slowness slowness;
  private final Map<String, HealthProblem> byName = new TreeMap<>();

  Checkup(RuleContext context) {
    members = context.cluster().map(ClusterReading::members).orElse(context.data().members());
    nodes = MeasuredNode.all(context, members);

    versions =
        new DataVersions(
            context.cluster().map(ClusterReading::clusterId).orElse(context.data().clusterId()),
            members);
    slowness = new Slowness(nodes, quorum());
    if (context.seen().hasMeasurements()) {
      judge();
    }
  }

  private void judge() {
    Reachability links = new Reachability(nodes);
    for (MeasuredNode node : nodes) {
      versions
          .differing(node, nodes)
          .or(() -> crashLoop(node))
          .or(() -> brokenDisk(node))
          .or(() -> hung(node))
          .or(() -> files(node))
          .or(() -> slowness.disk(node))
          .or(() -> slowness.cpu(node))
          .or(() -> links.port(node, Measurements.Port.PEER))
          .or(() -> slowness.links(node))
          .or(() -> behind(node))
          .or(() -> memory(node))
          .or(() -> links.port(node, Measurements.Port.CLIENT))
          .or(() -> links.port(node, Measurements.Port.GOSSIP))
          .or(() -> links.clock(node))
          .ifPresent(healthProblem -> byName.put(node.name(), healthProblem));
    }
  }

  /** The health problems of single nodes and of the whole cluster, the most urgent first. */
  public List<HealthProblem> healthProblems() {
    List<HealthProblem> all = new ArrayList<>(byName.values());
    versions.undecided(nodes).ifPresent(all::add);
    all.addAll(slowness.ofAll());
    all.sort(Comparator.comparing(HealthProblem::cause));
    return List.copyOf(all);
  }

  /** Returns the node's health problem, unless that problem is only a warning. */
  public Optional<HealthProblem> impairment(MeasuredNode node) {
    return Optional.ofNullable(byName.get(node.name())).filter(a -> a.cause().impairs());
  }

  public List<MeasuredNode> nodes() {
    return nodes;
  }

  public MeasuredNode self() {
    return nodes.get(0);
  }

  public Optional<MeasuredNode> node(long memberId) {
    return nodes.stream().filter(n -> memberId != 0 && n.id() == memberId).findFirst();
  }

  public DataVersions versions() {
    return versions;
  }

  public Slowness slowness() {
    return slowness;
  }

  public long voters() {
    return members.stream().filter(m -> !m.learner()).count();
  }

  public long quorum() {
    return ClusterSpec.quorum(voters());
  }

  /** Whether the node reaches a quorum of reliable voters among those that match {@code counts}. */
  public boolean reachesQuorum(MeasuredNode from, Predicate<MeasuredNode> counts) {
    return nodes.stream()
            .filter(n ->
                counts.test(n) && n.votes() && !Reachability.isCut(from, n, Measurements.Port.PEER))
            .count()
        >= quorum();
  }

  /**
   * Returns the voters that still vote although their databases are stalled, if the other voters
   * have no quorum without them.
   */
  public List<MeasuredNode> neededForTheirVotes() {
    return nodes.stream().filter(MeasuredNode::votes).count() >= quorum()
        ? List.of()
        : nodes.stream().filter(MeasuredNode::onlyVotes).toList();
  }

  /** Whether other members contradict the leader's data, which a new member would copy. */
  public boolean isLeaderDisputed(ClusterReading cluster) {
    return versions.isDisputed(cluster.leaderId(), nodes);
  }

  /**
   * Whether the node's etcd hangs. An etcd that waits for its disk, or for a quorum during startup,
   * is also unresponsive and idle. It does not count as hung, because a restart would not help.
   */
  public boolean isHung(MeasuredNode node) {
    return !node.isStalled() && seemsHung(node);
  }

  /** Whether the node's etcd shows all signs of a hang, regardless of the state of its disk. */
  public boolean seemsHung(MeasuredNode node) {
    Measurements.Progress progress = node.measurements().progress();
    return node.running()
        && Math.min(progress.silentMillis(), progress.idleMillis()) >= HUNG_MILLIS
        && (!progress.answersPeers() || progress.served());
  }

  public Optional<HealthProblem> hung(MeasuredNode node) {
    return !isHung(node)
        ? Optional.empty()
        : node.has(
            Cause.HUNG,
            "etcd on "
                + node.name()
                + " hangs: it has not answered or made progress for "
                + HumanText.millis(node.measurements().progress().idleMillis()),
            remedyForHang(node));
  }

  private String remedyForHang(MeasuredNode node) {
    if (voters() > 1 && nodes.stream().filter(this::seemsHung).count() >= voters()) {
      return "all members hang, so e2d restarts none; kill one etcd with SIGKILL";
    }
    return voters() > 1 && neededForTheirVotes().contains(node)
        ? "the quorum needs this member's vote, so e2d restarts it when"
            + " another voter is back; if you kill that etcd earlier, the"
            + " cluster is unavailable until it has restarted"
        : "if e2d does not restart it within a minute, kill that etcd with SIGKILL";
  }

  private static Optional<HealthProblem> files(MeasuredNode node) {
    long limit = node.measurements().progress().reachedFileLimit();
    return limit <= 0 || !node.running()
        ? Optional.empty()
        : node.has(
            Cause.LACKS_FILES,
            "etcd on "
                + node.name()
                + " is at its limit of "
                + limit
                + " open files, so new clients cannot connect",
            "look for a client that leaks connections, or raise the limit (LimitNOFILE) and restart etcd");
  }

  private static Optional<HealthProblem> crashLoop(MeasuredNode node) {
    if (!node.isInCrashLoop()) {
      return Optional.empty();
    }
    Measurements.Crashes crashes = node.measurements().crashes();
    String loop =
        "etcd on "
            + node.name()
            + " is in a crash loop and has exited "
            + crashes.count()
            + " times";
    return crashes.forMemory()
        ? node.has(
            Cause.CRASH_LOOP,
            loop + ": it is killed for lack of memory" + sizes(node),
            "give the node more memory")
        : node.has(
            Cause.CRASH_LOOP,
            crashes.cause().isEmpty() ? loop : loop + ": " + crashes.cause(),
            "read etcd's log on that node and fix the cause, or replace the node");
  }

  private static Optional<HealthProblem> brokenDisk(MeasuredNode node) {
    Measurements.Disk disk = node.measurements().disk();
    if (!disk.failure().isEmpty()) {
      return node.has(
          Cause.DISK_FAILS,
          "the disk of " + node.name() + " refuses writes: " + disk.failure(),
          "free some space if the disk is full; otherwise read the kernel's log on that node");
    }
    return !node.isStalled()
        ? Optional.empty()
        : node.has(
            Cause.DISK_STALLED,
            "the disk of "
                + node.name()
                + " is stalled: a write has been waiting for "
                + HumanText.millis(disk.stalledMillis()),
            "check whether its volume is detached or its file system is frozen");
  }

  private static Optional<HealthProblem> behind(MeasuredNode node) {
    Measurements.Progress progress = node.measurements().progress();
    if (node.isBehind() && progress.silentMillis() > progress.behindMillis()) {
      return Optional.of(standstill(node));
    }
    return !node.isBehind()
        ? Optional.empty()
        : node.has(
            Cause.BEHIND,
            node.name()
                + " is "
                + HumanText.millis(progress.behindMillis())
                + " behind the other members"
                + (progress.behindRevisions() > 1
                    ? " and lacks " + progress.behindRevisions() + " revisions"
                    : ""),
            "if it does not catch up, run e2d doctor");
  }

  public static HealthProblem standstill(MeasuredNode node) {
    return new HealthProblem(
        node.name(),
        Cause.BEHIND,
        "etcd on "
            + node.name()
            + " has served no client for "
            + HumanText.millis(node.measurements().progress().silentMillis()),
        "wait if it is being defragmented; e2d restarts it if it makes no progress");
  }

  private static Optional<HealthProblem> memory(MeasuredNode node) {
    long used = node.measurements().ram().usedPercent();
    return used < MEMORY_PERCENT
        ? Optional.empty()
        : node.has(
            Cause.LACKS_MEMORY,
            node.name() + " is low on memory: " + used + " % of it is in use" + sizes(node),
            "give the node more memory before the kernel kills etcd");
  }

  private static String sizes(MeasuredNode node) {
    Measurements.Ram ram = node.measurements().ram();
    List<String> known = new ArrayList<>();
    if (ram.limitBytes() > 0) {
      known.add("the limit is " + HumanText.size(ram.limitBytes()));
    }
    if (ram.databaseBytes() > 0) {
      known.add("the database has " + HumanText.size(ram.databaseBytes()));
    }
    return known.isEmpty() ? "" : " (" + String.join(", and ", known) + ")";
  }
}
