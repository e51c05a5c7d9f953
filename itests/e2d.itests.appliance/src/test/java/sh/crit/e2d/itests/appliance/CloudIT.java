package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.testkit.cloud.FakeAws;
import sh.crit.e2d.testkit.cloud.FakeDigitalOcean;
import sh.crit.e2d.testkit.slots.Slots;

/** Clusters whose nodes find each other only through a cloud's API. */
@Tag("long")
@Slots(Slots.CLUSTER)
class CloudIT {
  private static final List<String> HOSTS =
      List.of("127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4");
  private static final String SIZE =
      "requiredClusterSize: 3%nhealthCheckInterval: 2s%nhealthCheckTimeout: 6s%n".formatted();

  @TempDir Path dir;

  private final Ports ports = Ports.free(HOSTS);
  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void end() {
    nodes.forEach(Node::close);
  }

  private Node start(String host, String discovery, Map<String, String> environment) {
    Node node =
        Node.of(dir.resolve(host), new Loopback(host, ports), SIZE + "discovery: " + discovery);
    node.environment(environment);
    nodes.add(node);
    node.run();
    return node;
  }

  /** Nothing is configured but the type: the instance says who it is, where, and who asks. */
  private Node inGroup(FakeAws cloud, String host) {
    return start(
        host,
        "{type: aws/autoscaling-group}",
        Map.of(
            "AWS_ENDPOINT_URL", cloud.url().toString(),
            "AWS_EC2_METADATA_SERVICE_ENDPOINT", cloud.url().toString()));
  }

  /** As in Kubernetes, where the token of a service account is exchanged for a role. */
  private Node withWebIdentity(FakeAws cloud, String host) throws IOException {
    return start(
        host,
        "{type: aws/tags, matches: {Name: 'etcd, of a=b', Email: admin@example.com}}",
        Map.of(
            "AWS_ENDPOINT_URL",
            cloud.url().toString(),
            "AWS_REGION",
            cloud.region,
            "AWS_EC2_METADATA_DISABLED",
            "true",
            "AWS_ROLE_ARN",
            "arn:aws:iam::123456789012:role/finds-peers",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            Files.writeString(dir.resolve("token"), "the-web-token").toString()));
  }

  private Node droplet(FakeDigitalOcean cloud, String host) {
    return start(
        host,
        "{type: digitalocean/tags, matches: {etcd: ''}}",
        Map.of("E2D_DO_ACCESS_TOKEN", FakeDigitalOcean.TOKEN, "DIGITALOCEAN_API_URL", cloud.url()));
  }

  /**
   * One cluster shows all types: each node has one of its own, and has to find the others with it.
   */
  @Test
  void nodesFindEachOtherAndOneThatIsTerminatedIsReplaced() throws IOException {
    try (FakeAws aws = new FakeAws();
        FakeDigitalOcean ocean = new FakeDigitalOcean()) {
      makeInstances(aws, ocean);
      Node first = inGroup(aws, HOSTS.get(0));
      withWebIdentity(aws, HOSTS.get(1));
      Node gone = droplet(ocean, HOSTS.get(2));
      nodes.forEach(node -> node.awaitServing(3));
      first.put("kept", "through everything");
      assertEquals(Set.of("ASIAMACHINEEXAMPLE", "ASIASTSEXAMPLE"), Set.copyOf(aws.signers));
      assertEquals(1, aws.stsCalls.size(), "one session for the one that needs it");
      nodes.forEach(node -> assertEquals(gossip(HOSTS.subList(0, 3)), peers(node)));

      replaceTheThird(aws, ocean);
      nodes.remove(gone);
      assertEquals(0, gone.stop().exit());
      gone.close();
      Node fresh = droplet(ocean, HOSTS.get(3));

      nodes.forEach(node -> node.awaitServing(3));
      assertEquals("through everything", fresh.get("kept"));
      Set<String> expected = new TreeSet<>();
      nodes.forEach(node -> expected.add(node.peerUrl()));
      assertEquals(expected, members(fresh));
      Set<String> now = gossip(List.of(HOSTS.get(0), HOSTS.get(1), HOSTS.get(3)));
      assertEquals(now, peers(fresh));
      assertEquals(now, peers(first));
      String answer = first.e2d("discover").orFail();
      assertTrue(answer.contains("its state is shutting-down"), answer);
      String advice = first.e2d("doctor", "-o", "json").out();
      assertTrue(advice.contains("has no launch hook for e2d"), advice);
    }
  }

  private static void makeInstances(FakeAws aws, FakeDigitalOcean ocean) {
    for (String host : HOSTS.subList(0, 3)) {
      aws.add(host, Map.of("Name", "etcd, of a=b", "Email", "admin@example.com"));
      ocean.add(host, "etcd");
    }
    inService(aws);
    aws.metadata.instanceId = aws.machines.get(0).id;
    aws.metadata.region = aws.region;
    aws.metadata.role = "finds-peers";
  }

  /** Others have taken over before the node goes. */
  private static void replaceTheThird(FakeAws aws, FakeDigitalOcean ocean) {
    aws.machines.get(2).lifecycle = "Terminating:Wait";
    aws.machines.get(2).state = "shutting-down";
    aws.add(HOSTS.get(3), Map.of());
    inService(aws);
    ocean.droplets.remove(2);
    ocean.add(HOSTS.get(3), "etcd");
  }

  private static void inService(FakeAws cloud) {
    cloud.groups.put("etcd", cloud.machines.stream().map(machine -> machine.id).toList());
  }

  private Set<String> gossip(List<String> hosts) {
    Set<String> addresses = new TreeSet<>();
    hosts.forEach(host -> addresses.add(host + ":" + ports.gossip()));
    return addresses;
  }

  /** Whom a node finds when it asks now. */
  private static Set<String> peers(Node node) {
    JsonObject found = node.ask("discover").json();
    Set<String> peers = new TreeSet<>();
    found.getAsJsonArray("peers").forEach(peer -> peers.add(peer.getAsString()));
    return peers;
  }

  private static Set<String> members(Node asked) {
    Set<String> urls = new TreeSet<>();
    for (JsonElement member : asked.members()) {
      urls.add(member.getAsJsonObject().get("peerUrl").getAsString());
    }
    return urls;
  }

  @Test
  void reportsMissingSettingsAtTheStart() {
    Node node = start(HOSTS.get(0), "{type: digitalocean/tags}", Map.of());

    assertEquals(2, node.awaitExit());
    assertTrue(node.log().contains("set DIGITALOCEAN_ACCESS_TOKEN"), node.log());
    assertTrue(node.log().contains("at least one name to match"), node.log());
  }
}
