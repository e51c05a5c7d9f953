package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;
import sh.crit.e2d.transport.tls.TlsClient;

/** A client that does not read fills the send buffer, just as a laptop that has gone to sleep. */
@Tag("long")
class StalledViewerTest {
  @TempDir Path dir;
  private final HostPort address = new HostPort("127.0.0.1", FreePorts.next());
  private final CountDownLatch aborted = new CountDownLatch(1);

  @Test
  void aBlockedResponseIsAbortedAndOtherClientsAreServed() throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("server", TestPki.Form.PKCS8_EC);
    pki.issue("client", TestPki.Form.PKCS8_EC);
    WebServer.Opener opener =
        WebServer.secure(
            address,
            pki.caCert.toString(),
            PortRules.ofClients(List.of()),
            pki.cert("server").toString(),
            pki.key("server").toString());
    try (WebServer server = new WebServer("listen.page", opener, this::serve, Duration.ofDays(1))) {
      server.start();
      try (Socket stalled = get(pki, "/endless")) {
        assertEquals("HTTP/1.1 200 OK", statusLine(stalled));

        assertTrue(
            aborted.await(WebServer.MAX_ANSWER.plusSeconds(30).toSeconds(), TimeUnit.SECONDS));

        try (Socket other = get(pki, "/")) {
          assertEquals("HTTP/1.1 200 OK", statusLine(other));
        }
      }
    }
  }

  private void serve(HttpExchange exchange) {
    try (exchange) {
      exchange.sendResponseHeaders(WebResponse.OK, 0);
      while (exchange.getRequestURI().getPath().equals("/endless")) {
        exchange.getResponseBody().write(new byte[16 * 1024]);
      }
    } catch (IOException e) {
      aborted.countDown();
    }
  }

  private Socket get(TestPki pki, String path) throws Exception {
    Socket socket =
        TlsClient.context(
                new ReloadingKeyManager(pki.cert("client"), pki.key("client")),
                TlsClient.trust(pki.caCert))
            .getSocketFactory()
            .createSocket(address.host(), address.port());
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(UTF_8));
    return socket;
  }

  private static String statusLine(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
  }
}
