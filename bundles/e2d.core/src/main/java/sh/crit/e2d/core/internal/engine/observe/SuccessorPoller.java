package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.brain.SuccessorSigns;
import sh.crit.e2d.brain.SuccessorSigns.Occupant;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.core.internal.engine.owner.LoadingPause;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.start.StartVerdict;

/**
 * Probes the discovered addresses for a successor: a cluster that has replaced this node's cluster.
 * Probes run only while etcd's start is waiting for this check. Used on the decision thread only.
 */
public final class SuccessorPoller {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * The maximum number of addresses to probe, because each probe takes a thread. Further addresses
   * count as unreachable.
   */
  private static final int MAX_ADDRESSES = 64;

  private final EngineParts parts;
  private final Runnable onNews;
  private final LoadingPause loading;
  private final Map<HostPort, FactPoller<Occupant>> addresses = new LinkedHashMap<>();

  /** Whether discovery has answered. The wait for the discovered nodes is timed from then on. */
  private boolean answered;

  private OptionalLong since = OptionalLong.empty();

  SuccessorPoller(EngineParts parts, Runnable onNews) {
    this.parts = parts;
    this.onNews = onNews;
    this.loading = new LoadingPause(parts.scheduler(), parts.owner().loadedClasses());
  }

  SuccessorSigns signs(Fact<Ownership> store, Set<Long> servedBeside, boolean startedFirst) {
    Map<HostPort, Occupant> found = new HashMap<>();
    addresses.forEach(
        (address, watch) -> watch.fact().value().ifPresent(there -> found.put(address, there)));
    // Extend the wait by the time spent loading classes, but only while an answer is outstanding.
    // Class loading can delay discovery, a probe and gossip, but it does not make a probe time out.
    boolean pending =
        !answered
            || found.size() < addresses.size()
            || found.containsValue(Occupant.NODE)
            || found.containsValue(Occupant.ETCD);
    since.ifPresent(began -> since = OptionalLong.of(began + loading.take(pending)));
    return new SuccessorSigns(
        found, store, since.orElse(parts.scheduler().nanos()), servedBeside, startedFirst);
  }

  /** Starts the probes that are due, if the engine is waiting for their results. */
  void poll(EngineConfig config, EngineState at) {
    if (at.decision().start() != StartVerdict.SEARCH) {
      if (at.decision().status() != NodeStatus.STARTING && since.isPresent()) {
        forget();
      }
      return;
    }
    List<HostPort> unseen = unseen(at.seen());
    if (since.isEmpty() || (!answered && at.seen().peers().discovered().value().isPresent())) {
      since = OptionalLong.of(parts.scheduler().nanos());
      loading.restart();
    }
    answered |= at.seen().peers().discovered().value().isPresent();
    addresses.keySet().retainAll(unseen);
    int peerPort = MemberNames.address(config.peerUrl()).port();
    for (HostPort address : unseen) {
      addresses
          .computeIfAbsent(address, any -> new FactPoller<>(parts.scheduler(), "a probe", onNews))
          .poll(INTERVAL, () -> parts.discovery().probe(address, peerPort));
    }
  }

  /**
   * Drops the probe results when the node waits for something else, because they would be stale by
   * the time they are needed.
   */
  private void forget() {
    since = OptionalLong.empty();
    addresses.clear();
  }

  /** Whether discovery has answered, and gossip has been received from all discovered nodes. */
  public static boolean hasSeenAll(Observation seen) {
    return seen.peers().discovered().value().isPresent() && unseen(seen).isEmpty();
  }

  private static List<HostPort> unseen(Observation seen) {
    List<HostPort> reachable =
        seen.peers().sightings().stream().map(s -> s.info().gossip()).toList();
    return seen.peers().discovered().value().orElse(List.of()).stream()
        .filter(address -> !address.equals(seen.self().gossip()) && !reachable.contains(address))
        .limit(MAX_ADDRESSES)
        .toList();
  }
}
