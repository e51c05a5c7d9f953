package sh.crit.e2d.core.internal.engine.owner;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.brain.Observation;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.EngineState;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.process.RestartPermit;

/**
 * Lets the member start again at once after an interruption, as long as all is well. Each step and
 * each order ends that, before it does anything.
 */
public final class RestartPermits {
  private static final Logger LOG = LoggerFactory.getLogger(RestartPermits.class);

  private final EngineParts parts;

  /** Steps run on another thread, but never while a permit is granted. */
  private volatile Optional<RestartPermit> current = Optional.empty();

  private int configurationStamp;

  public RestartPermits(EngineParts parts) {
    this.parts = parts;
  }

  /**
   * Grants a permit if there is a new one, or a new configuration.
   *
   * @param then called on the decision thread when it is granted; no step may begin before
   * @return whether one is being granted
   */
  public boolean grant(EngineState at, Runnable then) {
    Optional<RestartPermit> next = of(at);
    int stamp = parts.process().configurationStamp();
    if (next.isEmpty() || (next.equals(current) && stamp == configurationStamp)) {
      return false;
    }
    configurationStamp = stamp;
    current = next;
    parts
        .scheduler()
        .callBrief(
            "permit",
            () -> {
              parts.process().permitRestart(next.get());
              return next;
            },
            result -> {
              if (!result.ok()) {
                LOG.debug("after an interruption etcd starts last", result.failure());
              }
              then.run();
            });
    return true;
  }

  /** Ends the permit. */
  public void end() throws E2dException {
    current = Optional.empty();
    parts.process().forbidRestart();
  }

  /**
   * The permit for a healthy voter whose node waits for nothing; empty for all others. One that
   * went on without its cluster's majority must look first whether that has come back.
   */
  static Optional<RestartPermit> of(EngineState at) {
    Observation seen = at.seen();
    DataDescriptor data = seen.etcd().data().value().orElse(DataDescriptor.absent());
    Optional<ClusterReading> cluster = seen.cluster().value();
    if (!at.isAtRest()
        || at.decision().step().isPresent()
        || seen.state().stance() != Stance.ACTIVE
        || seen.state().inPlaceRestore().isPresent()
        || !seen.state().recoveries().isEmpty()
        || !seen.etcd().running()
        || cluster.isEmpty()) {
      return Optional.empty();
    }
    String peerUrl = seen.self().peerUrl();
    return cluster
        .get()
        .member(data.memberId())
        .filter(me -> !me.learner() && me.isAt(peerUrl))
        .flatMap(me -> others(seen, cluster.get(), me))
        .map(others -> new RestartPermit(data.clusterId(), data.memberId(), peerUrl, others));
  }

  /** Empty unless the node of each member is reachable. */
  private static Optional<List<RestartPermit.Other>> others(
      Observation seen, ClusterReading cluster, Member me) {
    List<RestartPermit.Other> others = new ArrayList<>();
    for (Member member : cluster.members()) {
      if (member.id() == me.id()) {
        continue;
      }
      Optional<NodeInfo> node =
          seen.peers().sightings().stream()
              .map(PeerSighting::info)
              .filter(p -> p.data().isOf(cluster.clusterId(), member.id()))
              .filter(p -> member.isAt(p.peerUrl()))
              .findFirst();
      if (node.isEmpty()) {
        return Optional.empty();
      }
      others.add(new RestartPermit.Other(member.id(), node.get().peerUrl(), node.get().gossip()));
    }
    return Optional.of(others);
  }
}
