package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.gossip.contract.SampleNodes.because;
import static sh.crit.e2d.gossip.contract.SampleNodes.free;
import static sh.crit.e2d.gossip.contract.SampleNodes.node;
import static sh.crit.e2d.gossip.contract.SampleNodes.reachable;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jgroups.JChannel;
import org.jgroups.ObjectMessage;
import org.jgroups.Version;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.Security;
import sh.crit.e2d.internal.cluster.NodeInfo;

/** Other programs, port scanners and servers that never answer must not block gossip. */
@Tag("long")
class HostileNetworkTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final byte[] PLAIN_COOKIE = "bela".getBytes(StandardCharsets.US_ASCII);

  @TempDir Path dir;

  private final List<AutoCloseable> open = new ArrayList<>();
  private TestCa ca;

  @BeforeEach
  void makeCa() throws Exception {
    ca = new TestCa(dir.resolve("ca.key"));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  private GossipNode launch(String name, HostPort address, boolean secured) {
    GossipNode node =
        new GossipNode(
            new GossipSettings(
                address,
                address,
                secured ? Optional.of(ca.keyFile()) : Optional.empty(),
                Optional.empty(),
                false),
            secured ? ca.ofHolder() : GossipCredentials.NONE,
            System::nanoTime);
    open.add(node);
    node.publish(node(name, address));
    return node;
  }

  private Socket strangerTo(HostPort address, byte... bytes) throws IOException {
    Socket socket = new Socket();
    open.add(socket);
    socket.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.9"), 0));
    socket.connect(new InetSocketAddress(address.host(), address.port()), 5_000);
    socket.getOutputStream().write(bytes);
    return socket;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hangingAndInvalidConnectionsAreClosedAndBlockNobody(boolean secured) throws Exception {
    HostPort first = free("127.0.0.1");
    HostPort second = free("127.0.0.2");
    GossipNode a = launch("a", first, secured);
    a.seeds(List.of());
    await().atMost(PATIENCE).until(() -> a.state().joined());
    Random random = new Random(1);
    byte[] garbage = new byte[4_000];
    random.nextBytes(garbage);
    List<Socket> strangers = new ArrayList<>();
    for (int i = 0; i < 15; i++) {
      strangers.add(strangerTo(first)); // sends nothing
      strangers.add(strangerTo(first, PLAIN_COOKIE)); // stops within the preamble
      strangers.add(
          strangerTo(first, (byte) 22, (byte) 3, (byte) 1)); // stops within the TLS handshake
      strangers.add(strangerTo(first, garbage));
      strangerTo(first).close(); // a port scanner
    }

    GossipNode b = launch("b", second, secured);
    b.seeds(List.of(first));

    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
    await().atMost(PATIENCE).until(() -> reachable(b), List.of("a")::equals);
    for (Socket stranger : strangers) {
      assertEnded(stranger);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void manySeedsThatNeverAnswerBlockNobody(boolean secured) throws Exception {
    HostPort first = free("127.0.0.1");
    HostPort second = free("127.0.0.2");
    try (ServerSocket tarpit = new ServerSocket(0, 500)) {
      List<HostPort> seeds = new ArrayList<>();
      for (int i = 1; i <= 40; i++) {
        seeds.add(new HostPort("127.0.1." + i, tarpit.getLocalPort()));
      }
      seeds.add(second);
      GossipNode a = launch("a", first, secured);
      GossipNode b = launch("b", second, secured);
      a.seeds(seeds);
      b.seeds(List.of());

      await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
      // Messages keep coming, although the other seeds never answer.
      for (int i = 0; i < 4; i++) {
        long last = a.sightings().get(0).lastSeenNanos();
        await().atMost(PATIENCE).until(() -> a.sightings().get(0).lastSeenNanos() > last);
      }
    }
  }

  @Test
  void anOversizedFrameClosesOnlyItsConnection() throws Exception {
    HostPort first = free("127.0.0.1");
    HostPort second = free("127.0.0.2");
    GossipNode a = launch("a", first, false);
    GossipNode b = launch("b", second, false);
    a.seeds(List.of(second));
    await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
    await().atMost(PATIENCE).until(() -> reachable(b), List.of("a")::equals);

    ByteBuffer frame = ByteBuffer.allocate(64);
    frame.put(PLAIN_COOKIE).putShort(Version.version).putShort((short) 7);
    frame.put((byte) 4).put(new byte[] {127, 0, 0, 9}).putShort((short) 7980);
    frame.putInt(Integer.MAX_VALUE);

    assertEnded(strangerTo(first, frame.array()));
    long start = a.sightings().get(0).lastSeenNanos();
    await().atMost(PATIENCE).until(() -> a.sightings().get(0).lastSeenNanos() > start);
    assertEquals(List.of("a"), reachable(b));
  }

  /** Reading an object can run code, so a stranger's object must not even be read. */
  @Test
  void javaObjectsOfStrangersAreNotRead() throws Exception {
    HostPort first = free("127.0.0.1");
    HostPort second = free("127.0.0.2");
    GossipNode a = launch("a", first, false);
    a.seeds(List.of());
    await().atMost(PATIENCE).until(() -> a.state().joined());
    MismatchedPeers mismatches = new MismatchedPeers(System::nanoTime);
    Group.Config config =
        new Group.Config(
            new InetSocketAddress(second.host(), second.port()),
            new InetSocketAddress(second.host(), second.port()),
            new Security(Optional.empty(), Optional.empty(), () -> false, System::nanoTime),
            () -> List.of(new InetSocketAddress(first.host(), first.port())),
            mismatches);
    try (JChannel stranger =
        new JChannel(
            ProtocolStacks.of(config, new SeedDiscovery(config.seeds(), () -> {}), new Merger()))) {
      stranger.connect("e2d-gossip-1");
      await().atMost(PATIENCE).until(() -> stranger.getView().size() == 2);

      stranger.send(new ObjectMessage(null, new Witness()));
      stranger.send(Group.unreliable(null, GossipMessage.of(1, node("b", second)).encode()));

      await().atMost(PATIENCE).until(() -> reachable(a), List.of("b")::equals);
      assertFalse(Witness.READ.get());
    }
  }

  /** Notes that it was read. */
  private static final class Witness implements Serializable {
    private static final long serialVersionUID = 1;
    private static final AtomicBoolean READ = new AtomicBoolean();

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      READ.set(true);
      in.defaultReadObject();
    }
  }

  @Test
  void aStateThatIsTooLargeIsReportedAndNotSent() throws Exception {
    HostPort first = free("127.0.0.1");
    HostPort second = free("127.0.0.2");
    GossipNode a = launch("a", first, false);
    GossipNode b = launch("b", second, false);
    a.seeds(List.of(second));
    await().atMost(PATIENCE).until(() -> reachable(b), List.of("a")::equals);

    NodeInfo fine = b.sightings().get(0).info();
    a.publish(because(fine, "x".repeat(GossipMessage.MAX_BYTES)));
    await().atMost(PATIENCE).until(() -> a.state().problem().contains("more than peers accept"));
    assertEquals(fine, b.sightings().get(0).info());

    a.publish(because(fine, "less"));
    await().atMost(PATIENCE).until(() -> b.sightings().get(0).info().reason().equals("less"));
    assertEquals("", a.state().problem());
  }

  /** The node has closed or reset the connection; a timeout fails the test. */
  private static void assertEnded(Socket socket) throws IOException {
    socket.setSoTimeout((int) PATIENCE.toMillis());
    try {
      // A TLS alert may come before the end.
      byte[] last = socket.getInputStream().readNBytes(1_000);
      assertTrue(last.length < 1_000, "the other program gets an answer");
    } catch (SocketException e) {
      assertTrue(e.getMessage().contains("reset"), e.getMessage());
    }
  }
}
