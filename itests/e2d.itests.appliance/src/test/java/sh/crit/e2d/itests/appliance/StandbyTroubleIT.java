package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.testkit.slots.Slots;

/** Clusters of one with folders as stores: what goes wrong between a primary and its standbys. */
@Tag("long")
@Slots(Slots.CLUSTER)
class StandbyTroubleIT {

  @TempDir Path dir;

  private final List<Node> nodes = new ArrayList<>();
  private Map<String, String> environment = Map.of();

  @AfterEach
  void end() {
    nodes.forEach(Node::close);
  }

  private String store(String name) {
    return dir.resolve("stores").resolve(name).resolve("etcd").toUri().toString();
  }

  private Node run(String name, String more) throws IOException {
    Files.createDirectories(dir.resolve("stores").resolve(name));
    String settings =
        "snapshot: {file: '%s', interval: 1h, deltaInterval: 200ms}%n%s"
            .formatted(store(name), more);
    Node node = Node.of(dir.resolve(name), Loopback.free(), settings);
    nodes.add(node);
    node.environment(environment);
    node.run();
    return node;
  }

  private static void awaitValue(Node node, String key, String value) {
    await(key + " to be " + value).ignoreExceptions().until(() -> node.get(key).equals(value));
  }

  private static void assertRefused(Commands.Result result, String words) {
    String said = result.out() + result.err();
    assertNotEquals(0, result.exit(), said);
    assertTrue(said.contains(words), said);
  }

  @Test
  void oneOfTwoStandbysTakesOverAndThePrimaryComesBackFenced() throws Exception {
    Node primary = run("a", "");
    Node standby = run("b", "follow: " + store("a"));
    Node other = run("c", "follow: " + store("a"));
    primary.awaitServing(1);
    primary.ask("snapshot").orFail();
    primary.put("gone", "deleted only on the primary");
    awaitValue(standby, "gone", "deleted only on the primary");
    Operations.awaitRole(primary, "primary", part -> true);
    String lease = primary.etcdctl("lease", "grant", "30").orFail().split(" ", -1)[1];
    primary.etcdctl("put", "lock", "of the old region", "--lease", lease).orFail();
    awaitValue(standby, "lock", "of the old region");
    primary.killJvm();
    primary.put("lost", "never stored");
    primary.etcdctl("del", "gone").orFail();
    primary.killEtcd();

    JsonObject rival = Operations.awaitPlan(other, "maximum data loss", "takeover", "--force");
    Operations.carryOut(standby, "maximum data loss", "takeover", "--force");

    standby.put("new", "primary");
    assertEquals("", standby.get("lock"));
    String id = rival.get("planId").getAsString();
    Operations.awaitRefusal(other, "is the primary now", "takeover", "--force", "--confirm", id);
    assertRefused(other.etcdctl("put", "no", "way"), "this cluster is read-only");
    other.close();
    comesBackFenced(primary);
    followsAndListsWhatOnlyItHad(primary, standby);
  }

  private static void comesBackFenced(Node primary) throws IOException {
    primary.run();
    await("the former primary to refuse")
        .pollInterval(Duration.ofMillis(100))
        .until(() -> {
          Commands.Result put = primary.etcdctl("--command-timeout=1s", "put", "two", "primaries");
          assertNotEquals(0, put.exit(), "it took a write");
          return put.err().contains("this cluster is read-only");
        });
    Operations.awaitProblem(primary, "fenced", "has taken over");
    Path secret = primary.files().home().resolve("secret");
    Files.writeString(
        Files.createFile(secret, Permissions.OWNER_FILE), "a passphrase that is long enough");
    Operations.awaitRefusal(
        primary,
        "create the bundle on the primary",
        "bundle",
        secret + ".gpg",
        "--passphrase-file",
        "" + secret);
  }

  private static void followsAndListsWhatOnlyItHad(Node previous, Node successor)
      throws IOException {
    Operations.carryOut(previous, "lost", "follow");

    try (Stream<Path> files = Files.list(previous.files().home())) {
      Path list = files.filter(file -> file.toString().endsWith(".jsonl")).findAny().orElseThrow();
      assertEquals(
          List.of(
              "{\"key\":\"lost\",\"value\":\"never stored\"}",
              "{\"key\":\"gone\",\"deleted\":true}"),
          Files.readAllLines(list).stream().filter(line -> !line.contains("lock")).toList());
    }
    successor.put("new", "followed");
    awaitValue(previous, "new", "followed");
    assertEquals("", previous.get("lost"));
  }

  @Test
  void aNewStandbyAsksItsPrimaryAndKeepsSpaceUnderTheSameQuota() throws Exception {
    environment = Map.of("E2D_ETCD_FLAGS", "quota-backend-bytes=" + (16 << 20));
    Node primary = run("a", "");
    primary.awaitServing(1);
    primary.awaitFirstBackup();
    Node standby = run("b", "follow: " + store("a"));

    JsonObject first = Operations.awaitPlan(standby, "planId", "takeover");
    assertTrue(first.toString().contains("no write is lost"), first.toString());

    try (GrpcClient client = new GrpcClient(primary, Access.OPEN)) {
      for (int i = 1; i <= 100; i++) {
        long revision = client.put("large", "x".repeat(400_000), 0);
        if (i % 10 == 0) {
          primary.etcdctl("compact", "--physical", "" + (revision - 5)).orFail();
        }
      }
    }
    primary.put("last", "write");
    awaitValue(standby, "last", "write");
    assertEquals("", standby.etcdctl("alarm", "list").orFail().strip());
    Operations.carryOut(standby, "no write is lost", "takeover");
    standby.put("new", "primary");
  }

  @Test
  void aHoleOrAWriteStopsTheStandbyUntilItStartsOver() throws Exception {
    Node primary = run("a", "");
    Node standby = run("b", "follow: " + store("a"));
    primary.awaitServing(1);
    primary.awaitFirstBackup();
    primary.put("key", "1");
    awaitValue(standby, "key", "1");
    Operations.awaitFollowing(standby);
    servesPagesAndReadsOnly(standby);
    standby.killJvm();
    Path hole = chunkOf(primary, "2");
    var _ = chunkOf(primary, "3");
    primary.killJvm();
    // Not earlier: a primary that finds its last chunk missing writes it again.
    Files.delete(hole);

    standby.run();
    Operations.awaitFollowing(standby);
    Operations.awaitRefusal(standby, "are missing or cannot be read", "takeover");
    assertEquals("1", standby.get("key"));
    primary.run();
    awaitValue(standby, "key", "3");

    Operations.awaitFollowing(standby);
    writeAtPrivatePort(standby);
    Operations.awaitProblem(standby, "standby", "was written to, at key «smuggled»");
    Operations.awaitRefusal(standby, "was written to", "takeover");
    Operations.carryOut(standby, "moves its data aside", "follow");
    primary.put("key", "4");
    awaitValue(standby, "key", "4");
    assertEquals("", standby.get("smuggled"));
  }

  private static void servesPagesAndReadsOnly(Node standby) throws Exception {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    HttpRequest health =
        HttpRequest.newBuilder(URI.create(standby.clientUrl() + "/health")).build();
    assertTrue(client.send(health, HttpResponse.BodyHandlers.ofString()).body().contains("true"));
    assertRefused(standby.etcdctl("del", "key"), "this cluster is read-only");
    String own = Operations.plan(standby, "snapshot").get("id").getAsString();
    assertRefused(standby.ask("restore", own), "this cluster is a standby");
  }

  /** Writes a value, and returns the chunk that it is stored in. */
  private Path chunkOf(Node primary, String value) {
    Set<Path> before = await().ignoreExceptions().until(this::chunks, any -> true);
    primary.put("key", value);
    return await()
        .ignoreExceptions()
        .until(
            () -> chunks().stream().filter(chunk -> !before.contains(chunk)).findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private Set<Path> chunks() throws IOException {
    try (Stream<Path> all = Files.walk(dir.resolve("stores/a/etcd.deltas"))) {
      return all.filter(file -> file.getFileName().toString().matches("\\d+-\\d+\\.delta"))
          .collect(Collectors.toSet());
    }
  }

  /** As only somebody can who reads the node's data directory. */
  private static void writeAtPrivatePort(Node standby) throws IOException {
    long pid = standby.etcd().orElseThrow().pid();
    Matcher url =
        Pattern.compile("--listen-client-urls=([^\0]+)")
            .matcher(Files.readString(Path.of("/proc/" + pid + "/cmdline")));
    assertTrue(url.find());
    Path keys = standby.files().readOnly();
    Commands.attempt(
            List.of(
                Distribution.etcd("etcdctl"),
                "--endpoints=" + url.group(1),
                "--command-timeout=20s",
                "--cacert=" + keys.resolve("own.crt"),
                "--cert=" + keys.resolve("own.crt"),
                "--key=" + keys.resolve("own.key"),
                "put",
                "smuggled",
                "in"))
        .orFail();
  }
}
