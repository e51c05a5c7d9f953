package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.crypto.internal.BouncyClusterKeys;

/** A key that was taken out of the files of all nodes opens nothing any more. */
class WithdrawnKeyTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @TempDir Path dir;

  private final List<GossipNode> nodes = new ArrayList<>();

  @AfterEach
  void closeAll() {
    nodes.forEach(GossipNode::close);
  }

  private GossipNode launch(String name, HostPort address, Path caKey, List<HostPort> seeds) {
    GossipNode node =
        new GossipNode(
            new GossipSettings(address, address, Optional.of(caKey), Optional.empty(), false),
            new CaKeyCredentials(caKey, BouncyClusterKeys::new),
            System::nanoTime);
    nodes.add(node);
    node.publish(node(name, address));
    node.seeds(seeds);
    return node;
  }

  @Test
  void disconnectsAPeerThatOnlyHasTheOldKey() throws Exception {
    Path previous = new TestCa(dir.resolve("former.key")).keyFile();
    String next = Files.readString(new TestCa(dir.resolve("next.key")).keyFile());
    Path first = Files.writeString(dir.resolve("1.key"), Files.readString(previous) + next);
    Path second = Files.copy(first, dir.resolve("2.key"));
    List<HostPort> all = List.of(free("127.0.0.1"), free("127.0.0.2"), free("127.0.0.3"));
    GossipNode a = launch("a", all.get(0), first, all);
    launch("b", all.get(1), second, all);
    GossipNode late = launch("late", all.get(2), previous, all);
    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b", "late")::equals);
    await().atMost(PATIENCE).until(() -> reachable(late), List.of("a", "b")::equals);
    assertEquals("", late.state().problem());

    Files.writeString(first, next);
    Files.writeString(second, next);

    await().atMost(PATIENCE).until(() -> late.state().problem().contains("caKey does not match"));
    long now = System.nanoTime();
    await()
        .atMost(PATIENCE)
        .until(() ->
            a.sightings().stream()
                .anyMatch(s -> s.info().name().equals("b") && s.lastSeenNanos() > now));
  }
}
