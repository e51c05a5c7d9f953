package sh.crit.e2d.gossip.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.gossip.internal.link.SecurityMismatch.Kind;

class MismatchedPeersTest {
  private final AtomicLong clock = new AtomicLong(-7_000_000_000L);
  private final MismatchedPeers mismatches = new MismatchedPeers(clock::get);

  private static InetAddress address(int last) throws UnknownHostException {
    return InetAddress.getByAddress(new byte[] {127, 0, (byte) (last / 250), (byte) (last % 250)});
  }

  private void pass(Duration time) {
    clock.addAndGet(time.toNanos());
  }

  @Test
  void countsMismatchesOfTheLastMinutes() throws Exception {
    assertEquals("", mismatches.problem(false));
    for (int i = 0; i < 12; i++) {
      mismatches.rejected(address(3), new SecurityMismatch(Kind.OTHER_KEY, null));
      pass(Duration.ofSeconds(10));
    }
    assertEquals(
        "refused 127.0.0.3 (its caKey is different or missing): 12 times in the last 5 min",
        mismatches.problem(false));
    pass(Duration.ofMinutes(6));
    assertEquals("", mismatches.problem(false));
    mismatches.rejected(address(3), new SecurityMismatch(Kind.OTHER_KEY, null));
    assertTrue(mismatches.problem(false).contains(": once in the last"), mismatches.problem(false));
    mismatches.accepted(address(3));
    assertEquals("", mismatches.problem(false));
  }

  @Test
  void eachHostIsShownOnce() throws Exception {
    InetSocketAddress node = new InetSocketAddress(address(3), 7980);
    mismatches.rejected(address(3), new SecurityMismatch(Kind.OTHER_KEY, null));
    mismatches.failed(node, new SecurityMismatch(Kind.OTHER_KEY, null));
    assertEquals(
        "127.0.0.3:7980 refuses this node: caKey does not match the cluster's",
        mismatches.problem(true));
    assertEquals(
        "refused 127.0.0.3 (its caKey is different or missing): once in the last 5 min",
        mismatches.problem(false));
    mismatches.accepted(address(3));
    assertEquals(
        "no connection to 127.0.0.3:7980: its caKey does not match the cluster's",
        mismatches.problem(false));
    mismatches.reached(node);
    assertEquals("", mismatches.problem(false));
  }

  @Test
  void manyAddressesFillNeitherMemoryNorLog() throws Exception {
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(MismatchedPeers.class);
    logger.addAppender(log);
    try {
      for (int i = 0; i < 10_000; i++) {
        mismatches.rejected(address(i), new SecurityMismatch(Kind.ONLY_OTHER_SECURED, null));
        pass(Duration.ofMillis(1));
      }
    } finally {
      logger.detachAppender(log);
    }
    String problem = mismatches.problem(false);
    assertTrue(problem.endsWith("; and 27 more"), problem);
    assertTrue(problem.length() < 1_000, problem);
    assertEquals(2, log.list.size());
  }
}
