package sh.crit.e2d.core.internal.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.core.internal.stubs.QuestionsStub;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Asker;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/** A node whose own store lacks the ordered backup. */
class RestoreReadinessTest {
  @TempDir Path dir;
  private final Map<String, Questions.Responder> answers = new HashMap<>();
  private final OperationBench bench = new OperationBench();

  private final class Wire implements QuestionsStub {
    @Override
    public CompletableFuture<Reply> ask(
        NodeInfo peer, String topic, String text, Duration timeout) {
      try {
        Reply answer = Reply.of(Outcome.ANSWERED, answers.get(topic).answer(text));
        return CompletableFuture.completedFuture(answer);
      } catch (E2dException e) {
        return CompletableFuture.completedFuture(Reply.of(Outcome.REFUSED, e.getMessage()));
      }
    }

    @Override
    public Gossip.Subscription answer(String topic, Asker asker, Responder responder) {
      answers.put(topic, responder);
      return () -> answers.remove(topic);
    }
  }

  private void require(long bytes) throws E2dException {
    bench.reachable("n2", 2, Duration.ZERO, true, DataDescriptor.absent());
    List<NodeInfo> others = List.of(bench.sightings.get(0).info());
    RestoreReadiness.Probe lacking =
        backup -> {
          throw new E2dException(ErrorCode.NOT_FOUND, "test", backup, "has no " + backup);
        };
    try (RestoreReadiness readiness =
        new RestoreReadiness(
            new Wire(),
            Asker.CLUSTER,
            lacking,
            version -> {},
            Optional::empty,
            dir.resolve("restore.db"))) {
      readiness.require(others, "b1", () -> bytes);
    }
  }

  @Test
  void receivesItFromTheNodeWithTheOperation() throws E2dException {
    require(1);

    assertTrue(answers.isEmpty(), "closed");
  }

  @Test
  void refusesWithoutSpaceForIt() {
    E2dException refused = assertThrows(E2dException.class, () -> require(1L << 60));

    assertEquals(ErrorCode.PRECONDITION_FAILED, refused.code());
    assertTrue(refused.getMessage().endsWith("n2 has no b1"), refused.getMessage());
  }
}
