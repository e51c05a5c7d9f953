package sh.crit.e2d.gossip.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.gossip.internal.link.LinkFactory;
import sh.crit.e2d.gossip.internal.link.MismatchedPeers;
import sh.crit.e2d.gossip.internal.link.Security;

/** A peer that does not read fills the send buffer, just as a machine that has lost power. */
@Tag("long")
class StalledWriteTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir Path dir;

  private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();

  private record Connection(Socket link, Socket peer) {}

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable one : open) {
      one.close();
    }
  }

  private <T extends AutoCloseable> T closing(T one) {
    open.add(one);
    return one;
  }

  private LinkFactory listening(Optional<SSLContext> tls) throws IOException {
    LinkFactory links =
        new LinkFactory(
            new Security(tls, Optional.empty(), () -> false, System::nanoTime),
            Thread::new,
            new MismatchedPeers(System::nanoTime));
    closing(links.createServerSocket("test")).bind(new InetSocketAddress(LOOPBACK, 0));
    return links;
  }

  private Connection connect(LinkFactory links, Optional<SSLContext> tls) throws Exception {
    ServerSocket server =
        closing(
            tls.isEmpty()
                ? new ServerSocket()
                : tls.get().getServerSocketFactory().createServerSocket());
    server.setReceiveBufferSize(64 * 1024);
    server.bind(new InetSocketAddress(LOOPBACK, 0));
    FutureTask<Socket> peer =
        new FutureTask<>(() -> {
          Socket accepted = server.accept();
          if (accepted instanceof SSLSocket secured) {
            secured.startHandshake();
          }
          return accepted;
        });
    new Thread(peer).start();
    Socket link = closing(links.createSocket("test"));
    link.setSendBufferSize(64 * 1024);
    link.connect(server.getLocalSocketAddress());
    return new Connection(link, closing(peer.get()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aStalledWriteClosesOnlyItsConnection(boolean secured) throws Exception {
    Optional<SSLContext> tls =
        secured ? new TestCa(dir.resolve("ca.key")).ofHolder().load() : Optional.empty();
    LinkFactory links = listening(tls);
    Connection idle = connect(links, tls);
    idle.link().getOutputStream().write(1);
    Socket stalled = connect(links, tls).link();
    OutputStream out = stalled.getOutputStream();

    assertThrows(IOException.class, () -> out.write(new byte[8 << 20]));

    assertTrue(stalled.isClosed());
    idle.link().getOutputStream().write(2);
    assertEquals(1, idle.peer().getInputStream().read());
    assertEquals(2, idle.peer().getInputStream().read());
  }

  @Test
  void aLongWriteToASlowPeerIsCompleted() throws Exception {
    Connection slow = connect(listening(Optional.empty()), Optional.empty());
    byte[] message = new byte[8 << 20];
    FutureTask<Integer> writing =
        new FutureTask<>(() -> {
          slow.link().getOutputStream().write(message);
          return message.length;
        });
    new Thread(writing).start();

    int[] received = {0};
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(150))
        .until(() -> {
          received[0] += slow.peer().getInputStream().readNBytes(256 * 1024).length;
          return received[0] == message.length || slow.link().isClosed();
        });

    assertEquals(message.length, writing.get());
  }
}
