package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.crypto.ClusterKeys;
import sh.crit.e2d.internal.keyspace.KeyNames;
import sh.crit.e2d.internal.node.PageView;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.ReloadingKeyManager;
import sh.crit.e2d.transport.tls.TlsClient;

/** Who sees the page, over real HTTP and TLS. */
class PageAccessTest {
  private static final List<String> PAGE = List.of("/", "/page.js", "/history", "/events");

  @TempDir Path dir;
  private final int webPort = FreePorts.next();
  private final int localPort = FreePorts.next();
  private final int securePort = FreePorts.next();
  private final FileKeys keys = new FileKeys();
  private final FakeSources sources = new FakeSources(KeyNames.quote("shop"));
  private TestPki pki;
  private Path caKey;
  private WebService service;

  @BeforeEach
  void start() throws Exception {
    pki = new TestPki(Files.createDirectory(dir.resolve("pki")));
    pki.issue("server", TestPki.Form.PKCS8_EC);
    pki.issue("client", TestPki.Form.PKCS8_EC);
    caKey = Files.writeString(dir.resolve("ca.key"), "first");
    service =
        WebConfigs.start(
            Map.of(
                "port",
                webPort,
                "loopbackAddress",
                "127.0.0.1:" + localPort,
                "secureAddress",
                "127.0.0.1:" + securePort,
                "advertisedHost",
                "10.0.2.15",
                "caCert",
                pki.caCert.toString(),
                "portRules",
                new String[] {"client-crl-file=" + pki.revoke(dir.resolve("clients.crl"))},
                "caKey",
                caKey.toString(),
                "cert",
                pki.cert("server").toString(),
                "key",
                pki.key("server").toString()),
            dir,
            sources,
            Optional.of(keys));
  }

  @AfterEach
  void close() {
    service.close();
  }

  /** The head of the answer; Java's client does not let a test set the host. */
  private static String head(Socket socket, String path, String... headers) throws IOException {
    try (socket) {
      socket.setSoTimeout(60_000);
      String lines =
          Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining());
      socket
          .getOutputStream()
          .write(
              ("HEAD " + path + " HTTP/1.1\r\nConnection: close\r\n" + lines + "\r\n")
                  .getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
          .lines()
          .takeWhile(line -> !line.isEmpty())
          .collect(Collectors.joining("\n"));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private static int code(Socket socket, String path, String... headers) throws IOException {
    String head = head(socket, path, headers);
    if (head.isEmpty()) {
      throw new IOException("no answer");
    }
    return Integer.parseInt(head.substring(9, 12));
  }

  private static Socket plain(int port) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), port);
  }

  private Socket secure(KeyManager identity) throws Exception {
    return TlsClient.context(identity, TlsClient.trust(pki.caCert))
        .getSocketFactory()
        .createSocket("127.0.0.1", securePort);
  }

  @Test
  void onLoopbackOnlyItsOwnNamesAreHosts() throws IOException {
    for (String path : PAGE) {
      for (String host :
          List.of("localhost:8000", "LOCALHOST.", "127.0.0.1:" + webPort, "127.0.0.2", "[::1]:1")) {
        assertEquals(200, code(plain(webPort), path, "Host: " + host), host);
      }
      for (String host :
          List.of(
              "example.com", "localhost.example.com", "127.0.0.1.example.com", "a@localhost", "")) {
        assertEquals(421, code(plain(webPort), path, "Host: " + host), host);
      }
      assertEquals(421, code(plain(webPort), path));
    }
  }

  @Test
  void metricsTakeAnyHostOnlyAtTheConfiguredAddress() throws IOException {
    assertEquals(200, code(plain(webPort), "/metrics", "Host: etcd-1.example.com"));
    assertEquals(421, code(plain(localPort), "/metrics", "Host: etcd-1.example.com"));
    assertEquals(200, code(plain(localPort), "/metrics", "Host: localhost"));
  }

  @Test
  void aConnectionIsLocalIfBothEndsAreOnLoopback() {
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    InetSocketAddress other = new InetSocketAddress("10.0.2.16", 1);

    assertTrue(PageAccess.isLocal(loopback, loopback));
    assertFalse(PageAccess.isLocal(other, loopback));
    assertFalse(PageAccess.isLocal(loopback, other));
  }

  @Test
  void withTlsACertificateOfTheClusterOpensIt() throws Exception {
    TestPki other = new TestPki(Files.createDirectory(dir.resolve("other")));
    other.issue("client", TestPki.Form.PKCS8_EC);
    KeyManager own = new ReloadingKeyManager(pki.cert("client"), pki.key("client"));
    KeyManager foreign = new ReloadingKeyManager(other.cert("client"), other.key("client"));

    for (String path : List.of("/", "/history", "/events", "/metrics")) {
      assertEquals(200, code(secure(own), path, "Host: 127.0.0.1"), path);
      assertEquals(401, code(secure(null), path, "Host: 127.0.0.1"), path);
    }
    assertEquals(421, code(secure(own), "/", "Host: example.com"));
    assertThrows(IOException.class, () -> code(secure(foreign), "/", "Host: 127.0.0.1"));
  }

  @Test
  void aCertificateThatEtcdRefusesDoesNotOpenIt() throws Exception {
    SSLSocketFactory resuming =
        TlsClient.context(
                new ReloadingKeyManager(pki.cert("client"), pki.key("client")),
                TlsClient.trust(pki.caCert))
            .getSocketFactory();
    assertEquals(200, code(resuming.createSocket("127.0.0.1", securePort), "/", "Host: 127.0.0.1"));
    pki.revoke(dir.resolve("clients.crl"), "client");
    assertEquals(401, code(resuming.createSocket("127.0.0.1", securePort), "/", "Host: 127.0.0.1"));

    pki.issueForServer("web");
    TestPki servers = pki.intermediateForServers(dir.resolve("servers"));
    servers.issueForClient("below");
    Files.write(
        servers.cert("below"), Files.readAllBytes(servers.caCert), StandardOpenOption.APPEND);
    for (Path cert : List.of(pki.cert("client"), pki.cert("web"), servers.cert("below"))) {
      KeyManager identity =
          new ReloadingKeyManager(cert, Path.of(cert.toString().replace(".crt", ".key")));
      assertThrows(
          IOException.class, () -> code(secure(identity), "/", "Host: 127.0.0.1"), cert.toString());
    }
  }

  /** The answer without its head, up to the first overview of a stream. */
  private static String body(Socket socket, String path, String header) throws IOException {
    try (socket) {
      socket.setSoTimeout(60_000);
      socket
          .getOutputStream()
          .write(("GET " + path + " HTTP/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8));
      return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8))
          .lines()
          .filter(line -> line.startsWith("{") || line.startsWith("data: {"))
          .findFirst()
          .orElseThrow();
    }
  }

  @Test
  void namesOfKeysAreForCertificatesThatReadAllKeysAndForTokens() throws Exception {
    sources.deleteNamespace("shop");
    sources.users =
        Optional.of(
            (url, client, time) -> client.getSubjectX500Principal().getName().equals("CN=server"));
    KeyManager reader = new ReloadingKeyManager(pki.cert("server"), pki.key("server"));
    KeyManager other = new ReloadingKeyManager(pki.cert("client"), pki.key("client"));
    String host = "Host: localhost";
    String token = URI.create(service.page().secureUrl()).getQuery().replace("token=", "");

    for (String path : List.of("/events", "/history", "/usage", "/ready")) {
      assertTrue(body(secure(reader), path, host).contains("shop"), path);
      assertFalse(body(secure(other), path, host).contains("shop"), path);
      assertTrue(
          body(secure(other), path, host + "\r\nAuthorization: Bearer " + token).contains("shop"),
          path);
    }
    assertTrue(body(plain(webPort), "/ready", host).contains("shop"));
    assertFalse(body(plain(webPort), "/ready", "Host: etcd-1.example.com").contains("shop"));
  }

  @Test
  void aVerdictOnACertificateLastsAShortTimeAndFailsWithEtcd() throws Exception {
    X509Certificate client = PemFile.read(pki.cert("client")).chain().get(0);
    AtomicLong nanos = new AtomicLong();
    KeyReaders readers = new KeyReaders(sources, nanos::get);
    sources.users = Optional.of((url, any, time) -> true);
    assertTrue(readers.includes(client));

    sources.users =
        Optional.of((url, any, time) -> {
          throw new E2dException(ErrorCode.NO_QUORUM, "etcd.roles", url, "no quorum");
        });
    assertTrue(readers.includes(client));
    nanos.set(KeyReaders.CACHED.toNanos());
    assertFalse(readers.includes(client));
  }

  @Test
  void theLinkOfTheCommandOpensItUntilTheKeyIsReplaced() throws Exception {
    String token = URI.create(service.page().secureUrl()).getQuery().substring("token=".length());

    String redirect = head(secure(null), "/?token=" + token, "Host: 127.0.0.1");
    assertTrue(
        redirect.contains("303")
            && redirect.contains("__Host-e2d=" + token + "; Path=/; Secure; HttpOnly"),
        redirect);
    assertEquals(
        200, code(secure(null), "/events", "Host: 127.0.0.1", "Cookie: a=b; __Host-e2d=" + token));
    assertEquals(
        200, code(secure(null), "/metrics", "Host: 127.0.0.1", "Authorization: Bearer " + token));
    assertEquals(401, code(secure(null), "/?token=9" + token, "Host: 127.0.0.1"));

    Files.writeString(caKey, "second\nfirst");
    assertEquals(200, code(secure(null), "/", "Host: 127.0.0.1", "Authorization: Bearer " + token));
    Files.writeString(caKey, "second");
    assertEquals(401, code(secure(null), "/", "Host: 127.0.0.1", "Authorization: Bearer " + token));
  }

  @Test
  void tokensEndAndNeedAKey() {
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    PageTokens tokens =
        new PageTokens(() -> Optional.of(keys), caKey.toString(), InstantSource.fixed(now));
    PageTokens keyless = new PageTokens(() -> Optional.of(keys), "", InstantSource.fixed(now));
    String valid = tokens.issue(now.plusSeconds(1)).orElseThrow();

    assertTrue(tokens.accepts(valid));
    assertFalse(tokens.accepts(tokens.issue(now).orElseThrow()));
    assertFalse(keyless.accepts(valid));
    assertEquals(Optional.empty(), keyless.issue(now));
  }

  @Test
  void theCommandNamesTheAddressAndTheWayBySsh() throws Exception {
    PageView page = service.page();
    assertEquals("http://127.0.0.1:" + webPort + "/", page.url());
    assertEquals("ssh -N -L " + webPort + ":127.0.0.1:" + webPort + " 10.0.2.15", page.ssh());

    try (WebService second =
        WebConfigs.start(
            Map.of("host", "", "loopbackAddress", "127.0.0.1:" + localPort),
            dir,
            new FakeSources(),
            Optional.empty())) {
      assertEquals(
          200, code(plain(URI.create(second.page().url()).getPort()), "/", "Host: localhost"));
      assertNotEquals(localPort, URI.create(second.page().url()).getPort());
      assertEquals(List.of(), second.notices());
    }
    try (WebService off =
        WebConfigs.start(Map.of("host", ""), dir, new FakeSources(), Optional.empty())) {
      assertEquals(
          "the status page is not served: listen.web is off",
          assertThrows(E2dException.class, off::page).getMessage());
    }
  }

  /** Each line of the file is a key. */
  private static final class FileKeys implements ClusterKeys {
    @Override
    public List<byte[]> deriveAll(Path caKey, String purpose, int length) {
      try {
        return Files.readAllLines(caKey).stream()
            .map(line -> (line + purpose).getBytes(UTF_8))
            .toList();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public byte[] derive(Path caKey, String purpose, int length) {
      return deriveAll(caKey, purpose, length).get(0);
    }

    @Override
    public SSLContext mutualTls(Path caKey, String purpose) {
      throw new UnsupportedOperationException();
    }
  }
}
