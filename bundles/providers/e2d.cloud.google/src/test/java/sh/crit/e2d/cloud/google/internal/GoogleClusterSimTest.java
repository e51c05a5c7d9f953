package sh.crit.e2d.cloud.google.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.testkit.sim.ProviderCluster;

/** Five nodes with the real engine and client wait for a sixth instance, in virtual time. */
class GoogleClusterSimTest {
  private static final Map<String, String> LABELS = Map.of("cluster", "etcd");

  private final FakeGoogleCloud cloud = new FakeGoogleCloud();

  GoogleClusterSimTest() throws IOException {
    cloud.groups.put(
        "zones/a/instanceGroups/etcd",
        Stream.of(1, 2, 3, 4, 5, 6)
            .map(node -> cloud.instance("10.0.0." + node, "RUNNING", LABELS))
            .toList());
  }

  @AfterEach
  void end() {
    cloud.close();
  }

  /** Google counts each kind of request by itself, for each minute. */
  private void assertBelowAThird(ProviderCluster cluster, Map<String, Integer> limits) {
    cluster.start(1, 2, 3, 4, 5);
    for (int minute = 0; minute < 3; minute++) {
      cloud.api.asked.clear();
      cluster.pass(60);
      limits.forEach((kind, limit) -> {
        long count = cloud.count(kind);
        assertTrue(count > 0 && count < limit / 3, count + " requests for " + kind);
      });
    }
    assertFalse(cluster.runs());
  }

  @Test
  void aGroupTakesLessThanAThird() {
    assertBelowAThird(
        new ProviderCluster(
            5,
            Map.of("name", "etcd", "zone", "a"),
            nanos -> new GoogleInstanceGroup(cloud.environment(), nanos)),
        Map.of("/instances/", 1_500, "/list", 1_500));
  }

  @Test
  void labelsTakeLessThanAThird() {
    assertBelowAThird(
        new ProviderCluster(5, LABELS, nanos -> new GoogleLabels(cloud.environment(), nanos)),
        Map.of("/aggregated/", 750));
  }
}
