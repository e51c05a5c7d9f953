package sh.crit.e2d.vitals.internal.local;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnPeerPortTest {
  /** From etcd 3.6 on, the other pages of that port wait for the database. */
  @Test
  void aPortIsNotUnresponsiveWhileRaftAnswers() throws IOException {
    HttpServer port =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    port.createContext("/", neverAnswered -> {});
    port.createContext("/raft/probing", exchange -> exchange.sendResponseHeaders(200, -1));
    port.start();
    try {
      assertFalse(
          OwnPeerPort.isUnresponsive(
              List.of("--listen-peer-urls=http://0.0.0.0:" + port.getAddress().getPort())));
    } finally {
      port.stop(0);
    }
  }

  @Test
  void aPortThatNobodyServesIsUnresponsive() throws IOException {
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertTrue(
          OwnPeerPort.isUnresponsive(
              List.of("--listen-peer-urls=http://0.0.0.0:" + port.getLocalPort())));
    }
    assertFalse(OwnPeerPort.isUnresponsive(List.of("etcd")));
  }
}
