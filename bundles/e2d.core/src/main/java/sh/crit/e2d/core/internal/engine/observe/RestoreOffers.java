package sh.crit.e2d.core.internal.engine.observe;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.brain.Fact;
import sh.crit.e2d.brain.NodeState;
import sh.crit.e2d.core.internal.engine.EngineConfig;
import sh.crit.e2d.core.internal.engine.EngineParts;
import sh.crit.e2d.core.internal.engine.step.ClusterChangeLock;
import sh.crit.e2d.internal.cluster.InPlaceRestoreRecord;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;

/**
 * Verifies the restore commands that other nodes announce by gossip. Such a command stops this
 * node's etcd, and anybody can announce one if gossip is unsecured. In that case a command is
 * accepted only while the cluster's lock is held for it, which requires write access to etcd.
 *
 * <p>On such gossip, a node accepts only the commands restore, follow and defrag --all from other
 * nodes, and an attacker can still interfere with a real command. A cluster with an etcd alarm
 * cannot write the lock. With TLS, the command is then refused. Without TLS, or if the cluster is
 * fenced against writes, the command runs unverified. A node that restarts during a command may be
 * unable to verify it, and the command is then withdrawn after a minute.
 */
public final class RestoreOffers {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreOffers.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration DEADLINE = Duration.ofSeconds(5);

  private final EngineParts parts;
  private final FactPoller<List<InPlaceRestoreRecord>> confirmed;
  private boolean warned;

  /**
   * Creates the verifier, which must be used on the decision thread only.
   *
   * @param onNews called on that thread after etcd has answered
   */
  RestoreOffers(EngineParts parts, Runnable onNews) {
    this.parts = parts;
    this.confirmed = new FactPoller<>(parts.scheduler(), "restore order", onNews);
  }

  /** Describes the restore of a backup, as it is recorded in the cluster's lock. */
  public static String change(String backup) {
    return "restore " + backup;
  }

  /**
   * Whether a restore may proceed without the lock, because the cluster rejects writes. A fenced
   * cluster may, because it must be able to follow the cluster that replaced it. So may a cluster
   * with an alarm and without TLS, because its etcd ports are as unprotected as gossip.
   */
  public static boolean needsNoLock(EtcdCluster cluster, EngineConfig config) throws E2dException {
    List<String> problems = cluster.status(config.clientUrl(), DEADLINE).problems();
    boolean open = config.peerUrl().startsWith("http:");
    return !EtcdStandby.fences(problems).isEmpty()
        || (open && problems.stream().anyMatch(problem -> problem.contains("alarm:")));
  }

  /**
   * Returns the peers' gossip, without the restore commands that the cluster's lock has not
   * confirmed.
   */
  List<PeerSighting> verifiedSightings(
      List<PeerSighting> sightings, NodeState state, EngineConfig config) {
    if (parts.gossip().state().secured()) {
      return sightings;
    }
    List<InPlaceRestoreRecord> offers =
        sightings.stream()
            .flatMap(peer -> peer.info().rewind().stream())
            .filter(
                offer -> !offer.decided() && state.inPlaceRestore().filter(offer::isSame).isEmpty())
            .toList();
    if (offers.isEmpty()) {
      confirmed.reset(Fact.Unknown.failed("no restore was requested", "gossip", 0));
      warned = false;
      return sightings;
    }
    confirmed.poll(INTERVAL, () -> confirm(offers, config));
    List<InPlaceRestoreRecord> real = confirmed.fact().value().orElse(List.of());
    List<InPlaceRestoreRecord> doubtful =
        offers.stream().filter(offer -> !real.contains(offer)).toList();
    if (!warned && !doubtful.isEmpty() && confirmed.fact().value().isPresent()) {
      warned = true;
      LOG.warn(
          "a restore command received by gossip is ignored until etcd"
              + " confirms it, because gossip is not secured");
    }
    return sightings.stream()
        .map(peer ->
            peer.info().rewind().filter(doubtful::contains).isPresent() ? withoutOrder(peer) : peer)
        .toList();
  }

  private List<InPlaceRestoreRecord> confirm(
      List<InPlaceRestoreRecord> offers, EngineConfig config) {
    try {
      if (needsNoLock(parts.cluster(), config)) {
        return offers;
      }
      String claim = parts.lock().claim(config.clientUrl(), DEADLINE).orElse("");
      return offers.stream()
          .filter(offer -> claim.startsWith(ClusterChangeLock.beginOfClaim(change(offer.backup()))))
          .toList();
    } catch (E2dException e) {
      LOG.debug("etcd does not tell who has the lock", e);
      return List.of();
    }
  }

  private static PeerSighting withoutOrder(PeerSighting peer) {
    NodeInfo was = peer.info();
    return new PeerSighting(
        new NodeInfo(
            was.name(),
            was.instance(),
            was.peerUrl(),
            was.clientUrl(),
            was.gossip(),
            was.requiredClusterSize(),
            was.clusterToken(),
            was.status(),
            was.reason(),
            was.etcdRunning(),
            was.data(),
            was.founding(),
            was.recovery(),
            was.recoveries(),
            was.stance(),
            Optional.empty(),
            was.letGoBy(),
            was.backup(),
            was.vitals(),
            was.machine(),
            was.owner()),
        peer.lastSeenNanos());
  }
}
