package sh.crit.e2d.launcher.internal.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.files.ProcessRecord;

class EtcdHeadStartTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Duration MAX = Duration.ofSeconds(4);

  @TempDir Path directory;
  private NodeFiles files;

  @BeforeEach
  void home() throws Exception {
    files = new NodeFiles(directory);
    Files.createDirectories(files.home());
  }

  /** This process stands in for etcd. */
  private void recordEtcd() throws Exception {
    ProcessRecord.of(ProcessHandle.current().pid()).orElseThrow().write(files.etcdPid());
  }

  @Test
  void doesNotWaitForARunningEtcd() throws Exception {
    recordEtcd();
    AtomicInteger looks = new AtomicInteger();
    new EtcdHeadStart(files, Optional.empty(), MAX).await(() -> looks.incrementAndGet() > 0);
    assertEquals(0, looks.get());
  }

  /** etcd listens before it has a quorum, and reports that when it is asked. */
  @Test
  void endsWhenEtcdServes() throws Exception {
    try (ServerSocket etcd = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      EtcdHeadStart start = new EtcdHeadStart(files, Optional.of(address("0.0.0.0", etcd)), LONG);
      recordEtcd();
      Thread answers = new Thread(() -> answer(etcd));
      answers.setDaemon(true);
      answers.start();
      AtomicInteger looks = new AtomicInteger();
      // An answer that comes too late costs another look.
      start.await(() -> looks.incrementAndGet() > 8);
      assertTrue(looks.get() > 1 && looks.get() <= 8, "looks: " + looks);
    }
  }

  private static void answer(ServerSocket etcd) {
    for (String status = "503 Service Unavailable"; !etcd.isClosed(); status = "200 OK") {
      try (Socket socket = etcd.accept()) {
        new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
        socket.getOutputStream().write(("HTTP/1.0 " + status + "\r\n\r\n").getBytes(US_ASCII));
      } catch (IOException e) {
        LoggerFactory.getLogger(EtcdHeadStartTest.class).debug("nobody waits for the answer", e);
      }
    }
  }

  @Test
  void ignoresAnotherProgramOnThePort() throws Exception {
    try (ServerSocket other = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      AtomicInteger looks = new AtomicInteger();
      EtcdHeadStart start =
          new EtcdHeadStart(files, Optional.of(address("127.0.0.1", other)), LONG);
      start.await(() -> looks.incrementAndGet() > 3);
      assertEquals(4, looks.get());
    }
  }

  @Test
  void waitingNodeContinues() {
    AtomicLong seconds = new AtomicLong();
    new EtcdHeadStart(
            files, Optional.empty(), MAX, () -> Duration.ofSeconds(seconds.get()).toNanos())
        .await(() -> seconds.incrementAndGet() > 20);
    assertEquals(MAX.toSeconds() + 1, seconds.get());
    assertFalse(Files.exists(files.etcdPid()));
  }

  private static InetSocketAddress address(String host, ServerSocket socket) {
    return new InetSocketAddress(host, socket.getLocalPort());
  }
}
