package sh.crit.e2d.cloud.kubernetes.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.PodSet.Pod;
import sh.crit.e2d.spi.discovery.DiscoveryProvider;
import sh.crit.e2d.spi.http.Reply;
import sh.crit.e2d.testkit.cloud.RealApiServer;

/**
 * The manifests of the manual in a real API server, which checks them against its schemas and the
 * restricted Pod Security Standard; and discovery and evictions with no more rights than they
 * grant.
 */
@Tag("long")
class RealKubernetesTest {
  private static final Path MANIFESTS = Path.of("../../../docs/kubernetes/etcd.yaml");
  private static final String SHOP = "/api/v1/namespaces/shop";
  private static final int MANY = 105;
  private static final Gson GSON = new Gson();

  @TempDir static Path dir;
  private static RealApiServer server;
  private static JsonObject set;
  private static Path account;
  private static Map<String, String> environment;

  @BeforeAll
  static void apply() throws Exception {
    assumeTrue(RealApiServer.program().isPresent(), "SKIPPED: no kube-apiserver on PATH");
    server = new RealApiServer(dir);
    server.awaitReady();
    server.must(
        "POST",
        "/api/v1/namespaces",
        """
        metadata:
          name: shop
          labels:
            pod-security.kubernetes.io/enforce: restricted
            pod-security.kubernetes.io/warn: restricted
        """);
    for (String document : documents()) {
      JsonObject made = server.must("POST", collection(document), document);
      set = made.get("kind").getAsString().equals("StatefulSet") ? made : set;
    }
    account = Files.createDirectory(dir.resolve("account"));
    JsonObject token = server.must("POST", SHOP + "/serviceaccounts/etcd/token", "spec: {}");
    Files.writeString(
        account.resolve("token"), token.getAsJsonObject("status").get("token").getAsString());
    Files.writeString(account.resolve("namespace"), "shop");
    Files.copy(server.caCert, account.resolve("ca.crt"));
    environment =
        Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "" + server.port);
  }

  @AfterEach
  void deletePods() throws E2dException {
    server.must("DELETE", SHOP + "/pods", "gracePeriodSeconds: 0");
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.close();
    }
  }

  private static List<String> documents() throws IOException {
    return List.of(Files.readString(MANIFESTS).split("(?m)^---$", -1));
  }

  private static String collection(String document) {
    Map<String, Object> object = new Yaml().load(document);
    String version = (String) object.get("apiVersion");
    String kind = object.get("kind").toString().toLowerCase(Locale.ROOT);
    return (version.equals("v1") ? "/api/" : "/apis/") + version + "/namespaces/shop/" + kind + "s";
  }

  @Test
  void aMisspeltFieldWouldBeRefused() throws Exception {
    String wrong = documents().get(documents().size() - 1).replace("serviceName", "service");

    Reply reply = server.send("POST", collection(wrong), wrong);

    assertTrue(reply.body().contains("unknown field"), reply.body());
  }

  @Test
  void theAccountOfThePodsFindsThemAndNoOthers() throws Exception {
    Set<String> expected = new HashSet<>(Set.of("10.0.0.1", "10.0.0.2"));
    for (int i = 0; i < MANY; i++) {
      create("etcd-" + i);
      if (i >= 2) {
        expected.add("etcd-" + i + ".etcd-peers.shop.svc");
      }
    }
    server.must("PATCH", SHOP + "/pods/etcd-0/status", running("10.0.0.1"));
    server.must("PATCH", SHOP + "/pods/etcd-1/status", running("10.0.0.2"));
    assertTrue(
        server.must("DELETE", SHOP + "/pods/etcd-1", "").toString().contains("deletionTimestamp"));
    KubernetesPods provider = new KubernetesPods(environment, account);
    assertEquals(expected, hosts(provider, Map.of("service", "etcd-peers")));
    assertEquals(
        expected, hosts(provider, Map.of("selector", "app.kubernetes.io/name in (e2d, x)")));
    assertEquals(Set.of(), hosts(provider, Map.of("selector", "app=other")));
    E2dException e =
        assertThrows(
            E2dException.class,
            () -> hosts(provider, Map.of("selector", "a", "namespace", "default")));
    assertTrue(e.getMessage().contains("cannot list resource \"pods\""), e.getMessage());
    provider.stop();
  }

  @Test
  void theAccountEvictsOnlyTheVeryPodAndOnlyWithinTheBudget() throws Exception {
    var query =
        new DiscoveryProvider.Query(Map.of("statefulSet", "etcd"), 0, Duration.ofSeconds(60));
    StatefulSets sets = new StatefulSets(environment, account);
    create("etcd-0");
    patch(SHOP + "/pods/etcd-0", "{metadata: {labels: {controller-revision-hash: a}}}");
    patch(
        SHOP + "/pods/etcd-0/status",
        "{status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}");
    String status = "/apis/apps/v1/namespaces/shop/statefulsets/etcd/status";
    patch(status, "{status: {updateRevision: b}}");
    assertFalse(sets.read(query).orElseThrow().isUpdating(), "the controller is behind");
    patch(status, "{status: {observedGeneration: 1}}");
    Pod pod = sets.read(query).orElseThrow().pods().get(0);
    assertEquals(new Pod("etcd-0", pod.uid(), true, true, true, false), pod);

    String budget = "/apis/policy/v1/namespaces/shop/poddisruptionbudgets/etcd/status";
    patch(budget, "{status: {observedGeneration: 1, disruptionsAllowed: 0}}");
    assertRefused("disruption budget", () -> sets.evict(query, pod));
    patch(budget, "{status: {disruptionsAllowed: 2}}");
    assertRefused(
        "(409", () -> sets.evict(query, new Pod("etcd-0", "former", true, true, true, false)));
    assertRefused("(403", () -> sets.evict(query, new Pod("other", "", true, true, true, false)));
    sets.evict(query, pod);
    assertTrue(sets.read(query).orElseThrow().pods().get(0).terminating());
    sets.stop();
  }

  private static void assertRefused(String part, Executable call) {
    String message = assertThrows(E2dException.class, call).getMessage();
    assertTrue(message.contains(part), message);
  }

  private static void patch(String path, String yaml) throws E2dException {
    server.must("PATCH", path, GSON.toJson(new Yaml().<Object>load(yaml)));
  }

  private static Set<String> hosts(KubernetesPods provider, Map<String, String> matches)
      throws E2dException {
    return provider
        .discover(new DiscoveryProvider.Query(matches, 7980, Duration.ofSeconds(60)))
        .peers()
        .stream()
        .map(HostPort::host)
        .collect(Collectors.toSet());
  }

  private static String running(String address) {
    return GSON.toJson(Map.of("status", Map.of("phase", "Running", "podIP", address)));
  }

  /** As the controller of the set and the scheduler do. */
  private static void create(String name) throws E2dException {
    JsonObject pod = set.getAsJsonObject("spec").getAsJsonObject("template").deepCopy();
    pod.getAsJsonObject("metadata").addProperty("name", name);
    JsonObject spec = pod.getAsJsonObject("spec");
    spec.addProperty("hostname", name);
    spec.addProperty("nodeName", "machine");
    spec.add("subdomain", set.getAsJsonObject("spec").get("serviceName"));
    spec.getAsJsonArray("volumes")
        .add(
            GSON.toJsonTree(
                Map.of(
                    "name", "data", "persistentVolumeClaim", Map.of("claimName", "data-" + name))));
    server.must("POST", SHOP + "/pods", pod.toString());
  }
}
