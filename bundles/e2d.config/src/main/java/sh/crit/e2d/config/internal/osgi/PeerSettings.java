package sh.crit.e2d.config.internal.osgi;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.command.Settings;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Adopts the other nodes' values for keys that were never set on this node. This way a cluster
 * keeps its size and its backup encryption when its machines are replaced by ones whose
 * configuration lacks these keys.
 */
@Component(immediate = true)
public final class PeerSettings {
  private static final Logger LOG = LoggerFactory.getLogger(PeerSettings.class);
  private static final String TOPIC = "encryption";
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Duration PRESENCE = Duration.ofSeconds(10);

  /** How long to wait before asking a node again whether it encrypts its backups. */
  private static final Duration ANSWER_LIFETIME = Duration.ofMinutes(1);

  private final Settings settings;
  private final Gossip gossip;
  private final Questions questions;
  private final Gossip.Subscription answering;
  private final Loop loop =
      new Loop("the adoption of other nodes' settings", Loop.BRIEF, LOG::error);

  /** When each peer last answered, by the instance ID that identifies its e2d process. */
  private final Map<String, Long> answeredNanos = new HashMap<>();

  @Activate
  public PeerSettings(
      BundleContext context,
      @Reference Settings settings,
      @Reference Gossip gossip,
      @Reference Questions questions) {
    this.settings = settings;
    this.gossip = gossip;
    this.questions = questions;
    this.answering =
        questions.answer(
            TOPIC,
            Questions.Asker.CLUSTER,
            any -> inForce().get(Keys.SNAPSHOT_ENCRYPTION).toString());
    NodeMemory.ofNode(context::getProperty)
        .ifPresent(
            memory -> loop.start("e2d-config-peers", INTERVAL, INTERVAL, () -> adopt(memory)));
  }

  private Configuration inForce() throws E2dException {
    return settings.state().inForce().configuration();
  }

  private void adopt(NodeMemory memory) {
    Optional<NodeInfo> self = gossip.published();
    try {
      Configuration own = inForce();
      if (self.isEmpty() || own.undecided().isEmpty()) {
        return;
      }
      List<NodeInfo> peers = peersOf(self.get());
      Optional<Integer> size = size(own, self.get(), peers);
      if (size.isPresent()) {
        memory.size().keep(size.get().toString());
      }
      if (mayEncrypt(own) && peers.stream().anyMatch(this::encrypts)) {
        memory.encryption().keep("true");
      }
    } catch (E2dException | IOException e) {
      LOG.warn("cannot take the settings of the other nodes: {}", e.getMessage());
    }
  }

  private List<NodeInfo> peersOf(NodeInfo self) {
    long now = System.nanoTime();
    answeredNanos.values().removeIf(then -> now - then > ANSWER_LIFETIME.toNanos());
    return gossip.sightings().stream()
        .filter(peer -> now - peer.lastSeenNanos() < PRESENCE.toNanos())
        .map(PeerSighting::info)
        .filter(peer -> peer.clusterToken().equals(self.clusterToken()))
        .toList();
  }

  /**
   * Returns the cluster size on which the peers agree, if any. A size of 1 is ignored, because it
   * may only be a peer's default. A node with data trusts only the members of its own cluster. A
   * node without discovery adopts no size, because it could not start with a size above 1.
   */
  static Optional<Integer> size(Configuration own, NodeInfo self, List<NodeInfo> peers) {
    boolean discovers =
        !own.get(Keys.DISCOVERY_TYPE).equals("static") || !own.get(Keys.INITIAL_PEERS).isEmpty();
    if (!own.undecided().contains(Keys.CLUSTER_SIZE) || !discovers) {
      return Optional.empty();
    }
    List<Integer> sizes =
        peers.stream()
            .filter(peer -> self.data().isAbsent() || isOfSameCluster(self, peer))
            .map(NodeInfo::requiredClusterSize)
            .filter(size -> size > 1)
            .distinct()
            .toList();
    return sizes.size() == 1 && List.of(3, 5, 7).containsAll(sizes)
        ? Optional.of(sizes.get(0))
        : Optional.empty();
  }

  private static boolean isOfSameCluster(NodeInfo self, NodeInfo peer) {
    return self.data().isIntact() && peer.data().clusterId() == self.data().clusterId();
  }

  private static boolean mayEncrypt(Configuration own) {
    return own.undecided().contains(Keys.SNAPSHOT_ENCRYPTION)
        && own.get(Keys.SNAPSHOT_FILE).isPresent()
        && own.get(Keys.CA_KEY).isPresent();
  }

  private boolean encrypts(NodeInfo peer) {
    if (answeredNanos.containsKey(peer.instance())) {
      return false;
    }
    Questions.Reply reply = questions.ask(peer, TOPIC, "", TIMEOUT).join();
    if (reply.outcome() != Questions.Outcome.SILENT) {
      answeredNanos.put(peer.instance(), System.nanoTime());
    }
    return reply.outcome() == Questions.Outcome.ANSWERED && Boolean.parseBoolean(reply.text());
  }

  @Deactivate
  void close() {
    loop.close();
    answering.close();
  }
}
