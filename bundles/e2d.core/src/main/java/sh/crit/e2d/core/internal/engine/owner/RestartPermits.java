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
 * Grants a permit, while the cluster is healthy, for the member to restart immediately after an
 * interruption. Every step and every operation revokes the permit before it does anything.
 */
public final class RestartPermits {
  private static final Logger LOG = LoggerFactory.getLogger(RestartPermits.class);

  private final EngineParts parts;

  /** The current permit. Steps run on another thread, but never while a permit is being granted. */
  private volatile Optional<RestartPermit> current = Optional.empty();

  private int configurationStamp;

  public RestartPermits(EngineParts parts) {
    this.parts = parts;
  }

  /**
   * Grants a permit if the permit or the configuration has changed.
   *
   * @param then called on the decision thread when the permit is granted; no step may begin before
   *     that
   * @return whether a permit is being granted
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

  /** Revokes the permit. */
  public void end() throws E2dException {
    current = Optional.empty();
    parts.process().forbidRestart();
  }

  /**
   * Returns the permit for a healthy voter whose node waits for nothing; otherwise empty. A node
   * that has recovered without its cluster's majority gets none, because it must first check
   * whether that majority has come back.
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

  /** Returns the other members; empty unless the node of each one is reachable. */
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
