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
 * Manages the permit that lets the local member restart immediately after an interruption, before
 * the rest of e2d runs. The permit is granted while the cluster is healthy. It is revoked before
 * most steps of the engine, and before any change of the node's saved state.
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
   * Grants a new permit in the background if its content or the configuration has changed.
   *
   * @param then called on the decision thread when the attempt has ended; no step may begin earlier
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
   * Returns the permit if the local member is a healthy voter and the node is idle; otherwise
   * empty. A node that has recovered from quorum loss gets none, because before a restart it must
   * check whether the lost majority has come back.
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

  /** Returns the other members; empty unless gossip was received from the node of each one. */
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
