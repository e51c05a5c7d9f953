package sh.crit.e2d.gossip.internal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.util.tracker.ServiceTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdKeys;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Provides gossip as an OSGi service. {@link ClusterKeys} is needed only if a CA key is configured,
 * and is looked up at each attempt to join the gossip group. So this component stays active while
 * {@code ClusterKeys} is missing or being replaced.
 */
@Component(
    service = {Gossip.class, Questions.class, PeerCertificates.class},
    immediate = true,
    configurationPid = "sh.crit.e2d.gossip",
    configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = GossipSettings.Config.class)
public final class GossipComponent implements Gossip, Questions, PeerCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(GossipComponent.class);
  private static final long KEYS_TIMEOUT_MILLIS = 2_000;

  private final ServiceTracker<ClusterKeys, ClusterKeys> keys;
  private final ServiceTracker<EtcdCluster, EtcdCluster> cluster;
  private final ServiceTracker<EtcdKeys, EtcdKeys> etcdKeys;
  private final Loop fallback =
      new Loop("the check for members without TLS", Loop.LASTING, LOG::error);
  private final GossipNode node;

  /**
   * @throws E2dException BAD_CONFIGURATION for an invalid host or port
   */
  @Activate
  public GossipComponent(BundleContext context, GossipSettings.Config config) throws E2dException {
    GossipSettings settings = GossipSettings.of(config);
    this.keys = new ServiceTracker<>(context, ClusterKeys.class, null);
    keys.open();
    this.node =
        new GossipNode(
            settings,
            settings
                .caKey()
                .<GossipCredentials>map(key -> new CaKeyCredentials(key, () -> service(key)))
                .orElse(GossipCredentials.NONE),
            System::nanoTime);
    this.cluster = new ServiceTracker<>(context, EtcdCluster.class, null);
    this.etcdKeys = new ServiceTracker<>(context, EtcdKeys.class, null);
    if (node.state().secured()) {
      NodeMemory.ofNode(context::getProperty)
          .ifPresent(memory -> startFallback(memory, settings, !config.serverCert().isBlank()));
    }
  }

  private void startFallback(NodeMemory memory, GossipSettings settings, boolean clientTls) {
    if (settings.caKey().isPresent()) {
      // Removing the CA key later must not allow plain gossip.
      PlainFallback.save(memory.securedGossip());
      return;
    }
    cluster.open();
    etcdKeys.open();
    NodeFiles files = new NodeFiles(memory.dataDir());
    PlainFallback rule =
        new PlainFallback(
            node,
            new GossipMarker(cluster::getService, etcdKeys::getService, clientTls),
            memory.securedGossip(),
            Files.exists(files.state()),
            () -> Files.exists(files.member()),
            System::nanoTime);
    Thread.ofPlatform()
        .daemon()
        .name("e2d-gossip-fallback")
        .start(() -> fallback.repeat(Duration.ZERO, _ -> rule.review(), Duration.ofSeconds(2)));
  }

  @Deactivate
  void deactivate() {
    fallback.close();
    cluster.close();
    etcdKeys.close();
    node.close();
    keys.close();
  }

  private ClusterKeys service(Path caKey) throws E2dException {
    ClusterKeys service = await();
    if (service == null) {
      throw new E2dException(
          ErrorCode.FAILED,
          "gossip.secure",
          caKey.toString(),
          "caKey is set, but the bundle e2d.crypto, which derives keys from it, does not run");
    }
    return service;
  }

  /**
   * Waits briefly for the key service, because bundles start in any order. Null if it is missing.
   */
  private ClusterKeys await() {
    try {
      return keys.waitForService(KEYS_TIMEOUT_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return keys.getService();
    }
  }

  @Override
  public void publish(NodeInfo self) {
    node.publish(self);
  }

  @Override
  public void seeds(List<HostPort> addresses) {
    node.seeds(addresses);
  }

  @Override
  public Optional<NodeInfo> published() {
    return node.published();
  }

  @Override
  public List<HostPort> currentSeeds() {
    return node.currentSeeds();
  }

  @Override
  public List<PeerSighting> sightings() {
    return node.sightings();
  }

  @Override
  public CommonNames commonNames() {
    return node.commonNames();
  }

  @Override
  public State state() {
    return node.state();
  }

  @Override
  public boolean isOnLoopback() {
    return node.isOnLoopback();
  }

  @Override
  public Subscription onChange(Runnable listener) {
    return node.onChange(listener);
  }

  @Override
  public CompletableFuture<Reply> ask(NodeInfo peer, String topic, String text, Duration timeout) {
    return node.questions().ask(peer, topic, text, timeout);
  }

  @Override
  public Subscription answer(String topic, Asker asker, Responder responder) {
    return node.questions().answer(topic, asker, responder);
  }

  @Override
  public Subscription answerInTurn(String topic, Asker asker, Responder responder) {
    return node.questions().answerInTurn(topic, asker, responder);
  }

  @Override
  public Subscription answerWithBytes(String topic, Asker asker, BytesResponder responder) {
    return node.questions().answerWithBytes(topic, asker, responder);
  }
}
