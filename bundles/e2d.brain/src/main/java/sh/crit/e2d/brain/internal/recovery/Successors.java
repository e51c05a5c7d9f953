package sh.crit.e2d.brain.internal.recovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.StoreOwners;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.RestoreTrace;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * Detects successors, which are clusters that have replaced this one. While a cluster was switched
 * off, its backup may have been restored at other addresses. The old members cannot know that. So
 * if no quorum is running, they wait for gossip from the nodes that discovery currently lists
 * before they start etcd.
 *
 * <p>A node that does not answer may be permanently gone, and discovery may depend on this very
 * cluster. So unreachable nodes alone delay a start only briefly. A longer wait needs evidence of a
 * successor.
 */
public final class Successors {
  /** The wait for unreachable nodes. A running node becomes reachable well within this time. */
  private static final Duration FOR_UNREACHABLE_NODES = Duration.ofSeconds(8);

  private static final Duration FOR_DISCOVERY = Duration.ofSeconds(12);

  /**
   * The wait for the backup store: long enough to start the OSGi bundles for backups on a busy
   * machine, and to query the store.
   */
  private static final Duration FOR_STORE = Duration.ofSeconds(30);

  /** A restore raises the revision by at least this amount. */
  private static final long RESTORED_REVISION = 1_000_000_000L;

  private Successors() {}

  /** Refuses to start etcd if another node holds data of a cluster that may be a successor. */
  public static Optional<Decision> refuse(RuleContext context) {
    long own = context.data().clusterId();
    return rivals(context)
        .findFirst()
        .map(other ->
            DivergedClusters.refuseOther(
                context, own, other.clusterId(), later(context.data(), other)));
  }

  /**
   * Stops an etcd that e2d's launcher started before these checks, if a restored cluster is
   * reachable that would have prevented the start. Checking the backup store is not enough, because
   * a successor may use another store.
   */
  public static Optional<Decision> stopEarlyStart(RuleContext context) {
    if (!context.seen().peers().signs().startedFirst()
        || !context.data().isIntact()
        || context.store().isPending()
        || rivals(context).noneMatch(other -> mayBeRestored(context, other))) {
      return Optional.empty();
    }
    return context.etcd().running()
        ? Optional.of(
            new DecisionBuilder(context, Situation.TWO_CLUSTERS)
                .step(
                    NodeStatus.DEGRADED,
                    "other nodes run a restored cluster that may have replaced this one",
                    new Step.StopReplaced())
                .because(StartVerdict.SUCCESSOR_FOUND))
        : refuse(context);
  }

  private static Stream<DataDescriptor> rivals(RuleContext context) {
    return sameToken(context)
        .filter(p -> context.clusterPeers().contains(p) || mayBeRestored(context, p.data()))
        .filter(p -> p.data().isIntact() && p.data().clusterId() != context.data().clusterId())
        .filter(p -> !StoreOwners.isNoSuccessor(context, p) && !isLeftover(context, p))
        .map(NodeInfo::data);
  }

  /**
   * Whether the node only holds leftover data of an old cluster. A lower revision alone does not
   * prove that, because the right cluster may have one too. So the node's etcd must also be
   * stopped, and too few nodes must hold that data to start its cluster.
   */
  private static boolean isLeftover(RuleContext context, NodeInfo node) {
    DataDescriptor other = node.data();
    long holders = context.present().stream().filter(p -> p.data().isOf(other.clusterId())).count();
    long voters =
        other.members().isEmpty()
            ? node.requiredClusterSize()
            : other.members().stream().filter(m -> !m.learner()).count();
    return other.revision() < context.data().revision()
        && !node.etcdRunning()
        && holders < ClusterSpec.quorum(voters)
        && (StoreOwners.isOwner(context) || DataMembers.of(context).majorityHere());
  }

  /**
   * Returns a hint for the operator about which cluster has a much higher revision. That proves
   * nothing, because both clusters may have accepted writes since the restore.
   */
  private static String later(DataDescriptor here, DataDescriptor there) {
    if (Math.abs(here.revision() - there.revision()) < RESTORED_REVISION) {
      return "";
    }
    long later = (here.revision() > there.revision() ? here : there).clusterId();
    return "; the revision of " + HexId.format(later) + " is much higher, as after a restore";
  }

  /**
   * Whether the other data may belong to a restored successor. A node with another cluster size or
   * with this node's name may be a successor, or a machine that was never configured and has
   * bootstrapped its own cluster. Only a successor has the high revision that a restore sets.
   */
  private static boolean mayBeRestored(RuleContext context, DataDescriptor other) {
    return wasOff(context)
        && other.revision() >= RESTORED_REVISION
        && other.revision() > context.data().revision();
  }

  /**
   * Whether the cluster was switched off until this start of e2d. That is assumed if etcd has not
   * exited since e2d started, or if the launcher started etcd before these checks.
   */
  private static boolean wasOff(RuleContext context) {
    return context.etcd().process().lastExit().isEmpty()
        || context.seen().peers().signs().startedFirst();
  }

  /** Waits while other nodes may have a cluster that replaces this one. */
  public static Optional<Decision> await(RuleContext context, Situation situation) {
    if (!wasOff(context)) {
      return Optional.empty();
    }
    List<Awaited> waits = restoring(context);
    if (waits.isEmpty()) {
      waits = waitsForUnreachable(context);
    }
    return waits.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new DecisionBuilder(context, situation)
                .wait(
                    NodeStatus.WAITING,
                    "this cluster may have been restored on other nodes while it was off",
                    waits)
                .because(StartVerdict.SEARCH));
  }

  /**
   * Lists the nodes that are restoring a cluster without this node. Once they have agreed on the
   * restore, they continue even if they learn of this node, and they report their data only when
   * the restore is complete.
   */
  private static List<Awaited> restoring(RuleContext context) {
    return sameToken(context)
        .filter(p -> p.status() == NodeStatus.RESTORING && !p.data().isIntact())
        .filter(p -> isInitialMemberWithout(p, context.self().peerUrl()))
        .map(p ->
            WaitingState.OTHER_NODE.of(
                "node " + p.name() + " at " + p.gossip() + ", which restores a backup, to finish"))
        .toList();
  }

  private static boolean isInitialMemberWithout(NodeInfo node, String peerUrl) {
    return node.founding().current().filter(ballot -> !ballot.includes(peerUrl)).isPresent();
  }

  private static List<Awaited> waitsForUnreachable(RuleContext context) {
    Fact<List<HostPort>> discovery = context.seen().peers().discovered();
    Fact<Ownership> store = context.store();
    RestoreTrace trace = store.value().map(Ownership::trace).orElse(RestoreTrace.NONE);
    List<HostPort> unseen =
        discovery.value().orElse(List.of()).stream().filter(a -> !isKnown(context, a)).toList();
    List<Awaited> waits = new ArrayList<>();
    if (discovery.value().isEmpty()) {
      limit(context, trace == RestoreTrace.NONE ? FOR_DISCOVERY : context.spec().healthTimeout())
          .ifPresent(limit ->
              waits.add(
                  WaitingState.MOMENT.of(
                      "discovery to answer" + limit + ": " + discovery.problem())));
    } else if (!canRunCluster(context, unseen)) {
      return List.of();
    } else if (trace == RestoreTrace.NONE) {
      ofAddresses(context, unseen).ifPresent(waits::add);
    } else {
      (trace == RestoreTrace.BEGUN
              ? limit(context, context.spec().healthTimeout())
              : Optional.of(""))
          .ifPresent(limit -> waits.add(WaitingState.RESTORED_SUCCESSOR.of(nodes(unseen) + limit)));
    }
    // Also wait for a backup store that fails, because it may be starting after the same power
    // outage.
    limit(context, FOR_STORE)
        .filter(any -> store.value().isEmpty())
        .ifPresent(limit ->
            waits.add(
                WaitingState.MOMENT.of(
                    "the backup store to say whether the cluster was restored"
                        + limit
                        + ": "
                        + store.problem())));
    return List.copyOf(waits);
  }

  private static Optional<Awaited> ofAddresses(RuleContext context, List<HostPort> unseen) {
    List<HostPort> running =
        unseen.stream().filter(a -> occupant(context, a) == Occupant.ETCD).toList();
    if (canRunCluster(context, running)) {
      return limit(context, context.spec().healthTimeout())
          .map(limit -> WaitingState.UNMANAGED_SUCCESSOR.of(nodes(running), limit));
    }
    List<HostPort> possible =
        unseen.stream().filter(a -> occupant(context, a) != Occupant.NOTHING).toList();
    return limit(context, FOR_UNREACHABLE_NODES)
        .filter(any -> canRunCluster(context, possible))
        .map(limit -> WaitingState.SILENT_SUCCESSOR.of(nodes(possible) + limit));
  }

  /**
   * Returns what runs at an address. A node that once reported a running etcd may still run it,
   * even if the node is unreachable.
   */
  private static Occupant occupant(RuleContext context, HostPort address) {
    boolean reachable =
        context.seen().peers().sightings().stream()
            .map(PeerSighting::info)
            .anyMatch(p -> p.gossip().equals(address) && p.etcdRunning());
    return reachable ? Occupant.ETCD : context.seen().peers().signs().at(address);
  }

  /**
   * Whether these nodes are enough to run a successor. A restore needs as many nodes as the cluster
   * size, but the restored cluster runs with a majority of them. If the local data has only one
   * member, the full size is required, because this node has already waited for the other nodes.
   */
  private static boolean canRunCluster(RuleContext context, List<HostPort> nodes) {
    boolean alone = context.data().members().size() == 1;
    return nodes.size() >= (alone ? context.size() : ClusterSpec.quorum(context.size()));
  }

  /** Returns the text that states the time limit of a wait; empty when the limit has passed. */
  private static Optional<String> limit(RuleContext context, Duration timeout) {
    long since =
        Math.max(context.memory().startedNanos(), context.seen().peers().signs().sinceNanos());
    return context.nowNanos() - since >= timeout.toNanos()
        ? Optional.empty()
        : Optional.of(", for up to " + HumanText.duration(timeout));
  }

  private static String nodes(List<HostPort> addresses) {
    return addresses.stream()
        .map(HostPort::toString)
        .collect(Collectors.joining(", ", "the nodes at ", ""));
  }

  /**
   * Whether this node knows what runs at the address. An etcd that does not report its cluster yet
   * counts as known only if it is at the address of a member.
   */
  private static boolean isKnown(RuleContext context, HostPort address) {
    return address.equals(context.self().gossip())
        || context.present().stream()
            .filter(p -> p.gossip().equals(address))
            .anyMatch(p ->
                !p.etcdRunning()
                    || p.data().isIntact()
                    || context.data().members().stream().anyMatch(m -> m.isAt(p.peerUrl())));
  }

  private static Stream<NodeInfo> sameToken(RuleContext context) {
    return context.present().stream()
        .filter(p -> p.clusterToken().equals(context.spec().clusterToken()));
  }
}
