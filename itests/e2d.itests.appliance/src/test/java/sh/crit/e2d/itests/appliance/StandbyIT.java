package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonObject;
import io.etcd.jetcd.api.WatchResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Pki;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.testkit.cloud.RealS3;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * Two clusters of three with a real S3 server between them: following under load, a planned
 * failover, and the way back. {@code itests/benchmarks/standby} runs it with more load, and prints
 * its figures.
 */
@Tag("long")
@Slots(2 * Slots.CLUSTER)
class StandbyIT {

  private static final int RATE = Integer.getInteger("e2d.standby.rate", 50);
  private static final int SECONDS = Integer.getInteger("e2d.standby.seconds", 5);
  private static final int WARMUP_SECONDS = Integer.getInteger("e2d.standby.warmup", 0);
  private static final boolean PLAIN = Boolean.getBoolean("e2d.standby.plain");
  private static final String FIGURES = System.getProperty("e2d.standby.figures", "");

  @TempDir Path dir;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<String> figures = new ArrayList<>();
  private Access access = Access.OPEN;
  private ThreeNodes east;
  private ThreeNodes west;
  private final Map<Node, GrpcClient> clients = new HashMap<>();
  private GrpcClient first;
  private GrpcClient second;

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }

  @AfterEach
  void end() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    if (!FIGURES.isEmpty()) {
      Files.write(Path.of(FIGURES), figures);
    }
  }

  @Test
  void followsUnderLoadTakesOverWithoutLossAndHandsBack() throws Exception {
    start();
    long lease = followsKeysAndLeases();
    long listed = first.list().getHeader().getRevision();

    Map<String, Long> acknowledged = takesOverUnderLoad();

    assertTrue(keys(second).containsAll(acknowledged.keySet()), "an acknowledged write is lost");
    second.deleteAll("first write");
    east.all().forEach(node -> Operations.awaitProblem(node, "fenced", "has taken over"));
    awaitAll(east, StandbyIT::isReadOnly);
    awaitSame();
    assertEquals(600, second.granted(lease));
    clientMustListAgain(listed, Collections.max(acknowledged.values()));
    handsBack();
  }

  private void start() throws Exception {
    Files.createDirectories(dir.resolve("s3/east"));
    Files.createDirectories(dir.resolve("s3/west"));
    RealS3 s3 = open(new RealS3(dir.resolve("s3"), dir.resolve("s3.log")));
    String tls = "";
    if (!PLAIN) {
      Pki pki = Pki.create(dir.resolve("pki"));
      access = pki.access();
      tls = pki.settings();
    }
    String store =
        "snapshot: {file: 's3://%%s/etcd', deltaInterval: 1s, interval: 1m, encryption: %s,"
                .formatted(!PLAIN)
            + " s3: {endpoint: '%s', region: us-east-1, pathStyle: true}}%n"
                .formatted(s3.endpoint());
    east = open(new ThreeNodes(dir.resolve("east"), tls + store.formatted("east")));
    west =
        open(
            new ThreeNodes(
                dir.resolve("west"), tls + store.formatted("west") + "follow: s3://east/etcd"));
    first = run(east);
    first.put("kept", "from the first backup", 0);
    east.all().get(0).ask("snapshot").orFail();
    second = run(west);
    first.put("kept", "from a later backup", 0);
    east.all().get(0).ask("snapshot").orFail();
    west.all().forEach(Operations::awaitFollowing);
  }

  /** Returns a client of the first node, when all serve. */
  private GrpcClient run(ThreeNodes cluster) throws Exception {
    Map<String, String> environment = new HashMap<>(RealS3.ENVIRONMENT);
    if (FIGURES.isEmpty()) {
      // The clients repeat no call, so a stall of a busy machine must not cause an election.
      environment.put("E2D_ETCD_FLAGS", "election-timeout=4000");
    } else {
      environment.put("E2D_JAVA_OPTS", "");
    }
    for (Node node : cluster.all()) {
      clients.put(node, open(new GrpcClient(node, access)));
      node.environment(environment);
      node.run();
    }
    cluster.all().forEach(node -> node.awaitServing(3));
    return clients.get(cluster.all().get(0));
  }

  /** Each etcd restarts for a new role, at a moment of its own. */
  private void awaitAll(ThreeNodes cluster, Predicate<GrpcClient> inNewRole) {
    for (Node node : cluster.all()) {
      await("the new role at " + node.clientUrl()).until(() -> inNewRole.test(clients.get(node)));
    }
    cluster.all().forEach(node -> node.awaitServing(3));
  }

  private static boolean takesWrites(GrpcClient client) {
    return client.refusal("first write").isEmpty();
  }

  private static boolean isReadOnly(GrpcClient client) {
    return client.refusal("no").orElseThrow().contains("this cluster is read-only");
  }

  private long followsKeysAndLeases() {
    long lease = first.grant(600);
    long revoked = first.grant(600);
    first.put("leased", "lock", lease);
    first.put("revoked", "lock", revoked);
    for (int i = 0; i < 200; i++) {
      first.send("range/" + i, "deleted in one operation", revision -> {});
    }
    await().ignoreExceptions().until(() -> second.content().size() == 203);
    first.deleteAll("range/");
    // Among so many deletions, a lease would be found unused only minutes later.
    awaitSame();
    first.revoke(revoked);
    awaitSame();
    await("a lease without keys to go")
        .ignoreExceptions()
        .until(() -> second.granted(revoked) == 0);
    assertTrue(isReadOnly(second));
    return lease;
  }

  private void awaitSame() {
    await().ignoreExceptions().untilAsserted(() -> assertEquals(first.content(), second.content()));
  }

  private Map<String, Long> takesOverUnderLoad() {
    Node requested = west.all().get(1);
    Operations.awaitPlan(requested, "no write is lost", "takeover");
    try (SteadyLoad load = new SteadyLoad(first, second, RATE)) {
      await()
          .atMost(Waits.PATIENCE.plusSeconds(SECONDS))
          .until(() -> load.arrived() >= RATE * (WARMUP_SECONDS + SECONDS));
      List<Long> revisions = load.arrivedRevisions();
      assertEquals(revisions.stream().sorted().toList(), revisions);
      int skipped = RATE * WARMUP_SECONDS;
      note("writes a second", load.rate());
      note("seconds behind, median", load.delay(0.5, skipped));
      note("seconds behind, 99th percentile", load.delay(0.99, skipped));
      takeOver("planned, under load", requested, second, "no write is lost", "takeover");
      assertTrue(first.refusal("late").isPresent(), "both clusters take writes");
      awaitAll(west, StandbyIT::takesWrites);
      return load.acknowledged();
    }
  }

  private JsonObject takeOver(
      String kind, Node node, GrpcClient client, String words, String... command) {
    CompletableFuture<Operations.Done> operation =
        CompletableFuture.supplyAsync(
            () -> Operations.carryOut(node, words, command), Thread.ofPlatform().daemon()::start);
    await("the first write")
        .pollInterval(Duration.ofMillis(50))
        .until(() -> operation.isCompletedExceptionally() || takesWrites(client));
    long written = System.nanoTime();
    Operations.Done done = operation.join();
    note("seconds from order to first write, " + kind, (written - done.beginNanos()) / 1e9);
    assertTrue(written > done.beginNanos(), "a write was taken before the order");
    assertTrue(done.answer().contains("this cluster is the primary"), done.answer());
    return done.plan();
  }

  private void note(String what, double figure) {
    figures.add(String.format(Locale.ROOT, "%8.2f  %s", figure, what));
  }

  /** As Kubernetes does: it watches from the revision of its list, or of its last event. */
  private void clientMustListAgain(long listed, long lastSeen) {
    for (long revision : List.of(listed, lastSeen)) {
      Queue<WatchResponse> answers = new ConcurrentLinkedQueue<>();
      second.watch(SteadyLoad.PREFIX, revision + 1, answers::add);
      await()
          .until(() -> answers.stream().anyMatch(answer -> answer.getCompactRevision() > lastSeen));
      assertTrue(answers.stream().allMatch(answer -> answer.getEventsCount() == 0));
    }
    assertTrue(second.list().getHeader().getRevision() > lastSeen);
  }

  private void handsBack() {
    long written = second.put("after", "the takeover", 0);
    Node previous = east.all().get(2);
    String done = Operations.carryOut(previous, "no key was changed", "follow").answer();
    assertTrue(done.contains("this node serves"), done);
    east.all().forEach(Operations::awaitFollowing);
    second.put("after", "the way back", 0);
    second.deleteAll(SteadyLoad.PREFIX);
    awaitSame();
    losesOnlyWhatThePlanNames(previous);
    assertTrue(first.list().getHeader().getRevision() > written);
  }

  private void losesOnlyWhatThePlanNames(Node requested) {
    try (SteadyLoad load = new SteadyLoad(second, first, RATE)) {
      await().until(() -> load.arrived() >= RATE * (2 + WARMUP_SECONDS));
      west.all().forEach(Node::powerOff);

      JsonObject plan =
          takeOver(
              "primary lost under load",
              requested,
              first,
              "maximum data loss",
              "takeover",
              "--force");

      awaitAll(east, StandbyIT::takesWrites);
      Matcher named = Pattern.compile("after its revision (\\d+)").matcher(plan.toString());
      assertTrue(named.find());
      Set<String> keys = keys(first);
      load.acknowledged()
          .forEach((key, revision) ->
              assertTrue(revision > Long.parseLong(named.group(1)) || keys.contains(key), key));
    }
  }

  private static Set<String> keys(GrpcClient client) {
    return client.list().getKvsList().stream()
        .map(key -> key.getKey().toStringUtf8())
        .collect(Collectors.toSet());
  }
}
