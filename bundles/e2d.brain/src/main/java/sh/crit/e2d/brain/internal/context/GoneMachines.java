package sh.crit.e2d.brain.internal.context;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Placements;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.Placement;

/**
 * Determines which nodes and members will never return, because their machines are gone.
 *
 * <p>Gone machines do not prove that the cluster is gone: it may have moved to other machines while
 * this node was cut off. So without a quorum, the cloud platform's report is trusted only if the
 * platform lists this node's machine, and a node is reachable on every listed machine, whatever the
 * machine's state.
 */
public final class GoneMachines {
  private static final long LIST_COUNTS_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final RuleContext context;
  private final Placements placements;

  GoneMachines(RuleContext context) {
    this.context = context;
    this.placements = new Placements(context.spec(), context.seen(), context.nowNanos());
  }

  /** Whether all machines on which the member was ever seen are gone. */
  public boolean has(Member member) {
    List<Placement> its = placements.all().filter(p -> p.memberId() == member.id()).toList();
    return !its.isEmpty()
        && member.id() != context.data().memberId()
        && its.stream().allMatch(placements::isGone)
        && context.present().stream().noneMatch(p -> p.data().memberId() == member.id());
  }

  /** Whether an unreachable node is gone, so that no rule has to wait for it. */
  boolean has(NodeInfo node) {
    return placements
        .all()
        .filter(p -> Placements.isOf(p, node) && placements.isGone(p))
        .anyMatch(p ->
            p.machine().isEmpty()
                || context.cluster().isPresent()
                || (doubts().isEmpty() && !awaitsVolumes()));
  }

  /**
   * Whether to keep waiting for the volumes of terminated machines to come back on new machines.
   */
  public boolean awaitsVolumes() {
    return context.spec().keepsVolume()
        && context.withoutQuorumNanos() <= context.spec().healthTimeout().toNanos();
  }

  /**
   * Whether the local data is on the retained volume of a machine that is gone, and so is no clone.
   */
  public boolean hasLeftVolumeHere() {
    if (!context.spec().keepsVolume()) {
      return false;
    }
    String here = context.platform().own().map(CloudMachine::id).orElse("");
    List<Placement> previous =
        placements
            .all()
            .filter(p -> p.memberId() == context.data().memberId() && !p.machine().equals(here))
            .toList();
    return !previous.isEmpty() && previous.stream().allMatch(placements::isGone);
  }

  /**
   * Returns why the platform's report that machines are gone cannot be trusted without a quorum;
   * empty if it can, or if no machine is reported gone.
   */
  public List<Awaited> doubts() {
    if (placements.all().noneMatch(p -> !p.machine().isEmpty() && placements.isGone(p))) {
      return List.of();
    }
    Fact<List<CloudMachine>> list =
        context.platform().machines().within(LIST_COUNTS_NANOS, context.nowNanos());
    if (list.value().isEmpty()) {
      return List.of(
          WaitingState.DISCOVERY.of("the platform's list of machines: " + list.problem()));
    }
    long listed =
        context.clusterPeers().stream().filter(p -> context.platform().lists(p.gossip())).count();
    if (!context.platform().lists(context.self().gossip())
        || listed < Math.min(context.clusterPeers().size(), context.size() - 1)) {
      return List.of(
          WaitingState.DISCOVERY.of("the platform to list the machines of the present nodes"));
    }
    return unseen().stream()
        .map(m -> WaitingState.UNHEARD_MACHINE.of(m.id() + ", which may hold data,"))
        .toList();
  }

  /** The listed machines on which no node is reachable. */
  public List<CloudMachine> unseen() {
    List<CloudMachine> reachable =
        Stream.concat(
                Stream.of(context.self().gossip()),
                context.present().stream().map(NodeInfo::gossip))
            .flatMap(a -> context.platform().at(a).stream())
            .toList();
    return context.platform().existing().stream().filter(m -> !reachable.contains(m)).toList();
  }
}
