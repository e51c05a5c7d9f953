package sh.crit.e2d.itests.chaos;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.testkit.cloud.RealS3;

/** A real S3 server with TLS on the bridge, and a proxy that leads to it whatever is asked for. */
final class StoreBehindProxy implements AutoCloseable {
  static final String NAME = "store.test";
  static final String ADDRESS = "10.77.0.254";

  private static final Logger LOG = Logger.getLogger(StoreBehindProxy.class.getName());
  private static final String PASSWORD = "of-a-test";

  private final Path keys;
  private final RealS3 s3;
  private final ServerSocket secure;
  private final ServerSocket proxy;

  StoreBehindProxy(Path dir) throws IOException, GeneralSecurityException {
    keys = dir.resolve("store.p12");
    InetAddress bridge = InetAddress.getByName(ADDRESS);
    secure = tls(keys).getServerSocketFactory().createServerSocket(0, 0, bridge);
    proxy = new ServerSocket(0, 0, bridge);
    Files.createDirectories(dir.resolve("buckets/backups"));
    s3 = new RealS3(dir.resolve("buckets"), dir.resolve("s3.log"));
    serve(secure, client -> relay(client, new Socket(InetAddress.getLoopbackAddress(), s3.port())));
    serve(proxy, this::tunnel);
  }

  private static SSLContext tls(Path keys) throws IOException, GeneralSecurityException {
    Commands.run(
        List.of(
            Path.of(System.getProperty("java.home"), "bin/keytool").toString(),
            "-keystore",
            keys.toString()),
        "-genkeypair -keyalg EC -dname CN=%s -ext san=dns:%s -storepass %s"
            .formatted(NAME, NAME, PASSWORD));
    KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
    char[] password = PASSWORD.toCharArray();
    managers.init(KeyStore.getInstance(keys.toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    return context;
  }

  String endpoint() {
    return "https://" + NAME + ":" + secure.getLocalPort();
  }

  String proxy() {
    return "http://" + ADDRESS + ":" + proxy.getLocalPort();
  }

  /** The options with which Java trusts it. */
  String trust() {
    return "-Djavax.net.ssl.trustStore=%s -Djavax.net.ssl.trustStorePassword=%s"
        .formatted(keys, PASSWORD);
  }

  /** The client says nothing after its CONNECT until it has the answer. */
  private void tunnel(Socket client) throws IOException {
    BufferedReader head =
        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
    LOG.fine(head.lines().takeWhile(line -> !line.isEmpty()).toList().toString());
    client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
    relay(client, new Socket(secure.getInetAddress(), secure.getLocalPort()));
  }

  private static void relay(Socket one, Socket other) throws IOException {
    aside(other, from -> copy(from, one));
    copy(one, other);
  }

  private static void copy(Socket from, Socket to) throws IOException {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    }
  }

  private static void serve(ServerSocket server, Work<Socket> work) {
    aside(
        server,
        open -> {
          while (!open.isClosed()) {
            aside(open.accept(), work);
          }
        });
  }

  private static <T> void aside(T socket, Work<T> work) {
    Thread thread =
        new Thread(() -> {
          try {
            work.on(socket);
          } catch (IOException | UncheckedIOException e) {
            LOG.log(Level.FINE, "a socket was closed", e);
          }
        });
    thread.setDaemon(true);
    thread.start();
  }

  private interface Work<T> {
    void on(T socket) throws IOException;
  }

  @Override
  public void close() throws IOException {
    proxy.close();
    secure.close();
    s3.close();
  }
}
