package sh.crit.e2d.gossip.contract;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.because;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Gossip;

/** What every {@link Gossip} must do; a provider's test extends it with a factory method. */
public abstract class GossipContractTest {
  protected static final Duration PATIENCE = Duration.ofMinutes(2);

  private final List<Running> running = new CopyOnWriteArrayList<>();

  /**
   * A gossip of a node.
   *
   * @param gossip the service
   * @param address where it is reached
   * @param stop ends it
   */
  public record Running(Gossip gossip, HostPort address, Runnable stop) {}

  /** Starts a gossip that listens at the address. */
  protected abstract Running start(HostPort address) throws Exception;

  @AfterEach
  void stopAll() {
    running.forEach(one -> one.stop().run());
  }

  protected final Running launch(HostPort address) throws Exception {
    Running one = start(address);
    running.add(one);
    return one;
  }

  protected final void stop(Running one) {
    running.remove(one);
    one.stop().run();
  }

  protected static List<HostPort> threeAddresses() throws IOException {
    return List.of(free("127.0.0.1"), free("127.0.0.2"), free("127.0.0.3"));
  }

  /** Starts a, b, c at these addresses, each with all of them as seeds. */
  protected final List<Running> launchAll(List<HostPort> addresses) throws Exception {
    List<Running> all = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      Running one = launch(addresses.get(i));
      one.gossip().publish(node(String.valueOf((char) ('a' + i)), addresses.get(i)));
      one.gossip().seeds(addresses);
      all.add(one);
    }
    return all;
  }

  @Test
  void eachNodeSeesAllOthersAndNotItself() throws Exception {
    List<Running> all = launchAll(threeAddresses());

    await().atMost(PATIENCE).until(() -> reachable(all.get(0).gossip()), List.of("b", "c")::equals);
    await().atMost(PATIENCE).until(() -> reachable(all.get(1).gossip()), List.of("a", "c")::equals);
    await().atMost(PATIENCE).until(() -> reachable(all.get(2).gossip()), List.of("a", "b")::equals);
    for (Running one : all) {
      assertTrue(one.gossip().state().joined());
      assertEquals("", one.gossip().state().problem());
    }
  }

  @Test
  void worksBeforeSeedsAndStateAreSet() throws Exception {
    List<HostPort> addresses = threeAddresses();
    Gossip first = launch(addresses.get(0)).gossip();
    assertEquals(List.of(), first.sightings());
    await().atMost(PATIENCE).until(() -> first.state().joined());

    Gossip second = launch(addresses.get(1)).gossip();
    second.publish(node("b", addresses.get(1)));
    await().atMost(PATIENCE).until(() -> second.state().joined());
    first.seeds(List.of(addresses.get(1)));

    await().atMost(PATIENCE).until(() -> reachable(first), List.of("b")::equals);
    assertEquals(List.of(), reachable(second), "a node that has published nothing is not seen");
  }

  @Test
  void listenersAreCalledForChangesAndNotForRepetitions() throws Exception {
    List<HostPort> addresses = threeAddresses();
    Gossip first = launch(addresses.get(0)).gossip();
    Gossip second = launch(addresses.get(1)).gossip();
    AtomicInteger calls = new AtomicInteger();
    Gossip.Subscription subscription = second.onChange(calls::incrementAndGet);
    first.publish(node("a", addresses.get(0)));
    first.seeds(addresses);
    second.seeds(addresses);
    await().atMost(PATIENCE).until(() -> calls.get() == 1);

    PeerSighting before = second.sightings().get(0);
    await()
        .atMost(PATIENCE)
        .until(() -> second.sightings().get(0).lastSeenNanos() > before.lastSeenNanos());
    assertEquals(1, calls.get(), "nothing but the time has changed");

    NodeInfo changed = because(before.info(), "waits for b");
    first.publish(changed);
    await().atMost(PATIENCE).until(() -> second.sightings().get(0).info().equals(changed));
    await().atMost(PATIENCE).until(() -> calls.get() == 2);

    subscription.close();
    first.publish(because(changed, "waits for c"));
    await()
        .atMost(PATIENCE)
        .until(() -> second.sightings().get(0).info().reason().equals("waits for c"));
    assertEquals(2, calls.get(), "the subscription has ended");
  }

  @Test
  void theLastMessageOfAnUnreachablePeerIsKept() throws Exception {
    List<Running> all = launchAll(threeAddresses());
    Gossip observer = all.get(0).gossip();
    await().atMost(PATIENCE).until(() -> reachable(observer), List.of("b", "c")::equals);

    stop(all.get(1));
    // Its last messages may still be on their way.
    awaitMessagesOfC(observer, Duration.ofSeconds(1));
    PeerSighting last = sightingOf(observer, "b");
    awaitMessagesOfC(observer, Duration.ofSeconds(3));

    assertEquals(last, sightingOf(observer, "b"));
  }

  private static void awaitMessagesOfC(Gossip observer, Duration time) {
    long since = sightingOf(observer, "c").lastSeenNanos();
    await()
        .atMost(PATIENCE)
        .until(() -> sightingOf(observer, "c").lastSeenNanos() - since > time.toNanos());
  }

  @Test
  void aRestartedNodeReplacesItsPreviousInstance() throws Exception {
    List<HostPort> addresses = threeAddresses();
    List<Running> all = launchAll(addresses);
    Gossip observer = all.get(0).gossip();
    await().atMost(PATIENCE).until(() -> reachable(observer), List.of("b", "c")::equals);

    stop(all.get(1));
    NodeInfo restarted = node("b", addresses.get(1));
    Running again = launch(addresses.get(1));
    again.gossip().publish(restarted);
    again.gossip().seeds(addresses);

    await().atMost(PATIENCE).until(() -> sightingOf(observer, "b").info().equals(restarted));
    assertEquals(List.of("b", "c"), reachable(observer));
  }

  @Test
  void twoNodesOfTheSameNameAreBothSeen() throws Exception {
    List<HostPort> addresses = threeAddresses();
    List<Running> all = launchAll(addresses);
    all.get(2).gossip().publish(node("b", addresses.get(2)));

    await().atMost(PATIENCE).until(() -> reachable(all.get(0).gossip()), List.of("b", "b")::equals);
  }

  protected static PeerSighting sightingOf(Gossip gossip, String name) {
    return gossip.sightings().stream()
        .filter(sighting -> sighting.info().name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
