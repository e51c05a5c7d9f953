package sh.crit.e2d.vitals.internal.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.KeyAt;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Position;
import sh.crit.e2d.internal.etcd.client.EtcdRecords.Slice;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.measurements.DataComparison;
import sh.crit.e2d.internal.measurements.DataComparison.Contradiction;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.slots.Slots;

/** Three real etcds, whose files each test damages and repairs while they run. */
@Slots(2)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsistencyMonitorTest {
  private static final List<RealEtcd> ETCDS = new ArrayList<>();
  private static final String KEY = "/the\nname";

  private final List<ComparedNode> nodes = new ArrayList<>();
  private final List<AutoCloseable> repairs = new ArrayList<>();
  private ComparedNode a;
  private ComparedNode b;
  private ComparedNode c;

  @BeforeAll
  static void found(@TempDir Path dir) {
    Stream.of("a", "b", "c").forEach(name -> ETCDS.add(new RealEtcd(name, dir, "http")));
    String initialMembers =
        ETCDS.stream().map(RealEtcd::initialMember).collect(Collectors.joining(","));
    ETCDS.forEach(etcd ->
        etcd.start("new", initialMembers, RealEtcd.STEADY, "--strict-reconfig-check=false"));
    ETCDS.forEach(RealEtcd::awaitSettled);
    RealEtcd first = ETCDS.get(0);
    first.put("early", "first-value".getBytes(UTF_8));
    for (int i = 0; i < 7; i++) {
      first.put("large" + i, new byte[1_300_000]);
    }
    first.putMany("before", 10);
    first.put(KEY, "right-value".getBytes(UTF_8));
    first.putMany("after", 10);
    loadClasses();
  }

  /** The first calls of a JVM may miss their deadlines, and then a scan has no result. */
  private static void loadClasses() {
    List<ComparedNode> all = new ArrayList<>();
    ETCDS.forEach(etcd -> all.add(new ComparedNode(etcd, all)));
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> all.get(0).compare().size() == 3);
    } finally {
      all.forEach(ComparedNode::close);
    }
  }

  @AfterAll
  static void end() {
    ETCDS.forEach(RealEtcd::close);
  }

  @BeforeEach
  void watch() {
    ETCDS.forEach(etcd -> nodes.add(new ComparedNode(etcd, nodes)));
    a = nodes.get(0);
    b = nodes.get(1);
    c = nodes.get(2);
    awaitFiles();
    // etcd may serve a record of its last batch from memory, so another batch must follow.
    a.etcd.putMany("last", 1);
    awaitFiles();
  }

  @AfterEach
  void close() throws Exception {
    repair();
    nodes.forEach(ComparedNode::close);
  }

  private void awaitFiles() {
    long revision = a.etcd.status().revision();
    nodes.forEach(node -> node.awaitFile(revision));
  }

  private void damage(ComparedNode node, String from, String to) throws IOException {
    node.change(from, to);
    repairs.add(() -> node.change(to, from));
  }

  private void repair() throws Exception {
    while (!repairs.isEmpty()) {
      repairs.remove(0).close();
    }
  }

  /** Returns when all members have finished, so that no page is written afterwards. */
  private void compact() {
    a.etcd.putMany("gone", 1);
    a.etcd.delete("gone0");
    long revision = a.etcd.status().revision();
    a.etcd.call("kv/compaction", "{\"revision\":" + revision + "}");
    for (ComparedNode node : nodes) {
      await()
          .pollInterval(Duration.ofMillis(10))
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> node.records.slice(Position.FIRST, Position.FIRST, 1, 1),
              file -> file.compacted() == revision && file.settled());
    }
  }

  private static Set<Long> ids(ComparedNode... some) {
    return Stream.of(some).map(node -> node.etcd.status().memberId()).collect(Collectors.toSet());
  }

  private static Set<Set<Long>> versions(ComparedNode node) {
    return node.watch.comparison().versions().stream().map(Set::copyOf).collect(Collectors.toSet());
  }

  @Test
  void aChangedValueIsFoundByAnotherNodeAndThenByItsOwn() throws Exception {
    b.turn();
    assertEquals(Set.of(ids(a, b, c)), versions(b));
    damage(b, "right-value", "right-valuE");

    assertEquals(ids(a, c), a.compare());
    assertEquals(Set.of(ids(a, c), ids(b)), versions(a));
    assertFalse(a.watch.isContradicted());
    b.gossipChanged.run();
    b.turn();

    assertEquals(versions(a), versions(b));
    assertTrue(b.watch.isContradicted());
    assertEquals(List.of(), b.watch.warnings());
  }

  @Test
  void aMemberThatHasCopiedTheDamageOutvotesNobody() throws Exception {
    c.receiveDatabase();
    damage(a, "right-value", "right-valuE");
    damage(c, "right-value", "right-valuE");

    for (ComparedNode node : List.of(c, a, b)) {
      List<String> reachable = listenTo(node);
      assertEquals(Set.of(), node.compare());
      assertEquals(Set.of(ids(a), ids(b)), versions(node));
      assertEquals(List.of(), reachable);
      assertTrue(node.watch.warnings().get(0).contains("No version has a majority"));
    }
    c.pid++;
    b.turn();
    assertEquals(Set.of(ids(a), ids(b)), versions(b));
  }

  @Test
  void aNodeOfAnEarlierVersionMayHaveACopy() throws Exception {
    c.topics.remove(Copies.TOPIC);
    assertEquals(ids(a, b, c), b.compare());
    damage(a, "right-value", "right-valuE");
    damage(c, "right-value", "right-valuE");
    assertEquals(Set.of(), b.compare());
    assertEquals(Set.of(ids(a), ids(b)), versions(b));
  }

  @Test
  void aCopyConfirmsNoBackupWhileAVoterIsMissing() throws Exception {
    c.receiveDatabase();
    b.pid = 0;
    assertEquals(Set.of(), c.compare());
    assertEquals(Set.of(), a.compare());
    assertFalse(a.watch.differs());

    b.pid = 1;
    c.turn();
    b.pid = 0;
    assertEquals(ids(a, c), a.compare());
  }

  @Test
  void aCopyIsOutvotedItself() throws Exception {
    c.receiveDatabase();
    damage(c, "right-value", "right-valuE");
    c.turn();
    assertTrue(c.watch.isContradicted());
  }

  @Test
  void aCopyCountsOnceItHasAgreedWithTheOthers() throws Exception {
    c.receiveDatabase();
    assertEquals(ids(a, b, c), c.compare());
    damage(b, "right-value", "right-valuE");
    b.turn();
    assertTrue(b.watch.isContradicted());

    c.receiveDatabase();
    b.turn();
    assertFalse(b.watch.isContradicted());
  }

  @Test
  void anAlarmOfEtcdMakesAComparisonDue() throws Exception {
    b.turn();
    damage(b, "right-value", "right-valuE");
    b.turn();
    assertFalse(b.watch.isContradicted());
    b.alarmed = true;
    b.turn();
    b.turn();
    assertTrue(b.watch.isContradicted());
  }

  @Test
  void aReportStopsBackupsOnlyWhileTheOwnScanHasNoResult() throws Exception {
    damage(b, "right-value", "right-valuE");
    assertEquals(ids(a, c), a.compare());
    var answers = a.topics.remove(SliceQuestions.COMPARE);
    c.topics.clear();
    assertEquals(Set.of(), b.compare());
    assertTrue(b.watch.isContradicted());
    assertEquals(Set.of(), versions(b));

    repair();
    a.topics.put(SliceQuestions.COMPARE, answers);
    assertEquals(ids(a, b), b.compare());
    assertEquals(Set.of(ids(a, c), ids(b)), versions(a));
    assertFalse(b.watch.isContradicted());
  }

  @Test
  void aDifferenceOutlastsACompactionButNotItsData() throws Exception {
    damage(b, "right-value", "right-valuE");
    assertEquals(Set.of(), b.compare());
    compact();
    b.now += Duration.ofMinutes(1).toNanos();
    assertEquals(Set.of(), versions(b));
    b.turn();
    assertTrue(b.watch.isContradicted());

    b.pid++;
    assertEquals(Set.of(), versions(b));
    repair();
    b.turn();
    assertEquals(Set.of(ids(a, b, c)), versions(b));
  }

  private static List<String> listenTo(ComparedNode node) {
    List<String> reachable = new ArrayList<>();
    node.watch.addListener(
        new DataComparison.Listener() {
          @Override
          public Future<?> confirmed(Contradiction found) {
            reachable.add(found.name() + " " + versions(node).size());
            return CompletableFuture.completedFuture(null);
          }

          @Override
          public void reported() {
            reachable.add("reported");
          }
        });
    return reachable;
  }

  @Test
  void listenersLearnOnceAndBeforeTheReport() throws Exception {
    List<String> reachable = listenTo(b);
    damage(b, "right-value", "right-valuE");
    b.turn();
    b.turn();
    assertEquals(List.of("b 0"), reachable);
  }

  /** Comes last, because it leaves one member. */
  @Test
  @Order(Integer.MAX_VALUE)
  void listenersLearnOfVersionsThatAreGivenUp() throws Exception {
    Duration deadline = Duration.ofMinutes(1);
    long leaderId = a.client.cluster().status(a.etcd.clientUrl, deadline).leaderId();
    ComparedNode kept =
        nodes.stream().filter(node -> ids(node).contains(leaderId)).findAny().orElseThrow();
    List<ComparedNode> wrong = nodes.stream().filter(node -> !node.equals(kept)).toList();
    wrong.get(0).change("right-value", "right-valuX");
    wrong.get(1).change("right-value", "right-valuY");
    List<String> reachable = listenTo(kept);
    kept.turn();
    kept.turn();
    assertTrue(kept.watch.differs());
    assertEquals(List.of(), reachable);

    for (ComparedNode node : wrong) {
      kept.client
          .cluster()
          .remove(List.of(kept.etcd.clientUrl), node.etcd.status().memberId(), deadline);
      node.pid = 0;
      kept.turn();
      kept.turn();
    }
    assertEquals(
        List.of(wrong.get(0).etcd.name + " 3", wrong.get(1).etcd.name + " 2", "reported"),
        reachable);
    assertFalse(kept.watch.differs());
  }

  @Test
  void aChangedNameIsFoundOverPlainGossip() throws Exception {
    damage(b, KEY, "/the\nnamE");
    b.turn();
    assertEquals(Set.of(ids(a, c), ids(b)), versions(b));
  }

  @Test
  void onlySecuredGossipCarriesNames() throws Exception {
    Slice first = a.records.slice(Position.FIRST, new Position(3, 0), 9, 999);
    try (SliceQuestions questions = new SliceQuestions(a, a.records, match -> {})) {
      assertEquals(List.of(), questions.keys(b.info(), Position.FIRST, first));
      b.topics.putAll(b.securedTopics);
      assertEquals(
          List.of(new KeyAt(Bytes.of("early"), 2)),
          questions.keys(b.info(), Position.FIRST, first));
    }
  }

  @Test
  void aRecordThatWouldEndEtcdIsNotAskedFor() throws Exception {
    damage(b, "\013right-value", "\177right-value");
    assertEquals(ids(a, c), a.compare());
    b.turn();
    b.turn();
    assertEquals(Set.of(ids(a, c), ids(b)), versions(b));
    assertTrue(b.etcd.isAlive());
  }

  @Test
  void withoutAMajorityTheKeysAreNamed() throws Exception {
    damage(a, "first-value", "first-valuE");
    damage(b, "right-value", "right-valuE");
    assertEquals(Set.of(), a.compare());

    assertEquals(Set.of(ids(a), ids(b), ids(c)), versions(a));
    assertFalse(a.watch.isContradicted());
    String warning = a.watch.warnings().get(0);
    assertTrue(warning.contains("«early»") && warning.contains("«/the\\x0aname»"), warning);
    assertFalse(warning.contains("-valu"), warning);
    assertTrue(Finding.quoted(Bytes.of(new byte[9999])).length() < 500);
  }

  @Test
  void wrongAnswersAndEarlierVersionsMeanNotCompared() throws Exception {
    for (String word : List.of("DIFFERENT", "DAMAGED", "nonsense")) {
      nodes.forEach(node -> node.topics.put(SliceQuestions.COMPARE, text -> word));
      assertEquals(Set.of(), a.compare());
      assertEquals(Set.of(), versions(a));
    }
    nodes.forEach(node -> node.topics.clear());
    assertEquals(Set.of(), a.compare());
    assertEquals(Set.of(), versions(a));
  }

  @Test
  void writesCompactionsAndDefragmentationsAreNoDifference() throws Exception {
    CompletableFuture<Void> work =
        CompletableFuture.runAsync(
            () -> {
              for (ComparedNode node : nodes) {
                a.etcd.putMany("busy", 10);
                compact();
                node.etcd.call("maintenance/defragment", "{}");
              }
            },
            Thread.ofPlatform().daemon()::start);
    while (!work.isDone()) {
      var _ = b.compare();
      assertTrue(versions(b).size() <= 1);
    }
    work.get();
    assertEquals(ids(a, b, c), b.compare());
  }
}
