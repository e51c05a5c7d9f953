package sh.crit.e2d.core.internal.osgi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.HandScheduler;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.stubs.QuestionsStub;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.node.NodeService;
import sh.crit.e2d.internal.operation.Operation;
import sh.crit.e2d.internal.operation.OperationView;

/** Node n1 asks n2 and n3 to restart. Their replies come from a table. */
class RollingRestartTest {
  private final OperationBench bench = new OperationBench();
  private final Map<String, Questions.Reply> replies = new HashMap<>();
  private final List<String> restarted = new ArrayList<>();
  private final List<String> progress = new ArrayList<>();
  private final List<NodeHealthView> health = new ArrayList<>();
  private String leader = "n1";

  private final class Table implements QuestionsStub {
    @Override
    public CompletableFuture<Reply> ask(
        NodeInfo peer, String topic, String text, Duration timeout) {
      assertEquals("restart", topic);
      restarted.add(peer.name());
      return CompletableFuture.completedFuture(replies.get(peer.name()));
    }

    @Override
    public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
      return () -> {};
    }
  }

  /** An e2d process that accepts one operation. */
  private NodeService nodeService() {
    return (NodeService)
        Proxy.newProxyInstance(
            NodeService.class.getClassLoader(),
            new Class<?>[] {NodeService.class},
            (proxy, method, arguments) -> {
              assertEquals("operation", method.getName());
              assertEquals(Operation.Kind.RESTART, ((Operation) arguments[0]).kind());
              restarted.add("n1");
              return new OperationView("restart", true, "", List.of("done here"));
            });
  }

  private RollingRestart nodes() {
    return new RollingRestart(
        nodeService(),
        new Table(),
        () ->
            new KnownNodes(
                KnownNodesTest.status(
                    leader,
                    KnownNodesTest.member("n1", 1),
                    KnownNodesTest.member("n2", 2),
                    KnownNodesTest.member("n3", 3)),
                List.copyOf(bench.sightings),
                () -> HandScheduler.NOW),
        () -> health);
  }

  private void reachable(String name, int node, Duration ago) {
    bench.reachable(name, node, ago, true, DataDescriptor.absent());
  }

  @BeforeEach
  void everybodyIsThere() {
    reachable("n2", 2, Duration.ofSeconds(1));
    reachable("n3", 3, Duration.ofSeconds(1));
    replies.put("n2", Questions.Reply.of(Questions.Outcome.ANSWERED, "done\nthere"));
    replies.put("n3", Questions.Reply.of(Questions.Outcome.ANSWERED, "done"));
  }

  @Test
  void leaderRestartsLast() throws E2dException {
    assertEquals(
        List.of("n2: done; there", "n3: done", "n1: done here"), nodes().all(progress::add));
    assertEquals(3, progress.size());
    restarted.clear();
    leader = "n2";

    nodes().all(progress::add);

    assertEquals(List.of("n1", "n3", "n2"), restarted);
  }

  @Test
  void stopsAtTheFirstFailure() {
    replies.put(
        "n3", Questions.Reply.of(Questions.Outcome.REFUSED, "refused: n2 is not answering"));

    E2dException failure = assertThrows(E2dException.class, () -> nodes().all(progress::add));

    assertEquals(List.of("n2", "n3"), restarted);
    assertEquals(
        "stopped at n3: n3 refused: n2 is not answering; restarted before: n2",
        failure.getMessage());
  }

  @Test
  void refusesToStartIfAMemberIsUnreachable() {
    health.add(NodeHealthView.unresponsive("n9", "is no member"));
    health.add(NodeHealthView.unresponsive("n3", "cannot be reached"));

    E2dException failure = assertThrows(E2dException.class, () -> nodes().all(progress::add));

    assertEquals(ErrorCode.PRECONDITION_FAILED, failure.code());
    assertTrue(
        failure.getMessage().startsWith("nothing was done: n3 cannot be reached"),
        failure.getMessage());
    assertEquals(List.of(), restarted);
  }

  @Test
  void restartsASingleNode() throws E2dException {
    assertEquals(List.of("done", "there"), nodes().one("n2"));
    assertEquals(List.of("done here"), nodes().one("n1"));
    replies.put("n2", Questions.Reply.of(Questions.Outcome.SILENT, "went away"));

    E2dException silence = assertThrows(E2dException.class, () -> nodes().one("n2"));

    assertEquals(ErrorCode.UNREACHABLE, silence.code());
    assertEquals("n2 went away; e2d health n2 shows its state", silence.getMessage());
  }
}
