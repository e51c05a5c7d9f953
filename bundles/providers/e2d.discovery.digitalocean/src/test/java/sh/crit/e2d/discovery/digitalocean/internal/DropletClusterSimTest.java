package sh.crit.e2d.discovery.digitalocean.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.testkit.cloud.FakeDigitalOcean;
import sh.crit.e2d.testkit.sim.ProviderCluster;

/** Five nodes with the real engine and client, in virtual time. */
class DropletClusterSimTest {
  private static final Set<String> WITHOUT_VPC = Set.of("droplet:read", "tag:read");

  private final FakeDigitalOcean cloud = new FakeDigitalOcean();
  private final List<DropletTags> providers = new ArrayList<>();
  private final ProviderCluster cluster =
      new ProviderCluster(5, Map.of("etcd", ""), this::provider);
  private String token = FakeDigitalOcean.TOKEN;

  DropletClusterSimTest() throws IOException {
    cloud.nanos = cluster::nanos;
    cloud.tokens.put(token, WITHOUT_VPC);
  }

  private DropletTags provider(LongSupplier nanos) {
    DropletTags provider =
        new DropletTags(
            Map.of("E2D_DO_ACCESS_TOKEN", token, DropletApi.API_URL, cloud.url()), nanos);
    providers.add(provider);
    return provider;
  }

  @BeforeEach
  void bootstrap() {
    launch(1, 2, 3, 4, 5);
    cluster.awaitRunning();
    cluster.pass(60);
  }

  @AfterEach
  void end() {
    providers.forEach(DropletTags::close);
    cloud.close();
  }

  private void launch(int... nodes) {
    for (int node : nodes) {
      cloud.add("10.0.0." + node, "etcd");
    }
    cluster.start(nodes);
  }

  private void replaceToken(Set<String> scopes) {
    token = "dop_v1_new";
    cloud.tokens.clear();
    cloud.tokens.put(token, scopes);
  }

  private void destroyAllButTheFirst() {
    cluster.destroy(2, 3, 4, 5);
    cloud.droplets.subList(1, 5).clear();
  }

  /** The most expensive wait, because each node also looks up each of the five old machines. */
  @Test
  void anHourOfWaitingForUnlistedMachinesTakesLessThanAThird() {
    cluster.stop(1, 2, 3, 4, 5);
    cloud.droplets.forEach(droplet -> droplet.putAll(Map.of("status", "off", "tags", List.of())));
    cloud.asked.clear();
    launch(6, 7, 8, 9, 10);
    // The first lookups come on top of the fast polling after a change.
    cluster.pass(120);
    for (int minute = 2; minute < 60; minute++) {
      int before = cloud.asked.size();
      cluster.pass(60);
      assertTrue(
          cloud.asked.size() - before < FakeDigitalOcean.MINUTE_LIMIT / 3, "in minute " + minute);
    }
    assertFalse(cluster.runs());
    assertTrue(
        cloud.asked.size() < FakeDigitalOcean.HOURLY_LIMIT / 3, cloud.asked.size() + " requests");
  }

  @Test
  void recoversWithATokenFromBeforeTheLoss() {
    replaceToken(FakeDigitalOcean.SCOPES);
    cluster.start(1, 2, 3, 4, 5);
    cluster.pass(90);
    destroyAllButTheFirst();
    launch(6, 7, 8, 9);
    cluster.awaitRunning();
  }

  @Test
  void recoversWithATokenFromAfterTheLoss() {
    destroyAllButTheFirst();
    replaceToken(WITHOUT_VPC);
    cluster.pass(30);
    cluster.start(1);
    launch(6, 7, 8, 9);
    cluster.awaitRunning();
  }
}
