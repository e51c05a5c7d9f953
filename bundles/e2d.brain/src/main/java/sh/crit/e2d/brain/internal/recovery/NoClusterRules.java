package sh.crit.e2d.brain.internal.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.PlatformReport;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.brain.internal.bootstrap.BackupChoice;
import sh.crit.e2d.brain.internal.bootstrap.Bootstrap;
import sh.crit.e2d.brain.internal.bootstrap.BootstrapFromBackup;
import sh.crit.e2d.brain.internal.bootstrap.InPlaceRestore;
import sh.crit.e2d.brain.internal.bootstrap.LeftOutNodes;
import sh.crit.e2d.brain.internal.bootstrap.StoppedMachineRule;
import sh.crit.e2d.brain.internal.context.ConfigurationConflicts;
import sh.crit.e2d.brain.internal.context.DecisionBuilder;
import sh.crit.e2d.brain.internal.context.RuleContext;
import sh.crit.e2d.brain.internal.context.Tenures;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.Ballot;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.HexId;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;

/**
 * Rules for a node without data while no cluster has a quorum. The node bootstraps a cluster only
 * if it is certain that no other node has data of one.
 */
public final class NoClusterRules {
  private NoClusterRules() {}

  public static Decision decide(RuleContext context) {
    boolean removed = LeftOutNodes.isRemoved(context, context.state().removedBy());
    Optional<Decision> agreed =
        wasRemoved(context) || ConfigurationConflicts.hasOutdatedPeer(context)
            ? Optional.empty()
            : completeAgreement(context);
    if (agreed.isPresent()) {
      return agreed.get();
    }
    List<String> clashes = ConfigurationConflicts.all(context);
    if (!clashes.isEmpty()) {
      return new DecisionBuilder(context, Situation.CONTRADICTION)
          .refuse("the nodes' configurations conflict with each other", clashes);
    }
    Optional<Decision> recovery = Recovery.decide(context);
    if (recovery.isPresent()) {
      return recovery.get();
    }
    return removed ? waitForRemovingCluster(context) : unlessDataExists(context);
  }

  /**
   * Whether a cluster has removed this node since its last vote for a bootstrap. That vote is then
   * void.
   */
  private static boolean wasRemoved(RuleContext context) {
    long removedBy = context.state().removedBy();
    return removedBy != 0
        && context.state().bootstrap().current().filter(b -> b.instead() == removedBy).isEmpty();
  }

  /**
   * Waits for the cluster that removed this node. That cluster may still exist although it is
   * unreachable. Reachable nodes without data do not disprove that, because they may never have
   * been its members.
   */
  private static Decision waitForRemovingCluster(RuleContext context) {
    String cluster = HexId.format(context.state().removedBy());
    List<Awaited> waits = new ArrayList<>(survivors(context));
    waits.addAll(unknowns(context));
    waits.add(WaitingState.REMOVED.of(cluster));
    return new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
        .wait(
            NodeStatus.WAITING,
            "cluster " + cluster + " removed this node and may still run, unreachable from here",
            waits);
  }

  private static Decision unlessDataExists(RuleContext context) {
    List<Awaited> hindrances = survivors(context);
    if (!hindrances.isEmpty()) {
      context.lockout().ifPresent(why -> hindrances.add(0, WaitingState.LOCKED_OUT.of(why)));
      hindrances.addAll(context.goneMachines().doubts());
      return new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
          .wait(
              NodeStatus.WAITING,
              "a cluster exists, and no quorum has answered this node",
              hindrances);
    }
    return awaitSize(context).orElseGet(() -> unlessUnknown(context));
  }

  /**
   * Waits for the operator to set the cluster size if there are other nodes, because the default
   * size would create a single-member cluster without any redundancy.
   */
  private static Optional<Decision> awaitSize(RuleContext context) {
    long others =
        Stream.concat(
                context.seen().peers().discovered().value().orElse(List.of()).stream(),
                context.present().stream().map(NodeInfo::gossip))
            .filter(address -> !address.equals(context.self().gossip()))
            .distinct()
            .count();
    if (!context.spec().sizeUndecided() || others == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
            .wait(
                "this node does not know the size of its cluster",
                WaitingState.SIZE.of(
                    "discovery lists " + HumanText.count(others, "other node"),
                    others < 2 ? 1 : 3)));
  }

  private static Decision unlessUnknown(RuleContext context) {
    List<Awaited> unknowns = unknowns(context);
    if (!unknowns.isEmpty()) {
      return new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
          .wait(NodeStatus.WAITING, "some nodes that may hold data are unknown", unknowns);
    }
    Optional<Decision> unknownStore = BackupChoice.waitForStore(context);
    if (unknownStore.isPresent()) {
      return unknownStore.get();
    }
    if (context.memory().hadData() && BackupChoice.kind(context) != BackupState.Kind.HOLDS) {
      return new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
          .wait(
              "this node has lost the data of a cluster that may still run on other nodes: its data directory is empty, and there is no backup",
              WaitingState.LOST_DATA.of());
    }
    return Tenures.awaitListing(context)
        .or(() -> awaitFullList(context))
        .or(() -> StoppedMachineRule.decide(context))
        .or(() -> BootstrapFromBackup.awaitOwner(context))
        .or(() -> StoppedMachineRule.awaitLookups(context))
        .orElseGet(() -> Bootstrap.decide(context));
  }

  /**
   * Delays the bootstrap of a single-member cluster until the platform's list of machines is
   * complete. A single node needs no votes from others, so only this list keeps it from starting a
   * cluster alongside one that still runs. A list that lacks this node's machine may lack that
   * cluster's machine too.
   */
  private static Optional<Decision> awaitFullList(RuleContext context) {
    if (context.size() > 1 || context.platform().equals(PlatformReport.NONE)) {
      return Optional.empty();
    }
    return gapInList(context)
        .map(what ->
            new DecisionBuilder(context, Situation.WAITS_FOR_NODES)
                .wait("the cluster may still run on another machine", what));
  }

  private static Optional<Awaited> gapInList(RuleContext context) {
    PlatformReport platform = context.platform();
    if (platform.machines().value().isEmpty()) {
      // Limit the wait: if a permission is missing, listing the machines may fail permanently
      // although discovery works.
      return Optional.of(
              WaitingState.DISCOVERY.of(
                  "the platform's list of machines: " + platform.machines().problem()))
          .filter(any -> context.withoutQuorumNanos() <= context.spec().healthTimeout().toNanos());
    }
    if (!platform.lists(context.self().gossip())) {
      return Optional.of(WaitingState.UNLISTED.of("this machine"));
    }
    return context.goneMachines().unseen().stream()
        .filter(m -> m.state() == CloudMachine.State.RUNNING)
        .map(m -> WaitingState.UNHEARD_MACHINE.of(m.id()))
        .findFirst();
  }

  /**
   * Carries out a bootstrap that all initial members have agreed on, even if some of them have
   * already started etcd.
   */
  private static Optional<Decision> completeAgreement(RuleContext context) {
    Optional<Ballot> agreed =
        context.state().bootstrap().current().filter(b -> Bootstrap.agreed(context, b));
    if (agreed.isEmpty() || BootstrapFromBackup.isGivenUp(context, agreed.get())) {
      return Optional.empty();
    }
    DecisionBuilder builder =
        new DecisionBuilder(
            context, BootstrapFromBackup.situation(context, agreed.get().restores()));
    if (!context.state().bootstrap().committed()) {
      return Bootstrap.majorityCanStart(context, agreed.get())
          ? Optional.of(
              BootstrapFromBackup.carryOut(
                  context, builder, "all initial members agree", agreed.get()))
          : Optional.empty();
    }
    boolean neverWrote = context.memory().bootstrappedHere() && !context.memory().hadData();
    return neverWrote
        ? Optional.of(
            builder.step(
                NodeStatus.FOUNDING,
                "etcd stopped before it wrote any data",
                new Step.Uncommit(agreed.get())))
        : Optional.empty();
  }

  /** Lists the nodes that have data, or had data when they were last reachable. */
  private static List<Awaited> survivors(RuleContext context) {
    boolean overdue = context.withoutQuorumNanos() > context.spec().healthTimeout().toNanos();
    List<Awaited> found = new ArrayList<>();
    for (NodeInfo peer : context.present()) {
      if (peer.data().isIntact()) {
        found.add(quorumOf(peer, overdue));
      } else if (peer.etcdRunning()) {
        found.add(WaitingState.OTHER_NODE.of("etcd on " + peer.name() + " to report its cluster"));
      } else if (peer.status() == NodeStatus.JOINING) {
        found.add(
            WaitingState.OTHER_NODE.of(
                "the cluster that " + peer.name() + " is joining to answer"));
      }
    }
    String remedy = found.isEmpty() ? "; if it is permanently lost, run e2d forget" : "";
    for (NodeInfo peer : context.unreachable()) {
      if ((peer.etcdRunning() || !peer.data().isAbsent())
          && !InPlaceRestore.wasRemovedBefore(context, peer)) {
        found.add(
            WaitingState.SILENT_NODE
                .of(
                    peer.name()
                        + " at "
                        + peer.gossip()
                        + ", unreachable now, which had data when it was last reachable")
                .or(remedy));
      }
    }
    return found;
  }

  private static Awaited quorumOf(NodeInfo holder, boolean overdue) {
    Awaited quorum =
        WaitingState.QUORUM.of(
            "a quorum of cluster %s to answer; %s holds its data"
                .formatted(HexId.format(holder.data().clusterId()), holder.name()));
    return overdue && !VotersGone.isOfLearner(holder.data())
        ? quorum.or(
            "; if the other members are permanently lost, run e2d recover --from "
                + holder.name()
                + " there")
        : quorum;
  }

  private static List<Awaited> unknowns(RuleContext context) {
    List<Awaited> found = new ArrayList<>();
    for (NodeInfo peer : context.present()) {
      DataDescriptor.State state = peer.data().state();
      if (state == DataDescriptor.State.CORRUPT || state == DataDescriptor.State.UNKNOWN) {
        found.add(
            WaitingState.OTHER_NODE.of(
                peer.name()
                    + ", whose data directory is "
                    + state.name().toLowerCase(java.util.Locale.ROOT)
                    + ", until that is read or moved away"));
      }
    }
    found.addAll(unseen(context));
    if (context.withoutQuorumNanos() <= context.spec().healthTimeout().toNanos()) {
      context.goneMachines().unseen().stream()
          .filter(m -> m.state() == CloudMachine.State.TERMINATING)
          .forEach(m ->
              found.add(
                  WaitingState.MOMENT.of(
                      "machine "
                          + m.id()
                          + ", which may be storing its last writes, to be terminated")));
    }
    return found;
  }

  /** Lists the discovered nodes that are not reachable. */
  static List<Awaited> unseen(RuleContext context) {
    List<Awaited> found = new ArrayList<>();
    if (context.seen().peers().discovered().value().isEmpty()) {
      found.add(
          WaitingState.DISCOVERY.of(
              "discovery to answer: " + context.seen().peers().discovered().problem()));
    }
    for (HostPort address : context.seen().peers().discovered().value().orElse(List.of())) {
      if (!address.equals(context.self().gossip())
          && context.present().stream().noneMatch(p -> p.gossip().equals(address))) {
        found.add(
            WaitingState.UNHEARD_NODE.of(address, hostNameHint(context)).or(unnamed(context)));
      }
    }
    return found;
  }

  /**
   * Returns a hint for the operator about nodes that advertise a host name that discovery does not
   * list. Discovery may list such a node by an IP address to which its name does not resolve on
   * this machine.
   */
  private static String hostNameHint(RuleContext context) {
    List<HostPort> named = context.seen().peers().discovered().value().orElse(List.of());
    return context.present().stream()
        .filter(p -> isName(p.gossip().host()) && !named.contains(p.gossip()))
        .map(p ->
            ("; if it is %s, which gossip knows as %s, make %s resolve"
                    + " to that address here, in DNS or /etc/hosts")
                .formatted(p.name(), p.gossip(), p.gossip().host()))
        .collect(Collectors.joining());
  }

  /**
   * Returns a hint that a discovered but unreachable node may already be running, and advertise
   * another address of its machine.
   */
  private static String unnamed(RuleContext context) {
    List<HostPort> named = context.seen().peers().discovered().value().orElse(List.of());
    Stream<String> own =
        Stream.of(context.self().gossip())
            .filter(gossip -> !named.contains(gossip))
            .map(gossip -> "this node, which advertises " + gossip);
    Stream<String> others =
        context.present().stream()
            .filter(p -> !isName(p.gossip().host()) && !named.contains(p.gossip()))
            .map(p -> p.name() + ", which advertises " + p.gossip());
    String nodes = Stream.concat(own, others).collect(Collectors.joining(", or "));
    return nodes.isEmpty() ? "" : "; if it is " + nodes + ", correct its host";
  }

  private static boolean isName(String host) {
    return host.indexOf(':') < 0 && !host.matches("[0-9.]+");
  }
}
