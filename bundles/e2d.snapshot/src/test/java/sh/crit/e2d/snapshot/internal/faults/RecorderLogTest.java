package sh.crit.e2d.snapshot.internal.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.snapshot.internal.incremental.recorder.Recorder;

/** What a recorder logs while the store can be read, but takes nothing. */
class RecorderLogTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Recorder.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @TempDir(factory = MemoryDir.class)
  Path dir;

  @BeforeEach
  void listen() {
    log.start();
    logger.setLevel(Level.INFO);
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.setLevel(null);
    logger.detachAppender(log);
  }

  private long lines(String with) {
    return log.list.stream().filter(line -> line.getFormattedMessage().contains(with)).count();
  }

  private static void record(World world, Recorder recorder) {
    for (int i = 0; i < 10; i++) {
      world.change();
      world.timing.pass(Duration.ofSeconds(5));
      recorder.turn(true);
    }
  }

  @Test
  void eachFailureIsLoggedOnce() throws Exception {
    World world = new World(dir, EveryStepTest.forms().get(0));
    world.backup();
    Recorder recorder = world.recorder();
    for (int failure = 1; failure <= 2; failure++) {
      world.steps.plan(Fault.FULL, 1);
      record(world, recorder);
      assertEquals(failure, lines("not recorded"), log.list::toString);
      world.steps.heal();
      record(world, recorder);
      assertEquals(failure, lines("recorded again"), log.list::toString);
    }
    assertEquals(1, lines("recording changes after"), log.list::toString);
  }
}
