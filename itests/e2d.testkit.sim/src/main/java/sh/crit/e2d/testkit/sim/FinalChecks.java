package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Situation;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;
import sh.crit.e2d.testkit.sim.etcd.ListedMember;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** The expected result of a schedule after all faults have ended. */
final class FinalChecks {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT = 180 * SECOND;

  /** Includes the half minute for which rebooted empty nodes ask the store's owner. */
  private static final long TIMEOUT_WITHOUT_GUARANTEE = 90 * SECOND;

  private static final int ATTEMPTS = 50;

  private final Simulation sim;

  FinalChecks(Simulation sim) {
    this.sim = sim;
  }

  /** Lets time pass until the cluster is complete, or the nodes had enough time for it. */
  Simulation.Outcome await(Map<FaultKind, Integer> faults) {
    World world = sim.world();
    long begin = world.now();
    long freeSince = begin;
    while (world.now() < (isPromised() ? freeSince + TIMEOUT : begin + TIMEOUT_WITHOUT_GUARANTEE)) {
      world.runUntil(world.now() + SECOND);
      // The operator may only now allow the last node to continue.
      freeSince = isPromised() ? freeSince : world.now();
      if (goal().isEmpty()) {
        return outcome(true, faults);
      }
    }
    sim.invariants()
        .require(
            7,
            !isPromised() || bootstrapInterrupted(),
            "the cluster did not become complete: %s",
            goal().orElse(""));
    sim.machines().forEach(this::requireWord);
    return outcome(false, faults);
  }

  /**
   * An operation may still wait for its backup when the faults end, and only then hold a node back.
   */
  private boolean isPromised() {
    return sim.plan().wipes() != Plan.Wipes.ANY && (sim.plan().operatorStays() || !isHeldBack());
  }

  /** Whether an order of the operator still prevents a node from reaching its goal. */
  private boolean isHeldBack() {
    return sim.machines().stream()
        .anyMatch(m ->
            m.diskContent().stance() != Stance.ACTIVE
                || m.diskContent().inPlaceRestore().isPresent());
  }

  /**
   * Whether only an operator can resolve the situation, which must stay rare. There are four cases.
   * An initial member lost its power after it had committed itself and before etcd had written
   * anything: this looks like lost data, so nobody may bootstrap again. Or one initial member has
   * begun while others, who had agreed, had already promised themselves to another bootstrap: both
   * sides wait for each other, or the others go on without it. Or discovery omitted initial
   * members, so that two clusters were bootstrapped: their IDs are refused. Or {@linkplain
   * #isLostBeyondRecognition a voter is lost} whose machine nobody knows any more.
   */
  private boolean bootstrapInterrupted() {
    boolean noCluster =
        sim.invariants().clusters().values().stream().noneMatch(ClusterHistory::led);
    boolean committed = sim.machines().stream().anyMatch(Machine::committedWithoutData);
    long ids =
        sim.machines().stream()
            .flatMap(m -> m.host().disk().data().stream())
            .map(MemberData::clusterId)
            .distinct()
            .count();
    boolean forgotten = sim.plan().forgetful() && (noCluster || ids > 1);
    return forgotten
        || (noCluster && committed)
        || isHalfBootstrapped()
        || isLastChangeUnknown()
        || isLostBeyondRecognition()
        || isCopied()
        || (sim.machines().stream().anyMatch(FinalChecks::refusesContinuation)
            && sim.machines().stream().anyMatch(this::isOutgrown));
  }

  /**
   * Whether two machines hold the data of one member, and people have to tell which is the copy.
   */
  private boolean isCopied() {
    List<Long> members =
        sim.machines().stream()
            .flatMap(m -> m.host().disk().data().stream())
            .map(MemberData::memberId)
            .toList();
    return members.stream().distinct().count() < members.size();
  }

  private boolean isHalfBootstrapped() {
    boolean begun =
        sim.machines().stream()
            .flatMap(m -> m.host().disk().data().stream())
            .anyMatch(d -> !sim.invariants().clusters().get(d.clusterId()).led());
    return begun
        && (sim.machines().stream().anyMatch(Machine::promisedWithoutData)
            || sim.invariants().clusters().values().stream().anyMatch(ClusterHistory::led));
  }

  /**
   * Whether a machine has lost its data and its name and got another address, so that nothing tells
   * which member it was, and no voter may be removed only because it is silent.
   */
  private boolean isLostBeyondRecognition() {
    List<EtcdHost> hosts = sim.machines().stream().map(Machine::host).toList();
    return !sim.plan().named()
        && sim.invariants().clusters().values().stream()
            .filter(ClusterHistory::led)
            .map(ClusterHistory::membership)
            .filter(membership -> membership.voters() <= sim.wantedSize() / 2 + 1)
            .flatMap(membership -> membership.listedMembers().stream())
            .anyMatch(member -> hosts.stream().noneMatch(host -> isOrWas(host, member)));
  }

  private static boolean isOrWas(EtcdHost host, ListedMember member) {
    return host.peerUrl().equals(member.peerUrl())
        || host.disk().data().filter(data -> data.memberId() == member.id()).isPresent();
  }

  /**
   * Whether a majority has its data, but none of it can be elected: the members that knew that the
   * last membership change was committed have lost their data. Nobody can distinguish that from
   * slow members.
   */
  private boolean isLastChangeUnknown() {
    List<EtcdHost> hosts = sim.machines().stream().map(Machine::host).toList();
    return sim.invariants().clusters().values().stream()
        .filter(ClusterHistory::led)
        .anyMatch(cluster -> {
          DataCopies copies = DataCopies.of(hosts, cluster.id());
          return copies.holders(cluster.membership()) >= cluster.membership().quorum()
              && !copies.canElect();
        });
  }

  private static boolean refusesContinuation(Machine machine) {
    return machine
        .snapshot()
        .map(EngineState::decision)
        .filter(d -> d.situation() == Situation.TWO_CLUSTERS && d.status() == NodeStatus.REFUSED)
        .isPresent();
  }

  /**
   * Whether a node still has the data of a member that was removed while it was away. If it knows
   * none of the current members, or they have shrunk to one, this looks like two continuations of
   * one cluster, and the node that refuses reports that.
   */
  private boolean isOutgrown(Machine machine) {
    return machine.host().disk().data().stream()
        .anyMatch(d ->
            sim.invariants()
                .clusters()
                .get(d.clusterId())
                .membership()
                .listed(d.memberId())
                .isEmpty());
  }

  private Simulation.Outcome outcome(boolean goal, Map<FaultKind, Integer> faults) {
    int acknowledged =
        sim.invariants().clusters().values().stream().mapToInt(ClusterHistory::acknowledged).sum();
    return new Simulation.Outcome(
        goal,
        !goal && bootstrapInterrupted(),
        acknowledged,
        faults,
        sim.healing().cures(),
        sim.invariants().checks(),
        sim.world().happened(),
        sim.world().now());
  }

  /** Returns what a complete cluster lacks; empty if nothing. */
  Optional<String> goal() {
    List<MemberData> running = new ArrayList<>();
    for (Machine machine : sim.machines()) {
      Optional<Decision> decision = machine.snapshot().map(EngineState::decision);
      if (decision.filter(d -> d.status() == NodeStatus.RUNNING).isPresent()) {
        machine
            .host()
            .server()
            .filter(EtcdServer::serves)
            .map(EtcdServer::data)
            .ifPresent(running::add);
      } else if (decision.isEmpty() || !speaks(decision.get())) {
        return Optional.of("n" + (machine.node() + 1) + " neither runs nor reports why");
      }
    }
    if (running.size() != sim.wantedSize()) {
      return Optional.of(running.size() + " of " + sim.wantedSize() + " nodes run");
    }
    ClusterHistory cluster = sim.invariants().clusters().get(running.get(0).clusterId());
    boolean voters =
        running.stream()
            .allMatch(
                d -> d.clusterId() == cluster.id() && cluster.membership().isVoter(d.memberId()));
    if (!areMembersFound(cluster)) {
      return Optional.of("a member is not where the cluster lists it: " + cluster.membership());
    }
    if (!voters || cluster.membership().voters() != sim.wantedSize()) {
      return Optional.of("not all are voters of one cluster: " + cluster.membership());
    }
    if (running.stream().anyMatch(sim.healing()::isContradicted)) {
      return Optional.of("a member still has values that the majority contradicts");
    }
    return running.stream().filter(cluster::acknowledgedIn).count() > sim.wantedSize() / 2
        ? Optional.empty()
        : Optional.of("acknowledged writes are missing");
  }

  private boolean areMembersFound(ClusterHistory cluster) {
    return sim.machines().stream()
        .map(Machine::host)
        .filter(h -> h.server().isPresent())
        .allMatch(h ->
            cluster.membership().listedMembers().stream()
                .anyMatch(m -> m.peerUrl().equals(h.peerUrl())));
  }

  private static boolean speaks(Decision decision) {
    return !decision.reason().isBlank()
        && (!decision.waitingFor().isEmpty() || !decision.refused().isEmpty());
  }

  /**
   * Without a majority of the data a node need not reach its goal, but it must report what it
   * lacks. If it repeats an attempt, it must report that between two attempts.
   */
  private void requireWord(Machine machine) {
    Decision decision = machine.snapshot().orElseThrow().decision();
    for (int i = 0; i < ATTEMPTS && decision.step().isPresent(); i++) {
      sim.world().runUntil(sim.world().now() + SECOND / 10);
      decision = machine.snapshot().orElseThrow().decision();
    }
    sim.invariants()
        .require(
            7,
            decision.status() == NodeStatus.RUNNING || speaks(decision),
            "n%d does not report what it waits for: %s",
            machine.node() + 1,
            decision);
  }

  /** Describes every machine in one line. */
  String states() {
    StringBuilder text = new StringBuilder();
    for (Machine m : sim.machines()) {
      text.append("n").append(m.node() + 1).append(m.applianceRuns() ? "" : " (off)");
      m.snapshot()
          .ifPresent(s ->
              text.append(" situation ")
                  .append(s.decision().situation().number())
                  .append(' ')
                  .append(s.decision().status())
                  .append(": ")
                  .append(s.decision().reason())
                  .append("; waits for ")
                  .append(s.decision().waitingFor())
                  .append("; refuses ")
                  .append(s.decision().refused())
                  .append("; promises ")
                  .append(s.seen().state().bootstrap()));
      m.host().disk().data().ifPresent(d -> text.append("; data ").append(d.describe()));
      text.append(m.host().server().isPresent() ? "; etcd runs\n" : "; no etcd\n");
    }
    sim.invariants()
        .clusters()
        .values()
        .forEach(c ->
            text.append(
                String.format(
                    Locale.ROOT,
                    "cluster %x%s: %s, %d writes acknowledged%n",
                    c.id(),
                    c.led() ? "" : " (never led)",
                    c.membership(),
                    c.acknowledged())));
    return text.toString();
  }
}
