package sh.crit.e2d.itests.chaos.fault;

import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.net.Host;
import sh.crit.e2d.itests.chaos.net.Network;
import sh.crit.e2d.itests.harness.Commands;

/** Faults of the network between the nodes. */
final class LinkFaults {
  private static final Duration FLAP = Duration.ofMillis(900);
  private static final int DISCARD_PORT = 9;

  private LinkFaults() {}

  static void isolate(Scene scene) {
    apart(scene, List.of(scene.victim()), Network::part);
    scene.last();
  }

  /** The victim is deaf, or is not heard. */
  static void oneWay(Scene scene) {
    boolean deaf = scene.random().nextBoolean();
    apart(
        scene,
        List.of(scene.victim()),
        (victim, rest) -> Network.deafen(deaf ? rest : victim, deaf ? victim : rest));
    scene.last();
  }

  /** The link of the victim fails and recovers repeatedly. */
  static void flap(Scene scene) {
    AtomicBoolean up = new AtomicBoolean(true);
    apart(
        scene,
        List.of(scene.victim()),
        (victim, rest) ->
            scene.repeat(
                FLAP,
                () -> {
                  if (up.getAndSet(!up.get())) {
                    Network.part(victim, rest);
                  } else {
                    Network.unite(victim, rest);
                  }
                }));
    scene.last();
  }

  /** The largest minority is cut off. */
  static void split(Scene scene) {
    int count = scene.members().size() / 2;
    apart(scene, Stream.generate(scene::victim).limit(count).toList(), Network::part);
    scene.last();
  }

  private static void apart(
      Scene scene, List<ChaosNode> victims, BiConsumer<List<Host>, List<Host>> how) {
    List<Host> some = victims.stream().map(ChaosNode::host).toList();
    List<Host> rest =
        scene.cluster().known().stream()
            .map(ChaosNode::host)
            .filter(h -> !some.contains(h))
            .toList();
    victims.forEach(scene::silence);
    victims.forEach(scene::sicken);
    scene.atEnd(() -> Network.unite(some, rest));
    how.accept(some, rest);
  }

  /** All links are late and lossy, or narrow if the kernel cannot delay packets. */
  static void slow(Scene scene) {
    boolean delays = Network.delays();
    scene.excuses().explainOutage();
    for (ChaosNode node : scene.cluster().known()) {
      node.host().slow(delays);
      scene.atEnd(node.host()::fullSpeed);
    }
    scene.last();
  }

  static void peerPort(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.sicken(victim);
    block(scene, victim, 2380, "peer_port_unreachable: .*(peer|2380)");
  }

  static void clientPort(Scene scene) {
    block(scene, scene.victim(), 2379, "port_unreachable: .*(client|2379)");
  }

  private static void block(Scene scene, ChaosNode victim, int port, String cause) {
    victim.host().block(port);
    scene.atEnd(() -> victim.host().unblock(port));
    scene.begun();
    scene.named(victim, cause);
  }

  /**
   * Datagrams to this process keep the queue of a narrow link at the size of one socket's buffer.
   * That delays every packet by about 200 ms and loses none, also on a kernel without netem.
   */
  static void congested(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.sicken(victim);
    victim.host().narrow();
    scene.atEnd(victim.host()::fullSpeed);
    String here = scene.cluster().network().here();
    try {
      scene.atEnd(new DatagramSocket(new InetSocketAddress(here, DISCARD_PORT))::close);
    } catch (SocketException e) {
      throw new UncheckedIOException(e);
    }
    List<String> flood = new ArrayList<>(victim.host().prefix());
    String script = "exec dd if=/dev/zero bs=1400 >/dev/udp/" + here + "/" + DISCARD_PORT;
    flood.addAll(List.of("bash", "-c", script));
    scene.atEnd(Commands.start(flood)::destroyForcibly);
    scene.begun();
    scene.named(victim, "slow_links: .*round trip");
  }
}
