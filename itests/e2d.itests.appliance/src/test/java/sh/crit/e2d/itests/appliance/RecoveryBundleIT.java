package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Pki;
import sh.crit.e2d.itests.harness.Ports;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * A cluster and its store are destroyed, and a recovery bundle brings it back at other addresses.
 * It has one member before and three afterwards: bootstrap three twice would double the time.
 */
@Tag("long")
@Slots(Slots.CLUSTER)
class RecoveryBundleIT {
  private static final String OLD_HOST = "127.0.0.1";
  private static final List<String> NEW_HOSTS = List.of("127.0.0.4", "127.0.0.5", "127.0.0.6");

  @TempDir Path dir;
  private final List<Node> nodes = new ArrayList<>();
  private Ports ports;

  @AfterEach
  void close() {
    nodes.forEach(Node::close);
  }

  @Test
  void restoresAtOtherAddresses() throws Exception {
    ports = Ports.free(Stream.concat(Stream.of(OLD_HOST), NEW_HOSTS.stream()).toList());
    Node first = found();
    etcdctl(first, "put", "early", "in the backup");
    first.awaitFirstBackup();
    first.awaitSuccess("snapshot");
    Path scheduled = awaitScheduled();
    etcdctl(first, "put", "late", "in the changes");
    etcdctl(first, "del", "early");
    JsonObject before = content(first);
    long revision = before.getAsJsonObject("header").get("revision").getAsLong();
    await("the changes to be stored")
        .until(() -> first.ask("snapshot", "status").out().contains("up to revision " + revision));
    Path byHand = dir.resolve("by-hand.tar.gpg");
    JsonObject made = first.e2d("bundle", byHand.toString(), "-o", "json").json();
    assertEquals(revision, made.get("revision").getAsLong());
    assertFalse(
        made.get("backup").getAsString().contains("-" + revision + "-"), "changes follow it");

    first.powerOff();
    Trees.delete(dir.resolve("old"));
    // One machine gets the older bundle, and the newest state wins.
    List<Node> restored =
        NEW_HOSTS.stream()
            .map(host -> restore(host, host.equals(NEW_HOSTS.get(0)) ? scheduled : byHand))
            .toList();
    nodes.addAll(restored);
    restored.forEach(Node::run);
    restored.forEach(node -> node.awaitServing(3));

    for (Node node : restored) {
      assertEquals(before.get("kvs"), content(node).get("kvs"));
    }
    assertTrue(Files.readString(restored.get(0).config()).contains("token: from-the-environment"));
  }

  private Node found() throws IOException {
    Path old = dir.resolve("old");
    Pki.create(old.resolve("pki"));
    for (String name : List.of("ca.crt", "client.crt", "client.key")) {
      Files.copy(old.resolve("pki").resolve(name), dir.resolve(name));
    }
    Files.writeString(dir.resolve("passphrase"), "only the operator knows\n");
    String settings =
        """
        caCert: ../pki/ca.crt
        caKey: ../pki/ca.key
        snapshot: {file: "%s", interval: 1h, deltaInterval: 200ms, encryption: true}
        """
            .formatted(old.resolve("store/etcd").toUri());
    Node node = Node.of(old.resolve("node"), new Loopback(OLD_HOST, ports), settings);
    node.environment(
        Map.of(
            "E2D_CLUSTER_TOKEN",
            "from-the-environment",
            "E2D_BUNDLE_URL",
            dir.resolve("second").toUri().toString(),
            "E2D_BUNDLE_PASSPHRASE_FILE",
            dir.resolve("passphrase").toString()));
    nodes.add(node);
    node.run();
    node.awaitServing(1);
    return node;
  }

  private Path awaitScheduled() {
    return await("a bundle by schedule")
        .ignoreException(NoSuchFileException.class)
        .until(
            () -> {
              try (Stream<Path> all = Files.list(dir.resolve("second"))) {
                return all.filter(file -> file.toString().endsWith(".tar.gpg")).findFirst();
              }
            },
            Optional::isPresent)
        .orElseThrow();
  }

  private Node restore(String host, Path bundle) {
    Node node = Node.of(dir.resolve(host), new Loopback(host, ports), "");
    assertDoesNotThrow(() -> Files.delete(node.config()));
    String said =
        node.e2d(
                "restore",
                "--bundle",
                bundle.toString(),
                "--passphrase-file",
                dir.resolve("passphrase").toString(),
                "--host",
                host,
                "--peers",
                String.join(",", NEW_HOSTS),
                "--data-dir",
                node.dataDir().toString())
            .orFail();
    assertTrue(said.contains("the old cluster is gone"), said);
    node.environment(Map.of("E2D_REQUIRED_CLUSTER_SIZE", "3"));
    return node;
  }

  /** All keys after those of e2d. */
  private JsonObject content(Node node) {
    return JsonParser.parseString(etcdctl(node, "get", "a", "--from-key", "-w", "json"))
        .getAsJsonObject();
  }

  /** With the certificate that the client had before the loss. */
  private String etcdctl(Node node, String... arguments) {
    return new Pki(dir).etcdctl(node, arguments).orFail();
  }
}
