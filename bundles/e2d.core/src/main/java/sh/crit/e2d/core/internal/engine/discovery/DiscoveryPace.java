package sh.crit.e2d.core.internal.engine.discovery;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.api.model.CloudMachine;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Decision;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.Step;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.RecoveryBallot;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * Throttles discovery, so that a waiting node stays within its cloud's rate limit. The node polls
 * every five seconds for a minute after each change in its circumstances, and then at the
 * provider's longer interval. A node without a quorum never acts on a result that is stale because
 * of this throttling. Used on the decision thread only.
 */
public final class DiscoveryPace {
  public static final Duration BUSY = Duration.ofSeconds(5);
  public static final Duration IDLE = Duration.ofMinutes(1);

  /**
   * The longest polling interval, because the decision rules ignore a discovery result that is
   * older than 30 seconds.
   */
  private static final Duration LONGEST = Duration.ofSeconds(25);

  private static final long BURST_NANOS = Duration.ofMinutes(1).toNanos();

  /**
   * Circumstances that recur within this time do not count as a change, so that a crash loop does
   * not use up the rate limit.
   */
  private static final long REPEAT_NANOS = Duration.ofMinutes(20).toNanos();

  private final Map<Circumstances, Long> lastSeen = new HashMap<>();
  private Duration waitingInterval = BUSY;
  private long changedNanos;
  private long waitedNanos;
  private boolean slow;

  private record Circumstances(
      boolean quorum,
      Set<HostPort> reachable,
      Set<HostPort> discovered,
      Set<CloudMachine> machines) {
    static Circumstances of(Observation seen, List<NodeInfo> reachable) {
      return new Circumstances(
          seen.cluster().value().isPresent(),
          reachable.stream().map(NodeInfo::gossip).collect(Collectors.toSet()),
          Set.copyOf(seen.peers().discovered().value().orElse(List.of())),
          Set.copyOf(seen.peers().platform().machines().value().orElse(List.of())));
    }
  }

  /** Sets the polling interval that the provider requests. */
  public void limitTo(Duration interval) {
    waitingInterval = interval.compareTo(LONGEST) < 0 ? interval : LONGEST;
  }

  public boolean isLimited() {
    return waitingInterval.compareTo(BUSY) > 0;
  }

  /**
   * Determines whether polling is throttled in this round of the engine.
   *
   * @param waits whether this node's status is not RUNNING, or a member is unreachable
   */
  public void follow(Observation seen, List<NodeInfo> reachable, boolean waits, long now) {
    if (waits || lastSeen.isEmpty()) {
      waitedNanos = now;
    }
    // Forget past circumstances sooner while the cluster is healthy, so that the node reacts to a
    // repeated failure as fast as to the first.
    long kept = now - waitedNanos > BURST_NANOS ? BURST_NANOS : REPEAT_NANOS;
    lastSeen.values().removeIf(nanos -> now - nanos > kept);
    if (lastSeen.put(Circumstances.of(seen, reachable), now) == null) {
      changedNanos = now;
    }
    slow = now - changedNanos > BURST_NANOS;
  }

  /** Suspends the throttling for the current round of the engine. */
  public void hurry() {
    slow = false;
  }

  /** Returns a waiting node's polling interval: the usual one, or a longer one if throttled. */
  public Duration stretch(Duration usual) {
    return slow && isLimited()
        ? usual.multipliedBy(waitingInterval.toMillis()).dividedBy(BUSY.toMillis())
        : usual;
  }

  /**
   * Whether the next decision needs fresh discovery results. It does if the node has no quorum and
   * is about to take a step, promise its support for a recovery, or claim the backup store.
   */
  public static boolean needsFreshAnswers(Decision last, Decision next, Observation seen) {
    if (seen.cluster().value().isPresent()) {
      return false;
    }
    if (next.step().isPresent()) {
      Step step = next.step().get();
      // These two steps are exempt: they are urgent, and no discovery result could cancel them.
      return !(step instanceof Step.StopReplaced || step instanceof Step.StoreRemains);
    }
    Optional<RecoveryBallot> promise = next.memory().quorumLoss().promise();
    boolean promises = promise.isPresent() && !promise.equals(last.memory().quorumLoss().promise());
    boolean claims = next.start() == StartVerdict.CLAIM && last.start() != StartVerdict.CLAIM;
    return promises || claims;
  }
}
