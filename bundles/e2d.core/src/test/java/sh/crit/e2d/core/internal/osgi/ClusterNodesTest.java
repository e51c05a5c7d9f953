package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.stubs.QuestionsStub;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;

/** Node n1 asks other nodes, whose replies come from a table. */
class ClusterNodesTest {
  private static final String FINE =
      "{\"healthy\":true,\"later\":1,\"checks\":[{\"name\":\"x\",\"passed\":true,\"detail\":\"y\"}]}";

  private final OperationBench bench = new OperationBench();
  private final Map<String, Questions.Reply> replies = new HashMap<>();

  private final class Table implements QuestionsStub {
    @Override
    public CompletableFuture<Reply> ask(
        NodeInfo peer, String topic, String text, Duration timeout) {
      assertEquals("health", topic);
      return CompletableFuture.completedFuture(replies.get(peer.name()));
    }

    @Override
    public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
      return () -> {};
    }
  }

  private void reachable(String name, int node, Duration ago) {
    bench.reachable(name, node, ago, true, DataDescriptor.absent());
  }

  private void replies(String name, Questions.Outcome outcome, String text) {
    replies.put(name, Questions.Reply.of(outcome, text));
  }

  private ClusterNodes nodes() {
    return new ClusterNodes(
        bench.service(), bench.parts().gossip(), new Table(), () -> HandScheduler.NOW);
  }

  @Test
  void listsAllNodesWithThisOneFirst() {
    reachable("n3", 3, Duration.ofMinutes(2));
    reachable("n2", 2, Duration.ofSeconds(1));
    replies("n2", Questions.Outcome.ANSWERED, FINE);
    replies("n3", Questions.Outcome.SILENT, "cannot be reached");

    List<NodeHealthView> all = nodes().health();

    assertEquals(List.of("n1", "n2", "n3"), all.stream().map(NodeHealthView::node).toList());
    assertFalse(all.get(0).healthy(), "its etcd does not run");
    assertEquals("", all.get(0).problem());
    assertTrue(all.get(1).healthy());
    assertEquals("y", all.get(1).checks().get(0).detail());
    assertEquals(
        NodeHealthView.unresponsive("n3", "cannot be reached; last seen 2 min ago"), all.get(2));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "[]", "{}", "{\"healthy\":true,\"checks\":[{}]}", "{"})
  void reportsAnUnreadableAnswer(String text) throws E2dException {
    reachable("n2", 2, Duration.ofSeconds(1));
    replies("n2", Questions.Outcome.ANSWERED, text);

    assertEquals(
        NodeHealthView.unresponsive("n2", "gave an unreadable answer"), nodes().health("n2"));
  }

  @Test
  void healthSurvivesItsTransfer() throws E2dException {
    reachable("n2", 2, Duration.ofSeconds(1));
    replies("n2", Questions.Outcome.ANSWERED, nodes().ownHealth());

    assertEquals(nodes().health("n1").checks(), nodes().health("n2").checks());
  }

  @Test
  void refusesUnknownAndAmbiguousNames() {
    reachable("n2", 2, Duration.ofSeconds(1));
    reachable("n2", 4, Duration.ofSeconds(1));

    E2dException nobody = assertThrows(E2dException.class, () -> nodes().health("n9"));
    assertEquals(ErrorCode.NOT_FOUND, nobody.code());
    assertEquals("there is no node n9; the nodes are n1, n2", nobody.getMessage());
    E2dException two = assertThrows(E2dException.class, () -> nodes().health("n2"));
    assertEquals(ErrorCode.PRECONDITION_FAILED, two.code());
  }
}
