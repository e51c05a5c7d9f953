package sh.crit.e2d.web.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.HealthProblem;

class AnswersTest {
  private final FakeSources sources = new FakeSources();

  private boolean isReady(String member, HealthProblem.Cause cause) {
    sources.healthProblems = List.of(new HealthProblem(member, cause, "its summary", ""));
    return new MonitoringResponses(sources, "1", Duration.ZERO).of("/ready").code()
        == WebResponse.OK;
  }

  @Test
  void ofAllHealthProblemsOnlyItsOwnWrongDataMakesAMemberUnready() {
    for (HealthProblem.Cause cause : HealthProblem.Cause.values()) {
      assertEquals(cause != HealthProblem.Cause.DATA_DIFFERS, isReady("n1", cause), cause.name());
      assertTrue(isReady("n3", cause) && isReady("", cause), cause.name());
    }
  }

  @Test
  void readinessDoesNotWaitForOtherMembers() {
    assertTrue(isReady("n3", HealthProblem.Cause.HUNG));
    assertEquals(0, sources.statusAsked.get());
  }

  @Test
  void readinessIsNotCachedForLong() {
    MonitoringResponses answers = new MonitoringResponses(sources, "1", Duration.ofHours(1));
    assertEquals(WebResponse.OK, answers.of("/ready").code());
    sources.healthProblems =
        List.of(new HealthProblem("n1", HealthProblem.Cause.DATA_DIFFERS, "its summary", ""));
    await().until(() -> answers.of("/ready").code() != WebResponse.OK);
  }
}
