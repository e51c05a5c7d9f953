package sh.crit.e2d.gossip.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.contract.SampleNodes;
import sh.crit.e2d.internal.cluster.NodeInfo;

class RepeatedStatesTest {
  private static final NodeInfo A = SampleNodes.node("a", new HostPort("127.0.0.1", 7980));
  private static final NodeInfo B = SampleNodes.because(A, "another reason");

  private final RepeatedStates states = new RepeatedStates();

  private static String text(long sequence, NodeInfo node) {
    return new String(GossipMessage.of(sequence, node).encode(), UTF_8);
  }

  /** In the middle of a buffer, as JGroups may pass it. */
  private GossipMessage read(String text) throws IOException {
    byte[] bytes = ("xx" + text + "yy").getBytes(UTF_8);
    return states.decode(bytes, 2, bytes.length - 4);
  }

  @Test
  void writesWhatEveryVersionReads() {
    long sequence = -11;
    for (NodeInfo node : new NodeInfo[] {A, A, B, B, A}) {
      sequence += 7;
      assertArrayEquals(
          GossipMessage.of(sequence, node).encode(),
          states.encode(GossipMessage.of(sequence, node)));
    }
  }

  @Test
  void readsEachStateOnce() throws IOException {
    NodeInfo first = read(text(-1, A)).node();
    assertEquals(GossipMessage.of(2, B), read(text(2, B)));

    GossipMessage again = read(text(Long.MAX_VALUE, A));
    assertSame(first, again.node());
    assertEquals(GossipMessage.of(Long.MAX_VALUE, A), again);

    for (int i = 0; i < 20; i++) {
      read(text(i, SampleNodes.because(A, "reason " + i)));
    }
    assertNotSame(first, read(text(3, A)).node(), "few are kept");
  }

  @Test
  void aKnownStateExcusesNothingElse() throws IOException {
    String good = text(4711, A);
    read(good);

    assertEquals(3, read(good.replace("\"schema\":2", "\"schema\":3")).schema());
    assertThrows(IOException.class, () -> read(good.replace(":4711,", ":4-1,")));
    assertThrows(IOException.class, () -> read(good.replace(":4711,", ":,")));
    for (int end = 0; end < good.length(); end++) {
      String cut = good.substring(0, end);
      assertThrows(IOException.class, () -> read(cut), cut);
    }
  }
}
