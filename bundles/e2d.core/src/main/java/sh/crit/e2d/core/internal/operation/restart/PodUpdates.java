package sh.crit.e2d.core.internal.operation.restart;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Rollout;
import sh.crit.e2d.common.waiting.Awaited;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock.Lease;
import sh.crit.e2d.core.internal.operation.member.NodeControl;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.PodSet;
import sh.crit.e2d.internal.cluster.PodSet.Pod;
import sh.crit.e2d.internal.notice.Notice;

/**
 * Carries out the moves that {@link Rollout} decides on: evicting an outdated pod, or removing a
 * member that is surplus after a scale-down. Each move is checked again under the cluster's lock,
 * which excludes restarts, defragmentations and the moves of other nodes. After an eviction, those
 * actions stay blocked while the pod terminates, and the PodDisruptionBudget blocks node drains.
 *
 * <p>Each node reads the StatefulSet and its pods about every 10 seconds, and every 2 seconds
 * during an update.
 *
 * <p>The StatefulSet's {@code partition} is not used to control the update: changing it needs
 * permission to modify the StatefulSet, and the controller would ignore the PodDisruptionBudget.
 */
public final class PodUpdates {
  private static final Logger LOG = LoggerFactory.getLogger(PodUpdates.class);
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  /** The time between two checks while there is nothing to do, and after a refusal. */
  private static final Duration REST = Duration.ofSeconds(10);

  /**
   * The longest time for which this node's shutdown is delayed. It leaves etcd time to shut down
   * gracefully within a termination grace period of 90 seconds.
   */
  private static final Duration LINGER = Duration.ofSeconds(45);

  private static final long RETRY_MILLIS = 500;

  private final EngineParts parts;
  private final NodeControl control;
  private final RestartTurn turn;
  private final PodSetReader pods;
  private final RolloutSurvey survey;
  private final ClusterChangeLock lock;
  private Optional<Long> restingSince = Optional.empty();
  private volatile List<Notice> waiting = List.of();

  public PodUpdates(EngineParts parts, NodeControl control, RestartTurn turn, PodSetReader pods) {
    this.parts = parts;
    this.control = control;
    this.turn = turn;
    this.pods = pods;
    this.survey = new RolloutSurvey(parts, control, pods);
    this.lock = new ClusterChangeLock(parts.lock(), parts.scheduler());
  }

  /** Returns a one-line notice of what the next move waits for; empty if no move is waiting. */
  public List<Notice> waiting() {
    return waiting;
  }

  /** Checks the pods, and makes at most one move. Called by one thread at a time. */
  public void follow() {
    if (turn.isClosed() || restingSince.filter(at -> !control.isOver(at, REST)).isPresent()) {
      return;
    }
    restingSince = Optional.of(control.nanos());
    Optional<PodSet> set = pods.read().filter(this::needsAttention);
    try {
      if (set.isEmpty()) {
        waiting = List.of();
      } else {
        move(survey.of(set.get(), false));
        restingSince = Optional.empty();
      }
    } catch (E2dException e) {
      waitFor(WaitingState.RETRY.of("the update of the pods: " + e.getMessage()));
    }
  }

  private boolean needsAttention(PodSet set) {
    Optional<ClusterReading> cluster = control.lastSeen().flatMap(seen -> seen.cluster().value());
    return set.isUpdating() || cluster.filter(c -> hasSurplus(set, c)).isPresent();
  }

  private static boolean hasSurplus(PodSet set, ClusterReading cluster) {
    return cluster.members().stream().map(Rollout::podOf).anyMatch(set::isSurplus);
  }

  /**
   * Delays this node's shutdown during a scale-down, so that its etcd keeps voting, and removes its
   * member if that member is surplus. Kubernetes stops all surplus pods at once, which could
   * otherwise cost the cluster its quorum.
   */
  public void beforeStop() {
    long begin = control.nanos();
    try {
      while (parts.process().state().running() && isStillNeeded()) {
        if (control.isOver(begin, LINGER)) {
          LOG.warn(
              "this node stops although the cluster has not"
                  + " shrunk to the desired number of pods yet");
          return;
        }
        control.pause(RETRY_MILLIS, "surplus members may remain");
      }
    } catch (E2dException e) {
      LOG.warn("this node stops at once: {}", e.getMessage());
    }
  }

  private boolean isStillNeeded() {
    Optional<PodSet> set =
        pods.readOrRecall().filter(s -> s.pods().stream().map(Pod::name).anyMatch(s::isSurplus));
    if (set.isEmpty()) {
      return false;
    }
    try {
      Rollout now = survey.of(set.get(), true);
      if (now.cluster()
          .filter(c -> !hasSurplus(now.set(), c) || !lists(c, now.self()))
          .isPresent()) {
        return false;
      }
      move(now);
    } catch (E2dException e) {
      waitFor(WaitingState.RETRY.of("the removal of surplus members: " + e.getMessage()));
    }
    return true;
  }

  private static boolean lists(ClusterReading cluster, String name) {
    return cluster.members().stream().anyMatch(member -> member.name().equals(name));
  }

  private void move(Rollout plan) throws E2dException {
    Rollout.Move move = plan.next().orElse(null);
    switch (move) {
      case Rollout.Defer defer -> waitFor(WaitingState.PODS.of(defer.line()));
      case Rollout.Retire retire -> {
        Member member = retire.member();
        locked(plan, Rollout.podOf(member), "remove ", lease -> retire(plan, member, lease));
      }
      case Rollout.Replace replace -> {
        Pod pod = replace.pod();
        locked(
            plan, pod.name(), "update pod ", lease -> turn.during(() -> replace(plan, pod, lease)));
      }
      case null, default -> waiting = List.of();
    }
  }

  /**
   * Runs the work under the cluster's lock. The lock is taken through members that stay in the
   * cluster, so that it can be released afterwards. Without a quorum the work runs without the
   * lock, but in that case only pods without a running etcd are replaced.
   */
  private void locked(
      Rollout plan, String pod, String verb, ClusterChangeLock.Work<List<String>> work)
      throws E2dException {
    List<String> done =
        plan.cluster().isEmpty()
            ? work.run(ClusterChangeLock.NO_LEASE)
            : lock.whileHeld(
                urls(plan.staying()), plan.self(), verb + pod, ClusterChangeLock.A_CHANGE, work);
    done.forEach(line -> LOG.info("{}", line));
    done.forEach(line -> Auditing.done(verb + pod, line));
  }

  private List<String> retire(Rollout plan, Member member, Lease lease) throws E2dException {
    Rollout now = confirm(plan);
    handOver(now, Rollout.podOf(member));
    lease.renew();
    control.client().remove(urls(now.staying()), member.id(), DEADLINE);
    return List.of("member " + Rollout.podOf(member) + " was removed, because its pod is surplus");
  }

  private List<String> replace(Rollout plan, Pod pod, Lease lease) throws E2dException {
    if (plan.serving().contains(pod.name()) || pod.ready()) {
      turn.requireFree(plan.staying(), !lease.equals(ClusterChangeLock.NO_LEASE));
    }
    handOver(confirm(plan), pod.name());
    lease.renew();
    try {
      pods.evict(pod);
    } catch (E2dException e) {
      if (e.code() == ErrorCode.UNREACHABLE) {
        // Keep the lock until it expires, because Kubernetes may still receive the eviction
        // request.
        lease.keep();
      }
      throw e;
    }
    waiting =
        List.of(
            WaitingState.MOMENT
                .of("the update of pod " + pod.name() + ": in progress")
                .as(Notice::new));
    return List.of("pod " + pod.name() + " was evicted, because it is outdated");
  }

  /**
   * Checks that the plan still holds. A stopping node reuses the last state of the StatefulSet,
   * because it cannot wait for Kubernetes to answer again.
   */
  private Rollout confirm(Rollout plan) throws E2dException {
    Optional<PodSet> set = plan.stopping() ? Optional.of(plan.set()) : pods.read();
    if (set.isPresent()) {
      Rollout now = survey.of(set.get(), plan.stopping());
      if (now.next().equals(plan.next()) && now.cluster().isEmpty() == plan.cluster().isEmpty()) {
        return now;
      }
    }
    throw NodeControl.refused("the situation has changed, so this node decides again");
  }

  private void handOver(Rollout now, String pod) throws E2dException {
    Optional<Member> successor =
        now.staying().stream()
            .filter(member -> !member.name().equals(pod))
            .min(Comparator.comparing(control::isUnhealthy).thenComparing(Member::name));
    if (now.leads(pod) && successor.isPresent()) {
      ClusterReading cluster = now.cluster().orElseThrow();
      List<String> leader = cluster.member(cluster.leaderId()).orElseThrow().clientUrls();
      control.client().moveLeader(leader, successor.get().id(), DEADLINE);
    }
  }

  private static List<String> urls(List<Member> members) {
    return members.stream().flatMap(member -> member.clientUrls().stream()).toList();
  }

  private void waitFor(Awaited awaited) {
    Notice notice = awaited.as(Notice::new);
    if (!waiting.contains(notice)) {
      LOG.info("waiting for {}", notice.message());
    }
    waiting = List.of(notice);
  }

  /** Stops answering other nodes. */
  public void close() {
    survey.close();
  }
}
