package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.stack.Protocol;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.TimeScheduler3;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

class SuspectCheckTest {
  private final SuspectCheck check = new SuspectCheck(30);
  private final List<Address> givenUp = new CopyOnWriteArrayList<>();

  /** Nobody answers. */
  private static final class Silence extends TCP {
    @Override
    public Object down(Message question) {
      return null;
    }
  }

  private final class Above extends Protocol {
    @Override
    public Object up(Event event) {
      return givenUp.addAll(event.<Collection<Address>>getArg());
    }
  }

  @Test
  void speaksTheProtocolOfEarlierVersions() {
    assertEquals(new VERIFY_SUSPECT2().getId(), check.getId());
  }

  @Test
  void givesUpEachUnreachableSuspectAndRestsInBetween() throws Exception {
    TimeScheduler timer = new TimeScheduler3();
    try {
      check.setDownProtocol(new Silence().setTimer(timer));
      check.setUpProtocol(new Above());
      check.init();
      check.start();
      assertEquals(0, timer.size());
      for (int i = 0; i < 2; i++) {
        Address node = UUID.randomUUID();
        check.up(new Event(Event.SUSPECT, List.of(node)));
        await().atMost(Duration.ofSeconds(30)).until(() -> givenUp.contains(node));
      }
    } finally {
      timer.stop();
    }
  }
}
