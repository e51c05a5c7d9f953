package sh.crit.e2d.brain.internal.context;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.LocalNode;
import sh.crit.e2d.brain.Memory;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.Turnover;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.cluster.RecoveryRecord;
import sh.crit.e2d.ownership.Ownership;

/**
 * The input of the rules for one decision: this node's configuration, what it has observed, and
 * what it remembers from earlier decisions.
 */
public final class RuleContext {
  private static final Comparator<NodeInfo> BY_ADDRESS =
      Comparator.comparing(NodeInfo::peerUrl).thenComparing(NodeInfo::instance);

  private final ClusterSpec spec;
  private final Observation seen;
  private final Memory memory;
  private final long nowNanos;
  private final List<NodeInfo> present;
  private final List<NodeInfo> unreachable;
  private final List<NodeInfo> clusterPeers;
  private final Checkup checkup;
  private final GoneMachines goneMachines;
  private final List<NodeInfo> gone;

  public RuleContext(ClusterSpec spec, Observation seen, Memory memory, long nowNanos) {
    this.spec = spec;
    this.seen = seen;
    this.memory = memory;
    this.nowNanos = nowNanos;
    this.present = peers(s -> isFresh(s) && isLatestInstance(s));
    List<NodeInfo> unseen = peers(s -> !isFresh(s)).stream().filter(this::isNotReplaced).toList();
    this.clusterPeers =
        present.stream().filter(p -> ConfigurationConflicts.between(this, p).isEmpty()).toList();
    this.goneMachines = new GoneMachines(this);
    this.gone = unseen.stream().filter(goneMachines::has).toList();
    this.unreachable = unseen.stream().filter(p -> !gone.contains(p)).toList();
    this.checkup = new Checkup(this);
  }

  /** Returns a copy with the given memory. */
  public RuleContext with(Memory other) {
    return new RuleContext(this, other);
  }

  private RuleContext(RuleContext same, Memory other) {
    this.spec = same.spec;
    this.seen = same.seen;
    this.memory = other;
    this.nowNanos = same.nowNanos;
    this.present = same.present;
    this.unreachable = same.unreachable;
    this.clusterPeers = same.clusterPeers;
    this.checkup = same.checkup;
    this.goneMachines = same.goneMachines;
    this.gone = same.gone;
  }

  private boolean isFresh(PeerSighting sighting) {
    return nowNanos - sighting.lastSeenNanos() <= spec.presence().toNanos();
  }

  /**
   * Whether this is the latest sighting of a node at its gossip address. After a restart of e2d,
   * only the new process (instance) is considered.
   */
  private boolean isLatestInstance(PeerSighting sighting) {
    for (PeerSighting other : seen.peers().sightings()) {
      if (isLater(other, sighting) && other.info().gossip().equals(sighting.info().gossip())) {
        return false;
      }
    }
    return true;
  }

  /** Whether the first sighting is later than the second. The instance ID breaks a tie. */
  private static boolean isLater(PeerSighting one, PeerSighting than) {
    return one.lastSeenNanos() > than.lastSeenNanos()
        || (one.lastSeenNanos() == than.lastSeenNanos()
            && one.info().instance().compareTo(than.info().instance()) > 0);
  }

  /** Returns the matching peers, sorted so that every node lists its peers in the same order. */
  private List<NodeInfo> peers(Predicate<PeerSighting> which) {
    List<NodeInfo> peers = new ArrayList<>();
    for (PeerSighting sighting : seen.peers().sightings()) {
      if (which.test(sighting) && !isFromSelf(sighting.info())) {
        peers.add(sighting.info());
      }
    }
    peers.sort(BY_ADDRESS);
    return Collections.unmodifiableList(peers);
  }

  /** Whether the gossip message is from this node, possibly from before a restart. */
  private boolean isFromSelf(NodeInfo word) {
    return word.instance().equals(self().instance())
        || (word.name().equals(self().name()) && word.gossip().equals(self().gossip()));
  }

  /** Whether no other node, this one included, has taken over the unreachable node's address. */
  private boolean isNotReplaced(NodeInfo unreachable) {
    return present.stream().noneMatch(p -> p.gossip().equals(unreachable.gossip()))
        && !unreachable.gossip().equals(self().gossip());
  }

  /** Returns the evaluation of the health of this node and its reachable peers. */
  public Checkup checkup() {
    return checkup;
  }

  public ClusterSpec spec() {
    return spec;
  }

  public Observation seen() {
    return seen;
  }

  public Observation.LocalEtcd etcd() {
    return seen.etcd();
  }

  /** This node's saved state. */
  public NodeState state() {
    return seen.state();
  }

  public Memory memory() {
    return memory;
  }

  public long nowNanos() {
    return nowNanos;
  }

  public LocalNode self() {
    return seen.self();
  }

  public int size() {
    return spec.requiredClusterSize();
  }

  /**
   * Returns all other nodes that were reachable recently, which the rules call present. Includes
   * nodes with a conflicting configuration.
   */
  public List<NodeInfo> present() {
    return present;
  }

  /**
   * Returns the nodes that were once reachable but are not any more. Excludes nodes that will never
   * return, and nodes whose address a reachable node has taken over.
   */
  public List<NodeInfo> unreachable() {
    return unreachable;
  }

  /**
   * The nodes that were once reachable and will never return. The rules treat them like nodes that
   * came back without data.
   */
  public List<NodeInfo> gone() {
    return gone;
  }

  public GoneMachines goneMachines() {
    return goneMachines;
  }

  public PlatformReport platform() {
    return seen.peers().platform();
  }

  /** Whether the condition has been true without interruption for at least the given time. */
  public boolean hasHeld(Turnover.Condition condition, Duration time) {
    Long since = memory.turnover().since().get(condition);
    return since != null && nowNanos - since >= time.toNanos();
  }

  /** Returns a copy whose memory records whether the condition currently holds. */
  public RuleContext withCondition(Turnover.Condition condition, boolean holds) {
    return holds == memory.turnover().holds(condition)
        ? this
        : with(memory.withTurnover(memory.turnover().with(condition, holds, nowNanos)));
  }

  /** The present node at a member's address. */
  public Optional<NodeInfo> nodeOf(Member member) {
    return present.stream().filter(p -> member.isAt(p.peerUrl())).findFirst();
  }

  /** The present nodes that are configured for the same cluster. */
  public List<NodeInfo> clusterPeers() {
    return clusterPeers;
  }

  /**
   * Describes the local data directory. After etcd has stopped, its state is unknown until the
   * directory has been read again.
   */
  public DataDescriptor data() {
    EtcdProcessState process = seen.etcd().process();
    if (!process.running() && seen.etcd().data().atNanos() < process.sinceNanos()) {
      return DataDescriptor.unknown("not read since etcd stopped");
    }
    return seen.etcd()
        .data()
        .value()
        .orElseGet(() -> DataDescriptor.unknown(seen.etcd().data().problem()));
  }

  /** Returns the recoveries from quorum loss that the local data has gone through. */
  public List<RecoveryRecord> recoveries() {
    return seen.state().recoveries().stream().filter(r -> r.tookPlaceIn(data())).toList();
  }

  /** Returns the cluster as it was last read; empty if no quorum has answered recently. */
  public Optional<ClusterReading> cluster() {
    return clusterFact().value();
  }

  /** Returns why etcd's authentication denies this node access; empty if it does not. */
  public Optional<String> lockout() {
    return seen.lockout();
  }

  public Fact<ClusterReading> clusterFact() {
    return seen.cluster().within(spec.readingLifetime().toNanos(), nowNanos);
  }

  /**
   * Whether the cluster was read after the last step finished, so that the result reflects that
   * step.
   */
  public boolean readingIsAfterLastStep() {
    return seen.cluster().atNanos() >= memory.retries().seenStepNanos().orElse(Long.MIN_VALUE);
  }

  /** Whether this node has looked for a cluster for longer than the bootstrap timeout. */
  boolean bootstrapOverdue() {
    return cluster().isEmpty()
        && seen.state().stance() == Stance.ACTIVE
        && withoutQuorumNanos() > spec.bootstrapTimeout().toNanos();
  }

  /** Returns the time since this node last saw a cluster with a quorum. */
  public long withoutQuorumNanos() {
    return nowNanos - memory.memberFailures().quorumNanos();
  }

  /**
   * Returns how long this node has observed its running etcd without seeing a quorum. This is not
   * etcd's uptime: etcd may have started long before e2d began to observe it, and have served all
   * that time.
   */
  public long runsWithoutQuorumNanos() {
    return Math.min(withoutQuorumNanos(), nowNanos - etcd().process().sinceNanos());
  }

  /** Which cluster owns the backup store. */
  public Fact<Ownership> store() {
    return seen.peers().signs().store();
  }

  /** Whether a backup store is configured. */
  public boolean hasStore() {
    return seen.backup().value().filter(b -> b.kind() == BackupState.Kind.NOT_CONFIGURED).isEmpty();
  }
}
