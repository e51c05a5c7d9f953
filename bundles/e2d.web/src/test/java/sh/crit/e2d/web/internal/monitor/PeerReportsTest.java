package sh.crit.e2d.web.internal.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.web.internal.FakeSources;
import sh.crit.e2d.web.internal.history.TimelineEvent;
import sh.crit.e2d.web.internal.stubs.GossipStub;
import sh.crit.e2d.web.internal.stubs.QuestionsStub;

/** n1 asks n2, which answers by a real instance or with what a test sets. */
class PeerReportsTest implements GossipStub, QuestionsStub {
  private final List<TimelineEvent> received = new ArrayList<>();
  private final PeerReports asker = reports();
  private Responder responder;
  private long nanos;
  private long lastSeenNanos;
  private Optional<Questions.Reply> instead = Optional.empty();

  private PeerReports reports() {
    FakeSources sources = new FakeSources();
    sources.gossip = Optional.of(this);
    sources.questions = Optional.of(this);
    PeerReports reports = new PeerReports(sources, Runnable::run, received::add, () -> nanos);
    reports.offer(NodeReport.NONE);
    return reports;
  }

  private PeerReports.Peer poll(boolean asks) {
    lastSeenNanos = nanos;
    return asker.poll(asks).get(0);
  }

  @Test
  void eachEventArrivesOnceAlsoAfterARestartOfItsNode() {
    List<TimelineEvent> events =
        IntStream.range(0, 10)
            .mapToObj(i ->
                new TimelineEvent(i, "n2", "order", "\u0001".repeat(900), "\u0001".repeat(900), ""))
            .toList();
    events.subList(0, 9).forEach(reports()::share);
    poll(true);
    poll(false);
    poll(false);
    poll(true);
    assertEquals(events.subList(0, 9), received);

    reports().share(events.get(9));
    poll(true);

    assertEquals(events, received);
  }

  @Test
  void aNodeIsUnreachableSoonAfterAnUnansweredQuestionAndUntilItSpeaks() {
    instead = Optional.of(Questions.Reply.of(Outcome.SILENT, ""));
    assertTrue(poll(true).heard());

    nanos += Duration.ofSeconds(1).toNanos();
    assertTrue(asker.poll(true).get(0).heard());
    nanos += Duration.ofMillis(100).toNanos();
    assertFalse(asker.poll(true).get(0).heard(), "sooner than by gossip");

    assertTrue(poll(true).heard());
  }

  @Test
  void oldAndBrokenNodesHaveNoReport() {
    instead = Optional.of(Questions.Reply.of(Outcome.UNKNOWN, ""));
    poll(true);
    for (String text :
        List.of(
            "",
            "null",
            "[",
            "{}",
            "{\"report\":7}",
            "{\"report\":{\"alerts\":[{}]},\"cursor\":{}}",
            "{\"report\":{\"latency\":{\"fsync\":NaN},\"certificates\":[null]},\"cursor\":{},\"events\":[null]}")) {
      instead = Optional.of(Questions.Reply.of(Outcome.ANSWERED, text));
      poll(true);
      assertEquals(NodeReport.NONE, poll(false).report(), text);
    }
    assertTrue(poll(false).heard());
    assertEquals(List.of(), received);
  }

  @Override
  public CompletableFuture<Questions.Reply> ask(
      NodeInfo peer, String topic, String text, Duration timeout) {
    try {
      String answer = responder.answer(text);
      assertTrue(answer.getBytes(UTF_8).length <= MAX_BYTES);
      return CompletableFuture.completedFuture(
          instead.orElse(Questions.Reply.of(Outcome.ANSWERED, answer)));
    } catch (E2dException e) {
      throw new AssertionError(e);
    }
  }

  @Override
  public Subscription answer(String topic, Asker who, Responder latest) {
    responder = latest;
    return () -> {};
  }

  @Override
  public List<PeerSighting> sightings() {
    return List.of(
        new PeerSighting(SampleCluster.info(2, NodeStatus.RUNNING, true), lastSeenNanos));
  }

  @Override
  public void publish(NodeInfo self) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void seeds(List<HostPort> addresses) {
    throw new UnsupportedOperationException();
  }

  @Override
  public State state() {
    throw new UnsupportedOperationException();
  }

  @Override
  public Subscription onChange(Runnable listener) {
    throw new UnsupportedOperationException();
  }
}
