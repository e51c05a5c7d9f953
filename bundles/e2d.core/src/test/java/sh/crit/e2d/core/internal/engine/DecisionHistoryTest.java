package sh.crit.e2d.core.internal.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.brain.Step;

class DecisionHistoryTest {
  @Test
  void aFailedStepIsLoggedWithItsOperation() {
    Logger logger = (Logger) LoggerFactory.getLogger(Engine.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    DecisionHistory history = new DecisionHistory();
    try {
      history.ordered(Instant.EPOCH, new Step.Halt("http://n1:2379"));
      history.ended(
          "n1",
          new Step.Halt("http://n1:2379"),
          new E2dException(ErrorCode.FAILED, "etcd.stop", "", "it hangs"));
    } finally {
      logger.detachAppender(lines);
    }

    assertEquals("it hangs", history.newest(1).get(0).outcome());
    assertEquals(
        "[member=\"n1\", operation=\"etcd.stop\"]",
        lines.list.get(0).getKeyValuePairs().toString());
  }
}
