package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.Security;

class GroupTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final List<Group> groups = new ArrayList<>();

  @AfterEach
  void closeAll() {
    groups.forEach(Group::close);
  }

  /** Records what it receives, and runs something as soon as the group listens. */
  private static final class Recorder implements Group.Listener {
    private final List<String> received = new CopyOnWriteArrayList<>();
    private volatile String thread = "";
    private volatile Runnable onListening = () -> {};

    @Override
    public void received(Group.Peer from, byte[] bytes, int offset, int length) {
      thread = Thread.currentThread().getName();
      received.add(new String(bytes, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public void viewChanged() {
      received.add("view");
    }

    @Override
    public void listening() {
      onListening.run();
    }

    @Override
    public void addressesChanged() {
      onListening.run();
    }
  }

  private Group prepare(InetSocketAddress at, Recorder recorder) throws Exception {
    Group.Config config =
        new Group.Config(
            at,
            at,
            new Security(Optional.empty(), Optional.empty(), () -> false, System::nanoTime),
            List::of,
            new MismatchedPeers(System::nanoTime));
    Group group = Group.prepare(config, recorder);
    groups.add(group);
    return group;
  }

  private static InetSocketAddress at(String host) throws Exception {
    HostPort free = free(host);
    return GroupJoiner.resolve(free);
  }

  /** The first node does not know the second, so they never form a group. */
  @Test
  void aNodeThatIsStillJoiningReachesAnotherGroup() throws Exception {
    InetSocketAddress first = at("127.0.0.1");
    InetSocketAddress second = at("127.0.0.2");
    Recorder a = new Recorder();
    prepare(first, a).join();
    Recorder b = new Recorder();
    Group group = prepare(second, b);
    b.onListening =
        () -> {
          b.received.add("listening");
          group.sendTo(first, "hello".getBytes(StandardCharsets.UTF_8));
        };

    group.join();

    await().atMost(PATIENCE).until(() -> a.received, List.of("view", "hello")::equals);
    assertEquals(List.of("listening", "view"), b.received, "sent before it was in any group");
    assertEquals(1, group.size());
    assertTrue(a.thread.startsWith("Connection.Receiver"), "no other is woken: " + a.thread);
  }

  @Test
  void nothingIsSentBeforeTheNodeListens() throws Exception {
    InetSocketAddress first = at("127.0.0.1");
    InetSocketAddress second = at("127.0.0.2");
    Recorder a = new Recorder();
    prepare(first, a).join();
    Group group = prepare(second, new Recorder());

    group.sendTo(first, "early".getBytes(StandardCharsets.UTF_8));
    group.join();
    group.sendTo(first, "later".getBytes(StandardCharsets.UTF_8));

    await().atMost(PATIENCE).until(() -> a.received, List.of("view", "later")::equals);
  }
}
