package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Three nodes that lost everything come back from the newest backup, by themselves; {@link
 * LostDiskIT} and {@link ForeignBackupIT} do so with each store and form. What one case restores is
 * what the next one loses, and each case gives a new store while the nodes run: to bootstrap a
 * cluster for each would take longer than all.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
@Slots(Slots.CLUSTER)
class RestoreIT {
  private static final String ROOT = "--user=root:secret";

  /** A node keeps the encryption of an earlier case unless it is turned off. */
  private static final String PLAIN_CHANGES = ", deltaInterval: 200ms, encryption: false";

  private Path dir;
  private Path store;
  private LostCluster cluster;
  private String settings;
  private int cases;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    dir = temporary;
    GoBackup.makeCa(dir);
  }

  @AfterAll
  void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Returns a running cluster with backups in a directory of this test alone. */
  private void readyWithFiles(String form) throws Exception {
    store = Files.createDirectories(dir.resolve("store" + cases));
    ready(store.toUri().toString(), form);
  }

  /** Bootstraps a new cluster if the previous test has failed. */
  private void ready(String folder, String form) throws Exception {
    String name = "etcd.snapshot." + cases++;
    settings =
        "caCert: %s%ncaKey: %s%ncertLife: 0%nsnapshot: {file: \"%s\", interval: 1h%s}%n"
            .formatted(dir.resolve("ca.crt"), dir.resolve("ca.key"), folder + name, form);
    if (cluster != null && !cluster.sound()) {
      cluster.close();
      cluster = null;
    }
    if (cluster == null) {
      cluster = new LostCluster(new ThreeNodes(Files.createTempDirectory(dir, "nodes"), settings));
      cluster.form();
    } else {
      cluster.configure(settings);
    }
    cluster.backupsAre(name + ".");
  }

  private static void lease(Node node, String key, int seconds) {
    String granted = node.etcdctl("lease", "grant", Integer.toString(seconds)).orFail();
    node.etcdctl("put", "--lease=" + granted.split(" ", 3)[1], key, "held").orFail();
  }

  /** Afterwards, all leases of this length in earlier backups have run out. */
  private static void awaitEndOfANewLease(Node node, int seconds) {
    String id = node.etcdctl("lease", "grant", Integer.toString(seconds)).orFail().split(" ", 3)[1];
    await("the lease to run out")
        .until(() -> node.etcdctl("lease", "timetolive", id).out().contains("already expired"));
  }

  private static List<String> withoutLock(String content) {
    String lock = Base64.getEncoder().encodeToString("lock".getBytes(StandardCharsets.UTF_8));
    return content.lines().filter(line -> !line.contains('"' + lock + '"')).toList();
  }

  /** Each node has the backups that it made itself, only one of them led, and all are late. */
  @Test
  void restoresFromTheDiskOfThePreviousLeader() throws Exception {
    Path disks = dir.resolve("disks");
    for (String host : ThreeNodes.HOSTS) {
      Files.createDirectories(disks.resolve(host));
    }
    ready(disks.toUri() + ThreeNodes.OWN_HOST + "/", ", compression: true, encryption: false");
    Node node = cluster.first();
    lease(node, "lasting", 36_000);
    lease(node, "lock", 10);
    String before = cluster.fillAndBackUp();
    String id = cluster.clusterId();

    awaitEndOfANewLease(node, 10);
    cluster.loseAll();
    runBeforeTheStoreIsThere(disks);

    assertEquals(withoutLock(before), withoutLock(cluster.content()));
    assertEquals("", node.get("lock"), "whoever held it has to ask for it again");
    assertEquals("held", node.get("lasting"));
    assertNotEquals(id, cluster.clusterId());
    assertEquals(1, cluster.hashes().size(), "all members hold the same");
    String marker = cluster.first().get("/_e2d/snapshot");
    assertTrue(marker.contains("\"cluster\":\"" + id + "\""), marker);
    assertEquals("", cluster.first().get("/_e2d/volatile"), "what was volatile is gone");
    cluster.backUp();
    cluster.passed();
  }

  private void runBeforeTheStoreIsThere(Path folder) throws IOException {
    Path away = Files.move(folder, dir.resolve("away"));
    List<Node> nodes = cluster.nodes().all();
    nodes.forEach(Node::run);
    for (Node node : nodes) {
      JsonObject status =
          node.awaitStatus("to wait for the store", s -> waits(s).contains("the backup store"));
      assertEquals("waiting", status.get("state").getAsString());
      assertTrue(node.etcd().isEmpty(), "nothing is bootstrapped without the store");
    }
    Files.move(away, folder);
    nodes.forEach(node -> node.awaitServing(3));
  }

  /**
   * What a node remembers of its cluster does not keep it from a restore; neither does it that
   * others deleted old backups while the cluster was healthy, as a bucket's lifecycle rule does.
   */
  @Test
  void restoresWhenOnlyTheMembersDataIsLost() throws Exception {
    readyWithFiles(", encryption: true");
    assertNotEquals("none", cluster.backUp().get("encryption").getAsString());
    Trees.empty(store);
    String before = cluster.fillAndBackUp();

    cluster.loseMembers();
    cluster.runAndServe();

    assertEquals(before, cluster.content());
    cluster.passed();
  }

  /** It is not encrypted as backups have to be here, so the nodes wait for an operation. */
  @Test
  void restoresAZippedSnapshotOfAFullDatabaseWithUsers() throws Exception {
    readyWithFiles(", encryption: true");
    String before = cluster.fillAndBackUp();
    Path saved = saveFullWithUsers();
    cluster.loseAll();
    Trees.empty(store);
    try (OutputStream file = Files.newOutputStream(store.resolve("etcd.snapshot." + (cases - 1)));
        ZipOutputStream out = new ZipOutputStream(file)) {
      out.putNextEntry(new ZipEntry("etcd-snapshot-server-1-1764547200"));
      Files.copy(saved, out);
    }
    List<Node> nodes = cluster.nodes().all();
    for (Node node : nodes) {
      node.environment(Map.of("E2D_ETCD_USER", "root", "E2D_ETCD_PASSWORD", "secret"));
      node.run();
    }
    nodes.forEach(n -> n.awaitStatus("to ask for an order", s -> waits(s).contains("e2d restore")));

    // Each order returns when its node serves.
    nodes.stream()
        .map(n ->
            CompletableFuture.runAsync(() -> restoreUnlessBegun(n), t -> new Thread(t).start()))
        .toList()
        .forEach(CompletableFuture::join);

    nodes.forEach(n -> n.awaitServing(3));
    assertNotEquals(0, cluster.first().etcdctl("get", "key1").exit(), "strangers are refused");
    cluster.first().etcdctl("put", "/_e2d/written", "without the alarm", ROOT).orFail();
    cluster.first().etcdctl("auth", "disable", ROOT).orFail();
    nodes.forEach(n -> assertEquals(before, Content.of(n)));
    nodes.forEach(n -> n.environment(Map.of()));
    cluster.passed();
  }

  private Path saveFullWithUsers() throws Exception {
    cluster.nodes().all().forEach(n -> n.e2d("pause").orFail());
    Node node = cluster.first();
    Content.raiseAlarm(node);
    node.etcdctl("user", "add", "root:secret").orFail();
    node.etcdctl("user", "grant-role", "root", "root").orFail();
    node.etcdctl("auth", "enable").orFail();
    Path saved = dir.resolve("saved.db");
    node.etcdctl("snapshot", "save", saved.toString(), ROOT).orFail();
    return saved;
  }

  /** After healthCheckTimeout one order is enough, and a late one is not needed. */
  private static void restoreUnlessBegun(Node node) {
    Commands.Result plan = node.ask("restore", "newest");
    if (plan.exit() == 0 && plan.out().contains("not encrypted")) {
      node.e2d("restore", "newest", "--confirm", plan.json().get("planId").getAsString());
    }
  }

  /**
   * The operator's mistake is undone by a return to a revision between two backups, and the
   * replaced data is moved aside.
   */
  @Test
  void aRunningClusterGoesBackWhenTheOperatorSaysSo() throws Exception {
    readyWithFiles(PLAIN_CHANGES);
    cluster.fillAndBackUp();
    String base = cluster.backups().get(0).getAsJsonObject().get("id").getAsString();
    cluster.first().put("meant", "and not of a backup");
    String before = cluster.content();
    String backup = base + "@" + Content.revision(cluster.first());
    String id = cluster.clusterId();
    Node node = cluster.nodes().all().get(1);
    String planId = awaitPlan(node, backup);
    String time = Instant.now().toString();
    cluster.first().put("mistake", "written by mistake");
    awaitPlan(node, base + "@" + Content.revision(cluster.first()));

    JsonObject plan = node.e2d("restore", "--at", time, "-o", "json").json();
    assertFalse(plan.get("done").getAsBoolean());
    assertEquals(planId, plan.get("planId").getAsString(), "the same state by time");
    assertEquals(1, node.e2d("restore", backup, "--confirm", "0" + planId).exit());
    assertEquals(id, cluster.clusterId(), "neither a plan nor a wrong ID changes anything");
    node.e2d("restore", "--at", time, "--confirm", planId).orFail();

    for (Node each : cluster.nodes().all()) {
      each.awaitStatus(
          "to serve another cluster", s -> !cluster(s).isEmpty() && !cluster(s).equals(id));
      each.awaitServing(3);
    }
    assertEquals(before, cluster.content());
    assertEquals(1, cluster.hashes().size());
    assertEquals("", cluster.first().get("mistake"));
    assertTrue(cluster.first().get("/_e2d/snapshot").contains(backup));
    for (Node each : cluster.nodes().all()) {
      try (Stream<Path> aside = Files.list(each.files().home().resolve("aside"))) {
        assertTrue(aside.anyMatch(p -> p.getFileName().toString().contains("made-way")));
      }
    }
    cluster.first().put("afterwards", "continues");
    cluster.first().e2d("snapshot").orFail();
    assertEquals(
        Content.revision(cluster.first()),
        cluster.backups().get(0).getAsJsonObject().get("revision").getAsLong());
    cluster.passed();
  }

  /** Only the node that has the order reads the backup; the others receive it from that one. */
  @Test
  void aBackupFromBeforeTheEncryptionIsRestoredByOneOrder() throws Exception {
    readyWithFiles(PLAIN_CHANGES);
    cluster.fillAndBackUp();
    String base = cluster.backups().get(0).getAsJsonObject().get("id").getAsString();
    Node node = cluster.nodes().all().get(1);
    node.put("plain", "change");
    String before = cluster.content();
    String backup = base + "@" + Content.revision(node);
    awaitPlan(node, backup);
    cluster.configure(settings.replace("encryption: false", "encryption: true"));
    for (Node each : cluster.nodes().all()) {
      await().until(() -> each.ask("restore", backup).out().contains("is not encrypted"));
    }
    node.put("mistake", "written by mistake");
    String id = cluster.clusterId();

    node.e2d("restore", backup, "--confirm", awaitPlan(node, backup)).orFail();

    for (Node each : cluster.nodes().all()) {
      each.awaitStatus(
          "to serve another cluster", s -> !cluster(s).isEmpty() && !cluster(s).equals(id));
      each.awaitServing(3);
    }
    assertEquals(before, cluster.content());
    assertNotEquals("none", cluster.backUp().get("encryption").getAsString());
    cluster.passed();
  }

  /** The backup right after that restore is the one that the next restore uses. */
  @Test
  void changesThatCannotBeAppliedAreLeftOutByOneOrder() throws Exception {
    readyWithFiles(PLAIN_CHANGES);
    Node node = cluster.nodes().all().get(2);
    node.put("doomed-1", "stays");
    cluster.fillAndBackUp();
    String base = cluster.backups().get(0).getAsJsonObject().get("id").getAsString();
    node.put("after", "the backup");
    String before = cluster.content();
    String works = base + "@" + Content.revision(node);
    awaitPlan(node, works);
    node.etcdctl("del", "doomed-1").orFail();
    awaitPlan(node, base + "@" + Content.revision(node));
    cluster.loseAll();
    renameInLastChunk(base, "doomed-1", "doomed-2");

    cluster.nodes().all().forEach(Node::run);
    for (Node each : cluster.nodes().all()) {
      each.awaitStatus(
          "to wait for a restore command",
          s ->
              waits(s).contains("e2d restore " + works)
                  && s.get("state").getAsString().equals("waiting"));
    }
    node.e2d("restore", works, "--confirm", awaitPlan(node, works)).orFail();

    cluster.nodes().all().forEach(n -> n.awaitServing(3));
    assertEquals(before, cluster.content());
    String made = cluster.backUp().get("id").getAsString();
    assertTrue(
        node.ask("restore", "--to", dir.resolve("newest").toString())
            .json()
            .toString()
            .contains(made));
    cluster.passed();
  }

  /** Leaves the chunk intact, with the checksum at its end. */
  private void renameInLastChunk(String backup, String key, String other) throws Exception {
    Path chunk;
    try (Stream<Path> all = Files.walk(store)) {
      chunk =
          all.filter(
                  file -> file.getParent().endsWith(backup) && file.toString().endsWith(".delta"))
              .max(Comparator.naturalOrder())
              .orElseThrow();
    }
    byte[] bytes;
    try (InputStream in = new GZIPInputStream(Files.newInputStream(chunk))) {
      String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      assertTrue(text.contains(key));
      bytes = text.replace(key, other).getBytes(StandardCharsets.ISO_8859_1);
    }
    MessageDigest sum = MessageDigest.getInstance("SHA-256");
    int length = bytes.length - sum.getDigestLength();
    sum.update(bytes, 0, length);
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(chunk))) {
      out.write(bytes, 0, length);
      out.write(sum.digest());
    }
  }

  /** Returns the ID of the plan to return there, after the changes up to there are stored. */
  private static String awaitPlan(Node node, String backup) {
    Commands.Result plan = node.awaitSuccess("restore", backup);
    return plan.json().get("planId").getAsString();
  }

  private static String cluster(JsonObject status) {
    return status.get("clusterId").getAsString();
  }

  private static String waits(JsonObject status) {
    return status.getAsJsonArray("waitingFor").toString();
  }
}
