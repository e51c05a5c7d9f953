package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.contract.GossipContractTest;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

@Tag("long")
class SecuredGossipContractTest extends GossipContractTest {
  @TempDir Path dir;

  private TestCa ca;

  enum Intruder {
    PLAIN,
    OTHER_KEY,
    LEAF
  }

  @BeforeEach
  void makeCa() throws Exception {
    ca = new TestCa(dir.resolve("ca.key"));
  }

  @Override
  protected Running start(HostPort address) {
    return start(address, ca.ofHolder());
  }

  private Running start(HostPort address, GossipCredentials credentials) {
    GossipNode node =
        new GossipNode(
            new GossipSettings(
                address,
                address,
                credentials.equals(GossipCredentials.NONE)
                    ? Optional.empty()
                    : Optional.of(ca.keyFile()),
                Optional.empty(),
                false),
            credentials,
            System::nanoTime);
    return new Running(node, address, node::close);
  }

  @ParameterizedTest
  @EnumSource
  void anIntruderIsNotConnected(Intruder kind) throws Exception {
    HostPort intruderAddress = free("127.0.0.9");
    List<HostPort> addresses = List.of(free("127.0.0.1"), free("127.0.0.2"));
    List<HostPort> everybody = new ArrayList<>(addresses);
    everybody.add(intruderAddress);
    List<Running> ours = launchAll(addresses);
    ours.forEach(one -> one.gossip().seeds(everybody));
    Running intruder = start(intruderAddress, credentialsOf(kind));
    try {
      intruder.gossip().publish(node("x", intruderAddress));
      intruder.gossip().seeds(everybody);
      await().atMost(PATIENCE).until(() -> intruder.gossip().state().joined());
      Gossip a = ours.get(0).gossip();
      await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);

      // Enough time for several attempts in both directions.
      long start = sightingOf(a, "b").lastSeenNanos();
      await()
          .atMost(PATIENCE)
          .until(
              () -> sightingOf(a, "b").lastSeenNanos() - start > Duration.ofSeconds(6).toNanos());

      assertEquals(List.of("b"), reachable(a));
      assertEquals(List.of("a"), reachable(ours.get(1).gossip()));
      assertEquals(List.of(), reachable(intruder.gossip()));
    } finally {
      intruder.stop().run();
    }
  }

  private GossipCredentials credentialsOf(Intruder kind) throws Exception {
    return switch (kind) {
      case PLAIN -> GossipCredentials.NONE;
      case OTHER_KEY -> new TestCa(dir.resolve("other.key")).ofHolder();
      case LEAF -> ca.ofLeaf();
    };
  }

  /** Over real connections, so that the asker has proven that it has the key. */
  @Test
  void questionsOfTheClusterAreAnsweredOnce() throws Exception {
    List<HostPort> addresses = List.of(free("127.0.0.1"), free("127.0.0.2"));
    List<Running> ours = launchAll(addresses);
    Gossip a = ours.get(0).gossip();
    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
    AtomicInteger orders = new AtomicInteger();
    questions(ours.get(1)).answer("count", Asker.CLUSTER, text -> text + orders.incrementAndGet());

    Reply reply =
        await()
            .atMost(PATIENCE)
            .until(
                () ->
                    questions(ours.get(0))
                        .ask(sightingOf(a, "b").info(), "count", "x", Duration.ofSeconds(30))
                        .get(),
                // Messages arrive before both are in one group, where they can ask each other.
                each -> each.outcome() != Outcome.SILENT);

    assertEquals(Reply.of(Outcome.ANSWERED, "x1"), reply);
    stop(ours.get(1));
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                questions(ours.get(0))
                    .ask(sightingOf(a, "b").info(), "count", "x", Duration.ofSeconds(30))
                    .get()
                    .outcome(),
            Outcome.SILENT::equals);
    assertEquals(1, orders.get());
  }

  /** More of them than there are threads. */
  @Test
  void theBytesOfAFileArriveWholeAndAStopIsNoticed() throws Exception {
    byte[] file = new byte[64 * Questions.MAX_CONTENT_BYTES];
    new Random(4711).nextBytes(file);
    List<Running> ours = launchAll(List.of(free("127.0.0.1"), free("127.0.0.2")));
    Gossip a = ours.get(0).gossip();
    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
    CountDownLatch never = new CountDownLatch(1);
    questions(ours.get(1))
        .answerWithBytes(
            "piece",
            Asker.CLUSTER,
            (from, offset) -> {
              if (offset.equals("-1")) {
                awaitQuietly(never);
              }
              return ByteBuffer.wrap(file, Integer.parseInt(offset), Questions.MAX_CONTENT_BYTES);
            });
    await().atMost(PATIENCE).until(() -> piece(ours, 0).get().outcome() != Outcome.SILENT);

    List<CompletableFuture<Reply>> pieces = new ArrayList<>();
    for (int i = 0; i < file.length; i += Questions.MAX_CONTENT_BYTES) {
      pieces.add(piece(ours, i));
    }
    ByteBuffer got = ByteBuffer.allocate(file.length);
    for (CompletableFuture<Reply> piece : pieces) {
      got.put(piece.get().bytes());
    }

    assertArrayEquals(file, got.array());
    CompletableFuture<Reply> last = piece(ours, -1);
    stop(ours.get(1));
    assertNotEquals(Outcome.ANSWERED, last.get().outcome());
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private CompletableFuture<Reply> piece(List<Running> ours, int offset) {
    return questions(ours.get(0))
        .ask(sightingOf(ours.get(0).gossip(), "b").info(), "piece", "" + offset, PATIENCE);
  }

  private static Questions questions(Running node) {
    return ((GossipNode) node.gossip()).questions();
  }

  @Test
  void theStateShowsThatItIsSecured() throws Exception {
    assertTrue(launch(free("127.0.0.1")).gossip().state().secured());
    Running plain = start(free("127.0.0.1"), GossipCredentials.NONE);
    assertFalse(plain.gossip().state().secured());
    plain.stop().run();
  }

  @Test
  void withoutItsKeyItDoesNotJoinAndReportsTheReason() throws Exception {
    String key = Files.readString(ca.keyFile());
    Files.delete(ca.keyFile());
    Set<Integer> before = Sockets.listening();

    Gossip gossip = launch(free("127.0.0.1")).gossip();
    await()
        .atMost(PATIENCE)
        .until(() -> gossip.state().problem().contains(ca.keyFile() + " does not exist"));
    assertFalse(gossip.state().joined());
    assertEquals(before, Sockets.listening(), "nothing listens without TLS");

    Files.writeString(ca.keyFile(), key);
    await().atMost(PATIENCE).until(() -> gossip.state().joined());
    assertEquals("", gossip.state().problem());
  }

  @Test
  void usesOnePortAndClosesEverything() throws Exception {
    Set<Thread> threads = Thread.getAllStackTraces().keySet();
    Set<Integer> before = Sockets.listening();
    List<HostPort> addresses = List.of(free("127.0.0.1"), free("127.0.0.2"));
    List<Running> ours = launchAll(addresses);
    await().atMost(PATIENCE).until(() -> reachable(ours.get(0).gossip()), List.of("b")::equals);

    Set<Integer> opened = new TreeSet<>(Sockets.listening());
    opened.removeAll(before);
    assertEquals(Set.of(addresses.get(0).port(), addresses.get(1).port()), opened);

    ours.forEach(this::stop);
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          Set<Thread> left = new HashSet<>(Thread.getAllStackTraces().keySet());
          left.removeAll(threads);
          left.removeIf(thread -> thread.getName().startsWith("awaitility"));
          assertEquals(Set.of(), left);
        });
    assertEquals(before, Sockets.listening());
  }
}
