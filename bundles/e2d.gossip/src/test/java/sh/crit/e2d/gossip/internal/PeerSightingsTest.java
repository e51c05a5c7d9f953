package sh.crit.e2d.gossip.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.because;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.PeerSightings.Effect;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;

class PeerSightingsTest {
  private static final HostPort HERE = new HostPort("10.0.2.15", 7980);
  private static final HostPort THERE = new HostPort("10.0.2.16", 7980);

  /** Close to an overflow, which System.nanoTime may have. */
  private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);

  private final PeerSightings sightings = new PeerSightings(clock::get);

  private void pass(Duration time) {
    clock.addAndGet(time.toNanos());
  }

  @Test
  void keepsTheLastMessageAndItsTime() {
    NodeInfo first = node("a", HERE);
    NodeInfo second = because(first, "x");

    assertEquals(Effect.NEW, sightings.update(GossipMessage.of(1, first)));
    pass(Duration.ofSeconds(1));
    assertEquals(Effect.RENEWED, sightings.update(GossipMessage.of(2, first)));
    assertEquals(List.of(new PeerSighting(first, clock.get())), sightings.list());
    assertEquals(Effect.CHANGED, sightings.update(GossipMessage.of(3, second)));
    assertEquals(List.of(new PeerSighting(second, clock.get())), sightings.list());
  }

  @Test
  void ignoresRepeatedAndLateMessages() {
    NodeInfo first = node("a", HERE);
    NodeInfo second = because(first, "x");
    sightings.update(GossipMessage.of(2, second));
    long reachable = clock.get();
    pass(Duration.ofSeconds(1));

    assertEquals(Effect.STALE, sightings.update(GossipMessage.of(1, first)));
    assertEquals(Effect.STALE, sightings.update(GossipMessage.of(2, second)));
    assertEquals(List.of(new PeerSighting(second, reachable)), sightings.list());
  }

  @Test
  void aNewInstanceReplacesThePreviousOneAtItsAddress() {
    NodeInfo previous = node("a", HERE);
    NodeInfo present = node("renamed", HERE);
    sightings.update(GossipMessage.of(7, previous));

    assertEquals(Effect.NEW, sightings.update(GossipMessage.of(1, present)));
    assertEquals(Effect.STALE, sightings.update(GossipMessage.of(8, previous)), "a late message");
    assertEquals(List.of(new PeerSighting(present, clock.get())), sightings.list());
  }

  @Test
  void keepsNodesOfTheSameNameAtDifferentAddresses() {
    sightings.update(GossipMessage.of(1, node("a", HERE)));
    sightings.update(GossipMessage.of(1, node("a", THERE)));

    assertEquals(2, sightings.list().size());
  }

  @Test
  void removesUnreachablePeersAfterAnHour() {
    sightings.update(GossipMessage.of(1, node("a", HERE)));
    pass(Duration.ofMinutes(1));
    sightings.update(GossipMessage.of(1, node("b", THERE)));
    pass(Duration.ofMinutes(59));
    assertFalse(sightings.expire());
    assertEquals(2, sightings.list().size());

    pass(Duration.ofSeconds(1));
    assertTrue(sightings.expire());
    assertEquals("b", sightings.list().get(0).info().name());
    assertEquals(1, sightings.list().size());
  }

  @Test
  void tooManyPeersReplaceTheLongestUnreachableFirst() {
    NodeInfo living = node("living", HERE);
    sightings.update(GossipMessage.of(1, node("silent", THERE)));
    pass(Duration.ofSeconds(30));
    sightings.update(GossipMessage.of(1, living));
    for (int i = 0; i < PeerSightings.LIMIT - 1; i++) {
      pass(Duration.ofMillis(1));
      sightings.update(GossipMessage.of(1, node("flood" + i, new HostPort("10.9.9.9", 1 + i))));
    }

    List<String> names = sightings.list().stream().map(s -> s.info().name()).toList();
    assertEquals(PeerSightings.LIMIT, names.size());
    assertTrue(names.contains("living"));
    assertFalse(names.contains("silent"));
  }
}
