package sh.crit.e2d.gossip.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/** Two nodes that are connected by the test. */
@Timeout(60)
class RequestReplyTest {
  private static final Duration PATIENCE = Duration.ofSeconds(50);

  private final Group.Peer here = new Group.Peer(UUID.randomUUID());
  private final Group.Peer there = new Group.Peer(UUID.randomUUID());
  private final Map<Group.Peer, RequestReply> inView = new HashMap<>();
  private final List<PeerMessage> sent = new ArrayList<>();
  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 7);
  private final NodeInfo peer = node("b", new HostPort("10.0.2.16", 7980));

  private RequestReply asker;
  private RequestReply answerer;

  @AfterEach
  void closeBoth() {
    asker.close();
    answerer.close();
  }

  private void connect(boolean secured, int schema) {
    asker = join(here, secured);
    answerer = join(there, secured);
    asker.received(there, new GossipMessage(schema, clock.get(), peer, Optional.empty()));
  }

  private RequestReply join(Group.Peer self, boolean secured) {
    RequestReply requestReply =
        new RequestReply(() -> secured, clock::get, new DirectTransport(self));
    inView.put(self, requestReply);
    return requestReply;
  }

  private final class DirectTransport implements RequestReply.Transport {
    private final Group.Peer self;

    DirectTransport(Group.Peer self) {
      this.self = self;
    }

    @Override
    public boolean reaches(Group.Peer to) {
      return inView.containsKey(to);
    }

    @Override
    public void send(Group.Peer to, byte[] bytes) throws IOException {
      assertTrue(PeerMessage.matches(bytes, 0, bytes.length));
      PeerMessage message = PeerMessage.decode(bytes, 0, bytes.length);
      synchronized (sent) {
        sent.add(message);
      }
      inView.get(to).received(self, message);
    }
  }

  private CompletableFuture<Reply> ask(String topic, String text) {
    return asker.ask(peer, topic, text, PATIENCE);
  }

  @Test
  void aQuestionIsAnsweredByTheResponderOfItsTopic() {
    connect(true, GossipMessage.SCHEMA);
    answerer.answer("echo", Asker.ANYBODY, text -> "<" + text + ">\näö\u0001");
    answerer.answer("other", Asker.CLUSTER, text -> "other");

    assertEquals(Reply.of(Outcome.ANSWERED, "<x?>\näö?"), ask("echo", "x\n").join());
    assertEquals(Reply.of(Outcome.ANSWERED, "other"), ask("other", "").join());
  }

  @Test
  void aRefusalCannotForgeALineOfTheLog() {
    connect(false, GossipMessage.SCHEMA);
    answerer.answer(
        "restore",
        Asker.ANYBODY,
        text -> {
          throw new E2dException(ErrorCode.FAILED, "test", "", "no\r\nERROR \u001b[2J\u202eforged");
        });

    assertEquals(
        Reply.of(Outcome.REFUSED, "refused: no??ERROR ?[2J?forged"), ask("restore", "").join());
  }

  @Test
  void theProblemWithAnUnreadableMessageIsOneCleanLine() {
    connect(false, GossipMessage.SCHEMA);
    byte[] bytes = "?{\"id\":\"x\\u001b[2J\\nforged\"}".getBytes(StandardCharsets.UTF_8);

    String problem =
        assertThrows(IOException.class, () -> PeerMessage.decode(bytes, 0, bytes.length))
            .getMessage();

    assertTrue(problem.contains("?[2J?forged"), problem);
  }

  @Test
  void bytesArriveAsTheyAre() {
    connect(true, GossipMessage.SCHEMA);
    byte[] bytes = new byte[Questions.MAX_CONTENT_BYTES + 1];
    new Random(4711).nextBytes(bytes);
    answerer.answerWithBytes(
        "piece",
        Asker.CLUSTER,
        (from, length) -> ByteBuffer.wrap(bytes, 1, Integer.parseInt(length)));

    for (int length : new int[] {0, 1, Questions.MAX_CONTENT_BYTES}) {
      assertEquals(
          new Reply(Outcome.ANSWERED, "", ByteBuffer.wrap(bytes, 1, length)),
          ask("piece", "" + length).join());
    }
    answerer.answerWithBytes("piece", Asker.CLUSTER, (from, text) -> ByteBuffer.wrap(bytes));
    assertEquals(Outcome.REFUSED, ask("piece", "").join().outcome());
  }

  @Test
  void aTopicWithoutAResponderIsUnknown() {
    connect(true, GossipMessage.SCHEMA);
    answerer.answer("echo", Asker.ANYBODY, text -> text).close();

    assertEquals(
        Reply.of(Outcome.UNKNOWN, "does not support this request"), ask("echo", "").join());
  }

  @Test
  void withoutACaKeyOnlyQuestionsForAnybodyAreAnswered() {
    connect(false, GossipMessage.SCHEMA);
    List<String> done = new ArrayList<>();
    answerer.answer("health", Asker.ANYBODY, text -> "fine");
    answerer.answer("restart", Asker.CLUSTER, text -> String.valueOf(done.add(text)));

    assertEquals("fine", ask("health", "").join().text());
    Reply refused = ask("restart", "now").join();

    assertEquals(Outcome.REFUSED, refused.outcome());
    assertTrue(refused.text().contains("its gossip is not secured"), refused.text());
    assertEquals(List.of(), done);
  }

  /** This happens to a process that was stopped for a while. */
  @Test
  void aQuestionThatIsTooOldIsRefused() {
    connect(true, GossipMessage.SCHEMA);
    List<String> done = new ArrayList<>();
    answerer.answer("restart", Asker.CLUSTER, text -> String.valueOf(done.add(text)));
    clock.addAndGet(Responders.MAX_AGE.toNanos() + 1);

    Reply refused = ask("restart", "now").join();

    assertEquals(Outcome.REFUSED, refused.outcome());
    assertTrue(refused.text().contains("too late"), refused.text());
    assertEquals(List.of(), done);
  }

  @Test
  void aRefusalHasAReason() {
    connect(true, GossipMessage.SCHEMA);
    answerer.answer(
        "restart",
        Asker.CLUSTER,
        text -> {
          throw new E2dException(ErrorCode.REFUSED_FOR_NOW, "restart", "b", "n3 restarts already");
        });
    answerer.answer("long", Asker.ANYBODY, text -> "x".repeat(Questions.MAX_BYTES + 1));
    answerer.answer("bug", Asker.ANYBODY, text -> text.substring(9));

    assertEquals(
        Reply.of(Outcome.REFUSED, "refused: n3 restarts already"), ask("restart", "").join());
    assertEquals(Outcome.REFUSED, ask("long", "").join().outcome());
    assertEquals(Outcome.REFUSED, ask("bug", "").join().outcome());
  }

  @Test
  void tooManyQuestionsAtATimeAreRefused() throws Exception {
    connect(true, GossipMessage.SCHEMA);
    CountDownLatch begun = new CountDownLatch(Responders.MAX_THREADS);
    CountDownLatch end = new CountDownLatch(1);
    answerer.answer(
        "slow",
        Asker.ANYBODY,
        text -> {
          begun.countDown();
          awaitQuietly(end);
          return "done";
        });
    List<CompletableFuture<Reply>> first = new ArrayList<>();
    for (int i = 0; i < Responders.MAX_THREADS; i++) {
      first.add(ask("slow", ""));
    }
    assertTrue(begun.await(50, TimeUnit.SECONDS));

    assertEquals(Outcome.REFUSED, ask("slow", "").join().outcome());
    assertFalse(first.get(0).isDone());
    end.countDown();
    for (CompletableFuture<Reply> reply : first) {
      assertEquals("done", reply.join().text());
    }
  }

  /** Parts of a file are requested many at a time. */
  @Test
  void questionsInTurnAreQueuedAndBlockNoOthers() {
    connect(true, GossipMessage.SCHEMA);
    CountDownLatch end = new CountDownLatch(1);
    answerer.answerInTurn(
        "piece",
        Asker.ANYBODY,
        text -> {
          awaitQuietly(end);
          return text;
        });
    answerer.answer("other", Asker.ANYBODY, text -> "other");
    List<CompletableFuture<Reply>> pieces = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      pieces.add(ask("piece", "" + i));
    }

    assertEquals("other", ask("other", "").join().text());
    end.countDown();
    for (int i = 0; i < 100; i++) {
      assertEquals(Reply.of(Outcome.ANSWERED, "" + i), pieces.get(i).join());
    }
  }

  @Test
  void aResponderMayKnowTheAsker() {
    connect(true, GossipMessage.SCHEMA);
    answerer.answer(
        "who",
        Asker.ANYBODY,
        new Questions.Responder() {
          @Override
          public String answer(String text) {
            throw new AssertionError("the other method is called");
          }

          @Override
          public String answer(Optional<NodeInfo> from, String text) {
            return from.map(NodeInfo::name).orElse("unknown");
          }
        });
    assertEquals("unknown", ask("who", "").join().text());

    answerer.received(here, GossipMessage.of(1, node("a", new HostPort("10.0.2.15", 7980))));

    assertEquals("a", ask("who", "").join().text());
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void aPeerThatLeavesOrIsMissingIsUnreachable() {
    connect(true, GossipMessage.SCHEMA);
    CountDownLatch never = new CountDownLatch(1);
    answerer.answer(
        "slow",
        Asker.ANYBODY,
        text -> {
          awaitQuietly(never);
          return "";
        });
    CompletableFuture<Reply> reply = ask("slow", "");
    asker.viewChanged();
    assertFalse(reply.isDone());

    inView.remove(there);
    asker.viewChanged();

    assertEquals(Outcome.SILENT, reply.join().outcome());
    assertEquals(Outcome.SILENT, ask("slow", "").join().outcome());
    inView.put(there, answerer);
  }

  @Test
  void aQuestionTimesOut() {
    connect(true, GossipMessage.SCHEMA);
    CountDownLatch never = new CountDownLatch(1);
    answerer.answer(
        "slow",
        Asker.ANYBODY,
        text -> {
          awaitQuietly(never);
          return "";
        });

    Reply reply = asker.ask(peer, "slow", "", Duration.ofMillis(20)).join();

    assertEquals(Outcome.SILENT, reply.outcome());
  }

  @Test
  void onlyThePeerThatWasAskedCanAnswer() {
    connect(true, GossipMessage.SCHEMA);
    CountDownLatch end = new CountDownLatch(1);
    answerer.answer(
        "slow",
        Asker.ANYBODY,
        text -> {
          awaitQuietly(end);
          return "true";
        });
    CompletableFuture<Reply> reply = ask("slow", "");
    PeerMessage forged =
        new PeerMessage(
            PeerMessage.Kind.ANSWERED, sent.get(0).id(), 0, "", "forged", ByteBuffer.allocate(0));

    asker.received(new Group.Peer(UUID.randomUUID()), forged);
    end.countDown();

    assertEquals("true", reply.join().text());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "?",
        "?null",
        "?{}",
        "?{",
        "?[1]",
        "?{\"kind\":\"LATER\",\"id\":1,\"topic\":\"\",\"text\":\"\"}",
        "?{\"kind\":\"QUESTION\",\"id\":\"x\",\"topic\":\"\",\"text\":\"\"}",
        "?{\"kind\":\"QUESTION\",\"id\":1,\"text\":\"\"}"
      })
  void invalidMessagesAreRejected(String text) {
    connect(true, GossipMessage.SCHEMA);
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);

    assertThrows(IOException.class, () -> PeerMessage.decode(bytes, 0, bytes.length));
  }
}
