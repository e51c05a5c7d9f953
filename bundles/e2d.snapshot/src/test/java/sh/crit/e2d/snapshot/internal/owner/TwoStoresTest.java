package sh.crit.e2d.snapshot.internal.owner;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.ownership.node.Participant.Role.DOWN;
import static sh.crit.e2d.ownership.node.Participant.Role.EMPTY;
import static sh.crit.e2d.ownership.node.Participant.Role.SERVING;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.files.FileTree;
import sh.crit.e2d.ownership.ClusterInstance;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.history.PairChoice;
import sh.crit.e2d.ownership.node.Participant;
import sh.crit.e2d.ownership.record.Partner;
import sh.crit.e2d.ownership.record.StoreOwnership;
import sh.crit.e2d.snapshot.internal.assembly.BackupNode;
import sh.crit.e2d.snapshot.internal.assembly.StoreServices;
import sh.crit.e2d.snapshot.internal.config.StoreSlot;
import sh.crit.e2d.snapshot.internal.testing.Bench;
import sh.crit.e2d.snapshot.internal.testing.ManualTiming;

/** Nodes with two real directories as their stores. OwnershipCheckTest explores the schedules. */
class TwoStoresTest {
  @TempDir Path dir;
  private final ManualTiming timing = new ManualTiming();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Site production;

  /** A node with the named stores. */
  private final class Site {
    final List<Bench> benches = new ArrayList<>();
    final List<BackupNode> nodes = new ArrayList<>();
    final StoreServices services;
    Optional<String> chosen = Optional.empty();

    Site(String name, long cluster, String... stores) {
      for (String store : stores) {
        Bench bench = new Bench(dir.resolve(name), timing);
        bench.folder = dir.resolve(store);
        bench.folder.toFile().mkdirs();
        bench.name = name;
        bench.seed = (name + store).hashCode();
        bench.etcd.clusterId = cluster;
        benches.add(bench);
      }
      List<StoreSlot> slots =
          stores.length == 1
              ? List.of(StoreSlot.only())
              : StoreSlot.pair(benches.get(0).url(), benches.get(1).url());
      for (int i = 0; i < stores.length; i++) {
        benches.get(i).slot = slots.get(i);
        nodes.add(benches.get(i).node());
      }
      services = StoreServices.of(nodes, threads, timing::elapsed);
    }

    Verdict turn(Participant.Role role) throws E2dException {
      Participant me = benches.getFirst().participant(role);
      return services.ownership().turn(me.with(me.past().withChosen(chosen))).verdict();
    }

    Verdict settle(Participant.Role role) throws E2dException {
      for (int i = 0; i < 30 && turn(role) == Verdict.ASKING; i++) {
        timing.pause(Duration.ofSeconds(1));
      }
      return turn(role);
    }

    String backUp(int store, long revision) throws E2dException {
      return benches.get(store).backup(nodes.get(store), revision).id();
    }

    String newest() throws E2dException {
      return services.backups().newest().orElseThrow().id();
    }

    String question() {
      E2dException asked = assertThrows(E2dException.class, this::newest);
      assertEquals(asked.subject(), services.backups().choice().orElseThrow().newest().id());
      return asked.getMessage();
    }
  }

  @BeforeEach
  void found() throws Exception {
    production = new Site("n1", 0xc1, "near", "far");
    production.backUp(0, 100);
    production.backUp(1, 100);
    assertEquals(Verdict.OWNER, production.turn(SERVING));
  }

  @AfterEach
  void end() {
    threads.shutdownNow();
  }

  /** Replaces a store's directory by a file, and returns where the directory is now. */
  private Path breakStore(String store) throws IOException {
    Path away = Files.move(dir.resolve(store), dir.resolve("away"));
    Files.createFile(dir.resolve(store));
    return away;
  }

  private void repair(String store, Path away) throws IOException {
    Files.delete(dir.resolve(store));
    Files.move(away, dir.resolve(store));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theLaterStateIsRestoredFromItsStore(int store) throws Exception {
    String later = production.backUp(store, 200);
    Site empty = new Site("n2", 0, "near", "far");

    assertEquals(later, empty.newest());
    assertTrue(empty.services.backups().fetch(later, dir.resolve("db")).bytes() > 0);
    assertEquals(
        200, new Site("n3", 0, "near", "far").services.snapshots().find(later, null).revision());
  }

  @Test
  void aCommandBacksUpIntoBoth() throws Exception {
    production.benches.forEach(bench -> bench.etcd.revision = 300);

    production.services.snapshots().make(false, line -> {});

    for (BackupNode node : production.nodes) {
      assertEquals(300, node.service().list().getFirst().revision());
    }
  }

  @Test
  void anEmptyFirstStoreIsNoReasonToBootstrap() throws Exception {
    String stored = production.backUp(1, 200);
    // A new machine has neither the directory nor the marker beside it.
    for (File lost : dir.toFile().listFiles((parent, name) -> name.contains("near"))) {
      FileTree.delete(lost.toPath());
    }

    assertEquals(stored, new Site("n2", 0, "near", "far").newest());
  }

  @Test
  void nothingIsBootstrappedWhileAStoreIsUnreadable() throws Exception {
    Site fresh = new Site("n2", 0, "new", "newer");
    assertEquals(Optional.empty(), fresh.services.backups().newest());

    breakStore("newer");

    assertThrows(E2dException.class, fresh.services.backups()::newest);
  }

  @Test
  void aLostSiteIsRestoredOnCommandAndDoesNotReturn() throws Exception {
    String stored = production.backUp(1, 200);
    Site next = new Site("n2", 0xc2, "near", "far");
    Path away = breakStore("near");
    assertTrue(
        next.question().contains("to restore from it alone: e2d restore " + stored),
        next.question());
    assertThrows(E2dException.class, () -> next.settle(EMPTY));

    next.services.backups().release(stored);
    next.chosen = Optional.of("c1");

    assertEquals(stored, next.newest());
    assertEquals(Verdict.OWNER, next.settle(EMPTY));
    next.benches.forEach(
        bench -> bench.etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"" + stored + "\"}"));
    assertThrows(E2dException.class, () -> next.turn(SERVING));
    String successor = next.backUp(1, 5000);
    repair("near", away);
    assertEquals(successor, new Site("n3", 0, "near", "far").newest());
    Site old = new Site("n1", 0xc1, "near", "far");
    assertEquals(Verdict.TAKEN, old.turn(DOWN));
    old.turn(DOWN);
    assertEquals(Verdict.TAKEN, new Site("n1", 0xc1, "near").turn(DOWN));
  }

  @Test
  void aClusterThatIsReplacedInOneStoreStoresDivergedBackupsInBoth() throws Exception {
    Site next = new Site("n2", 0xc2, "far");
    next.chosen = Optional.of("c1");
    assertEquals(Verdict.OWNER, next.settle(EMPTY));
    next.benches.getFirst().etcd.keys.put("/_e2d/snapshot", "{\"backup\":\"x\"}");
    next.turn(SERVING);
    String before =
        new Site("n3", 0, "near", "far").nodes.getFirst().service().list().getFirst().id();
    production.turn(SERVING);
    production.settle(SERVING);

    production.backUp(0, 300);

    assertEquals(before, production.nodes.getFirst().offers().newest().orElseThrow().id());
    assertTrue(
        production.nodes.getFirst().service().state().problem().contains("belongs to cluster c2"));
  }

  @Test
  void aSecondStoreThatTheClusterHasLeftIsRestoredOnlyOnCommand() throws Exception {
    production.turn(SERVING);
    production.turn(SERVING);
    Site changed = new Site("n1", 0xc1, "near", "farther");
    changed.backUp(1, 200);
    changed.turn(SERVING);
    changed.turn(SERVING);
    timing.pass(Duration.ofSeconds(1));

    String question = new Site("n2", 0, "near", "far").question();

    assertTrue(question.contains("no longer used this snapshot.secondary"), question);
  }

  @Test
  void aChoiceOfAnEarlierStateHolds() throws Exception {
    String earlier = production.backUp(1, 150);
    production.backUp(1, 200);
    Site empty = new Site("n2", 0, "near", "far");
    Path away = breakStore("near");
    empty.question();
    assertTrue(empty.services.backups().choice().orElseThrow().ofPartner());

    empty.services.backups().release(empty.services.snapshots().find(earlier, null).id());
    repair("near", away);

    assertEquals(earlier, empty.newest());
    production.backUp(0, 300);
    assertEquals(300, empty.services.backups().newest().orElseThrow().revision());
  }

  @Test
  void ofTwoStatesWithTheSameRevisionTheOneWithTheLaterUsersIsRestored() {
    ClusterInstance cluster = ClusterInstance.of(1, 1, "");
    PairChoice.Latest stale = new PairChoice.Latest(cluster, List.of(), 7, 1, 1, 2, 9, false);

    assertEquals(
        PairChoice.SECOND,
        PairChoice.of(stale, new PairChoice.Latest(cluster, List.of(), 7, 2, 2, 3, 9, false)));
    assertEquals(
        PairChoice.SECOND,
        PairChoice.of(stale, new PairChoice.Latest(cluster, List.of(), 7, 2, 2, 2, 10, false)));
  }

  @Test
  void oneStoreOfAPairIsRestoredOnlyOnCommand() throws Exception {
    Site alone = new Site("n2", 0, "far");

    assertTrue(
        alone.question().contains("its other store at " + production.benches.getFirst().url()),
        alone.question());
    assertEquals(Verdict.TAKEN, alone.settle(EMPTY));
  }

  @Test
  void stagingLeavesProductionsSecondStoreAlone() throws Exception {
    Map<String, String> before = production.benches.getLast().files();
    Site staging = new Site("n2", 0xc2, "staging", "far");
    assertTrue(
        staging.question().contains("give them another snapshot.secondary"), staging.question());
    assertEquals(Verdict.TAKEN, staging.settle(EMPTY));

    staging.backUp(0, 10);
    assertEquals(Verdict.OWNER, staging.settle(SERVING));
    assertThrows(E2dException.class, () -> staging.backUp(1, 10));
    staging.services.backups().noteRevision(99_999);

    assertEquals(before, production.benches.getLast().files());
    assertTrue(
        staging
            .nodes
            .getLast()
            .notices()
            .toString()
            .contains("snapshot.secondary gets no backups"));
  }

  @Test
  void aStoreThatHangsDoesNotDelayTheAnswersInTheOther() throws Exception {
    CountDownLatch never = new CountDownLatch(1);
    AtomicInteger answered = new AtomicInteger();
    StoreOwnership hanging =
        me -> {
          timing.pause(Duration.ofSeconds(30));
          return assertDoesNotThrow(() -> {
            never.await();
            return Ownership.VACANT;
          });
        };
    StoreOwnership working =
        me -> Ownership.of(Verdict.OWNER, "turn " + answered.incrementAndGet());
    StoreOwnership pair =
        new PairedOwnership(
            List.of(hanging, working), List.of("near", "far"), threads, timing::elapsed);
    Participant me = production.benches.getFirst().participant(SERVING);

    assertEquals(
        "near: does not answer",
        assertThrows(E2dException.class, () -> pair.turn(me)).getMessage());
    int before = answered.get();
    assertThrows(E2dException.class, () -> pair.turn(me));
    assertThrows(E2dException.class, () -> pair.turn(me));

    assertTrue(answered.get() > before);
    never.countDown();
  }

  @ParameterizedTest
  @CsvSource({
    "file:///a/b, file:///a/b",
    "s3://b/p?profile=x&endpoint=https://h:9000&region=r, s3://b/p?endpoint=https://h:9000",
    "vault://b/p?token=secret, vault://b/p"
  })
  void aRecordNamesItsPartnerWithoutSettings(String url, String name) {
    assertEquals(name, Partner.nameOf(url));
  }
}
