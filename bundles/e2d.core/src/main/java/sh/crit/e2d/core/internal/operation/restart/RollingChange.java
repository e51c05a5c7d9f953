package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.common.process.StallDetector;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.operation.CurrentCluster;
import sh.crit.e2d.core.internal.operation.maintenance.LeaseGrace;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.data.Lineage;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;

/**
 * Changes how the local etcd runs, on one node at a time: takes the cluster's lock, moves
 * leadership away, makes the change, restarts etcd, and holds the lock until etcd serves again. All
 * other voters must answer and have a quorum without this one.
 *
 * <p>The leader restarts last, and a paused node restarts nothing. An upgrade to etcd 3.6 is risky
 * while members run a version before 3.5.26: promoted voters may become learners again, and stale
 * members from an old restore may reappear. A binary that has failed to start is tried again when
 * its file changes. If a package manager has overwritten the running binary, the node uses its
 * saved copy until the operator runs {@code e2d upgrade}.
 */
public final class RollingChange {
  private static final Duration MOVE_LEADER = Duration.ofSeconds(10);
  private static final Duration READ = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 200;

  /**
   * How long a starting etcd may show no progress. Loading a database of gigabytes takes minutes,
   * and some phases show no progress.
   */
  private static final Duration STALL = Duration.ofMinutes(15);

  /**
   * How long to wait while etcd is not running. If etcd exits after the restart, the node starts it
   * again automatically after a few seconds.
   */
  private static final Duration DOWN = Duration.ofSeconds(40);

  private final EtcdProcess process;
  private final NodeControl control;
  private final RestartTurn turn;

  public RollingChange(EngineParts parts, NodeControl control, RestartTurn turn) {
    this.turn = turn;
    this.process = parts.process();
    this.control = control;
  }

  /**
   * The members that serve while this one restarts.
   *
   * @param cluster empty if this node's member is the only one and does not answer
   * @param voters the other voters, which all answer, starting with the best choice for leader
   * @param leads whether this node's member is the leader
   */
  public record Others(Optional<CurrentCluster> cluster, List<Member> voters, boolean leads) {
    String basis() {
      return cluster.map(CurrentCluster::basis).orElse("alone");
    }

    List<String> effects() {
      if (voters.isEmpty()) {
        return List.of("no client is served meanwhile, because this node has the only voter");
      }
      return leads
          ? List.of("leadership first moves to " + CurrentCluster.label(voters.get(0)))
          : List.of();
    }
  }

  /**
   * Checks that the other members can serve without this one for a moment.
   *
   * @throws E2dException PRECONDITION_FAILED when they cannot, with the reason
   */
  public Others check() throws E2dException {
    Observation seen = control.seen();
    requireActive(seen);
    Optional<CurrentCluster> cluster = cluster(seen);
    return cluster.isPresent() ? others(cluster.get(), seen) : new Others(cluster, List.of(), true);
  }

  /**
   * Refuses unless this node is active and its etcd is running. A restart must not start an etcd
   * that was stopped on purpose, or is about to be stopped.
   */
  private static void requireActive(Observation seen) throws E2dException {
    if (seen.state().stance() != Stance.ACTIVE) {
      throw NodeControl.refused(
          "this node " + NodeControl.describe(seen.state().stance()) + "; e2d resume first");
    }
    if (seen.state().inPlaceRestore().isPresent()) {
      throw NodeControl.refused("a restore of the cluster is in progress");
    }
    if (!seen.etcd().running()) {
      throw NodeControl.refused(
          "etcd does not run on this node, so it cannot be restarted; e2d status shows what it"
              + " waits for");
    }
  }

  private Optional<CurrentCluster> cluster(Observation seen) throws E2dException {
    try {
      return Optional.of(control.cluster());
    } catch (E2dException e) {
      boolean unresponsive = e.code() == ErrorCode.NO_QUORUM || e.code() == ErrorCode.UNREACHABLE;
      if (unresponsive && isOnlyMember(seen)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private static boolean isOnlyMember(Observation seen) {
    return seen.etcd()
        .data()
        .value()
        .filter(DataDescriptor::isIntact)
        .filter(d -> d.members().size() == 1 && d.members().get(0).id() == d.memberId())
        .isPresent();
  }

  private Others others(CurrentCluster cluster, Observation seen) throws E2dException {
    Member own =
        cluster
            .own(seen)
            .orElseThrow(
                () -> NodeControl.refused("this node is not a member of the running cluster"));
    cluster.requireNoneLeaving(control.present(), own);
    List<Member> answering = cluster.healthyVotersBut(own);
    List<Member> unresponsive =
        cluster.reading().members().stream()
            .filter(m -> !m.learner() && m.id() != own.id() && !answering.contains(m))
            .toList();
    if (!unresponsive.isEmpty()) {
      throw NodeControl.refused(
          "no answer from "
              + CurrentCluster.labels(unresponsive)
              + "; etcd is restarted only while all other voters are healthy");
    }
    long voters = cluster.reading().voters();
    if (!own.learner() && voters > 1 && answering.size() < ClusterSpec.quorum(voters)) {
      throw NodeControl.refused(
          "the cluster has "
              + HumanText.count(voters, "voter")
              + " and no quorum without this one; wait until another has joined");
    }
    return new Others(
        Optional.of(cluster), successors(answering), own.id() == cluster.reading().leaderId());
  }

  /**
   * Sorts the voters by their suitability as the next leader. A member that is unhealthy or about
   * to be defragmented comes last, because it would have to transfer leadership again.
   */
  public List<Member> successors(List<Member> voters) throws E2dException {
    Set<Member> fragmented = new HashSet<>();
    for (Member voter : voters) {
      if (NodeControl.file(control.client().status(voter.clientUrls().get(0), READ))
          .isFragmented()) {
        fragmented.add(voter);
      }
    }
    return voters.stream()
        .sorted(Comparator.comparing(control::isUnhealthy).thenComparing(fragmented::contains))
        .toList();
  }

  /** A change for which etcd is restarted. */
  interface Change {
    /**
     * Makes the change.
     *
     * @param restart restarts etcd; must be called once, when the change is ready to take effect
     * @return what was done
     */
    List<String> make(Restart restart) throws E2dException;
  }

  /** Restarts etcd, waits until it serves again, and returns what was done. */
  interface Restart {
    List<String> run() throws E2dException;
  }

  /**
   * Makes the change, which restarts etcd.
   *
   * @param planned the result of {@link #check}; the check is repeated under the lock
   * @param what a description of the change
   * @return what was done
   * @throws E2dException if etcd does not serve again; it may still do so later, because the node
   *     keeps trying to start it
   */
  List<String> run(Others planned, String what, Change change) throws E2dException {
    if (planned.cluster().isEmpty()) {
      return turn.during(
          () -> change.make(() -> restart(changedBinary(false), false, () -> {}, () -> {})));
    }
    return control.change(
        planned.cluster().get(),
        what,
        ClusterChangeLock.A_RESTART,
        lease ->
            turn.during(() -> {
              boolean alone = handOver(lease);
              return change.make(
                  () -> restart(changedBinary(alone), alone, control.renewal(lease), () -> {}));
            }));
  }

  /**
   * Stops etcd, defragments its database and starts it again. The caller holds the lock.
   *
   * @param meanwhile runs every second until etcd is started again
   */
  public List<String> defragment(Lease lease, Runnable meanwhile) throws E2dException {
    return turn.during(() -> {
      boolean alone = handOver(lease);
      Step.RestartEtcd step =
          new Step.RestartEtcd("", control.config().clientUrl(), alone && mayBeKilled(), true);
      return restart(step, alone, control.renewal(lease), meanwhile);
    });
  }

  /**
   * Checks that the other voters can serve, and moves leadership to one of them. Returns whether
   * there are no other voters.
   */
  private boolean handOver(Lease lease) throws E2dException {
    turn.requireFree(check().voters(), !lease.equals(ClusterChangeLock.NO_LEASE));
    // Check again, because another member may have been restarted or removed while this node was
    // asking the other nodes.
    Others now = check();
    if (now.leads() && !now.voters().isEmpty()) {
      List<String> endpoints = now.cluster().orElseThrow().endpoints();
      control.client().moveLeader(endpoints, now.voters().get(0).id(), MOVE_LEADER);
    }
    return now.voters().isEmpty();
  }

  /**
   * Whether etcd can be killed without losing data. The only voter is killed where that is safe,
   * because a graceful stop lets leases expire: etcd rejects new requests, but waits several
   * seconds for open watches.
   */
  public boolean mayBeKilled() throws E2dException {
    return Lineage.survivesKill(process.version());
  }

  /**
   * Returns the restart step. Before a change of the minor version, etcd is always stopped
   * gracefully.
   */
  private Step.RestartEtcd changedBinary(boolean alone) throws E2dException {
    BinaryManager binaryManager = process.binaryManager();
    boolean same = binaryManager.difference().equals(BinaryManager.Difference.NONE);
    String previous = same ? "" : binaryManager.keep().toString();
    boolean atOnce =
        alone
            && mayBeKilled()
            && Lineage.isSameLine(process.version(), binaryManager.nextVersion());
    return new Step.RestartEtcd(previous, control.config().clientUrl(), atOnce, false);
  }

  private List<String> restart(
      Step.RestartEtcd step, boolean alone, Runnable renewal, Runnable meanwhile)
      throws E2dException {
    Optional<LeaseGrace> leases = alone ? LeaseGrace.read(control) : Optional.empty();
    long before = control.nanos();
    Optional<E2dException> failure = Optional.empty();
    try {
      control.perform(
          step,
          () -> {
            meanwhile.run();
            renewal.run();
          });
    } catch (E2dException e) {
      // Fail without waiting for etcd. A stopping node must release the lock while it still can.
      if (turn.isClosed()
          || !process.state().running()
          || (e.code() != ErrorCode.FAILED && !step.defragment())) {
        throw e;
      }
      // etcd is running again as before. Report the failure only after etcd serves, so that no
      // other node gets the lock before then.
      failure = Optional.of(e);
    }
    awaitServing(renewal);
    Duration away = Duration.ofNanos(control.nanos() - before);
    if (leases.isPresent()) {
      leases.get().grant(away);
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    return served(away);
  }

  private List<String> served(Duration away) throws E2dException {
    return List.of(
        "etcd "
            + process.version()
            + " was restarted as process "
            + process.state().pid()
            + " and serves again after "
            + HumanText.duration(away));
  }

  private void awaitServing(Runnable renewal) throws E2dException {
    StallDetector loading =
        new StallDetector(STALL, control::nanos, process.binaryManager()::loaded);
    long ran = control.nanos();
    while (!loading.isStalled() && !control.isOver(ran, DOWN)) {
      boolean running = process.state().running();
      // etcd answers a quorum read only when it has caught up with the leader.
      if (running && control.serves(control.config().clientUrl(), READ)) {
        return;
      }
      ran = running ? control.nanos() : ran;
      renewal.run();
      control.pause(POLL_MILLIS, "etcd was restarted, see e2d status");
    }
    EtcdProcessState state = process.state();
    throw new E2dException(
        ErrorCode.UNREACHABLE,
        "order",
        control.config().clientUrl(),
        "etcd was stopped and has not served since; "
            + state
                .lastExit()
                .filter(exit -> !state.running())
                .map(EtcdExit::detail)
                .map(exit -> "it exited: " + exit)
                .orElse("it runs")
            + "; the node keeps trying, see e2d status");
  }
}
