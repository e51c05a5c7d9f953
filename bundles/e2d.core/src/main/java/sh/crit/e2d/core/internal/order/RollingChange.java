package sh.crit.e2d.core.internal.order;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.DataDescriptor;
import sh.crit.e2d.api.model.EtcdExit;
import sh.crit.e2d.api.model.EtcdProcessState;
import sh.crit.e2d.api.model.Member;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.ClusterSpec;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.core.internal.engine.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.spi.etcd.EtcdProcess;
import sh.crit.e2d.spi.etcd.EtcdProgram;

/**
 * Changes how the local etcd runs, on one node at a time: takes the cluster's lock, moves
 * leadership away, makes the change, restarts etcd, and holds the lock until etcd serves again.
 * This requires that all other voters answer and have a quorum without this one.
 */
final class RollingChange {
  private static final Logger LOG = LoggerFactory.getLogger(RollingChange.class);

  private static final Duration MOVE_LEADER = Duration.ofSeconds(10);
  private static final Duration READ = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 200;
  private static final Duration RENEWAL = Duration.ofSeconds(5);

  /** Loading a database of gigabytes takes minutes. */
  private static final Duration LOADING = Duration.ofMinutes(15);

  /** The decision loop restarts an etcd that stopped again, after a pause of seconds. */
  private static final Duration DOWN = Duration.ofSeconds(40);

  private final EtcdProcess process;
  private final NodeControl control;

  RollingChange(EngineParts parts, NodeControl control) {
    this.process = parts.process();
    this.control = control;
  }

  /**
   * The members that serve while this one restarts.
   *
   * @param cluster empty when no member answers and this node's is the only one
   * @param voters the other voters, which all answer
   * @param leads whether this node's member is the leader
   */
  record Others(Optional<CurrentCluster> cluster, List<Member> voters, boolean leads) {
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
  Others check() throws E2dException {
    Observation seen = control.seen();
    requireActive(seen);
    Optional<CurrentCluster> cluster = cluster(seen);
    return cluster.isPresent() ? others(cluster.get(), seen) : new Others(cluster, List.of(), true);
  }

  /** A restart must not start an etcd that was stopped on purpose, or is about to be stopped. */
  private static void requireActive(Observation seen) throws E2dException {
    if (seen.state().stance() != Stance.ACTIVE) {
      throw NodeControl.refused(
          "this node " + NodeControl.describe(seen.state().stance()) + "; e2d resume first");
    }
    if (seen.state().rewind().isPresent()) {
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
      boolean silent = e.code() == ErrorCode.NO_QUORUM || e.code() == ErrorCode.UNREACHABLE;
      if (silent && isOnlyMember(seen)) {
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
    List<Member> silent =
        cluster.reading().members().stream()
            .filter(m -> !m.learner() && m.id() != own.id() && !answering.contains(m))
            .toList();
    if (!silent.isEmpty()) {
      throw NodeControl.refused(
          "no answer from "
              + CurrentCluster.labels(silent)
              + "; etcd is restarted only while all other voters are healthy");
    }
    long voters = cluster.reading().voters();
    if (!own.learner() && voters > 1 && answering.size() < ClusterSpec.quorum(voters)) {
      throw NodeControl.refused(
          "the cluster has "
              + voters
              + " voters and no quorum without this one; wait until another has joined");
    }
    return new Others(Optional.of(cluster), answering, own.id() == cluster.reading().leaderId());
  }

  /** A change for which etcd is restarted. */
  interface Change {
    /**
     * Makes the change.
     *
     * @param restart to be called once, when etcd can start with the change
     * @return what was done
     */
    List<String> make(Restart restart) throws E2dException;
  }

  /** Restarts etcd, and returns what was done when it serves again. */
  interface Restart {
    List<String> run() throws E2dException;
  }

  /**
   * Makes the change, which restarts etcd.
   *
   * @param planned the result of {@link #check}, which is repeated under the lock
   * @param what describes the change
   * @return what was done
   * @throws E2dException when etcd does not serve again; it may later, because the node keeps
   *     trying
   */
  List<String> run(Others planned, String what, Change change) throws E2dException {
    if (planned.cluster().isEmpty()) {
      return change.make(() -> restart(ClusterChangeLock.NO_LEASE));
    }
    CurrentCluster cluster = planned.cluster().get();
    return control.change(
        cluster,
        what,
        ClusterChangeLock.A_RESTART,
        lease -> {
          // Another member may have been restarted or removed while this node waited for the
          // lock.
          Others now = check();
          if (now.leads() && !now.voters().isEmpty()) {
            control.client().moveLeader(cluster.endpoints(), now.voters().get(0).id(), MOVE_LEADER);
          }
          return change.make(() -> restart(lease));
        });
  }

  private List<String> restart(Lease lease) throws E2dException {
    long before = control.nanos();
    EtcdProgram program = process.program();
    boolean same = program.difference().equals(EtcdProgram.Difference.NONE);
    String former = same ? "" : program.keep().toString();
    try {
      Step step = new Step.RestartEtcd(former, control.config().clientUrl());
      control.perform(step, LOADING, () -> renew(lease));
    } catch (E2dException e) {
      if (e.code() == ErrorCode.FAILED && process.state().running()) {
        // The previous version runs again, and must serve before another node gets the lock.
        awaitServing(lease);
      }
      throw e;
    }
    awaitServing(lease);
    long millis = Duration.ofNanos(control.nanos() - before).toMillis();
    return List.of(
        "etcd "
            + process.version()
            + " was restarted as process "
            + process.state().pid()
            + " and serves again after "
            + millis
            + " ms");
  }

  private void awaitServing(Lease lease) throws E2dException {
    long begin = control.nanos();
    long ran = begin;
    long renewed = begin;
    while (!control.isOver(begin, LOADING) && !control.isOver(ran, DOWN)) {
      boolean running = process.state().running();
      // It answers such a read only when it has caught up with the leader.
      if (running && control.serves(control.config().clientUrl(), READ)) {
        return;
      }
      ran = running ? control.nanos() : ran;
      if (control.isOver(renewed, RENEWAL)) {
        renewed = control.nanos();
        renew(lease);
      }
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

  /** Continuing without the lock is safe: the next node checks by itself that all others answer. */
  private static void renew(Lease lease) {
    try {
      lease.renew();
    } catch (E2dException e) {
      LOG.debug("the lock may not last until etcd serves: {}", e.getMessage());
    }
  }
}
