package sh.crit.e2d.etcd.proxy.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.codec.http2.Http2Exception;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.etcd.internal.tls.ClientTls;
import sh.crit.e2d.etcd.internal.tls.PrivatePortKeys;
import sh.crit.e2d.etcd.internal.tls.RejectedClients;

/**
 * Serves the client port in place of an etcd that listens on a {@link PrivatePort}. It forwards the
 * {@link AllowedCalls} with each client's identity, and refuses all others.
 */
public final class ReadOnlyProxy implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger(ReadOnlyProxy.class);
  private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);
  private static final Pattern PAGE_REQUEST = Pattern.compile("GET (\\S+) HTTP/1\\.[01]\r\n");
  private static final int GREETING_MILLIS = 10_000;
  private static final int MAX_HEAD = 1 << 14;

  /**
   * The connection limit. Each connection takes two threads, and up to 100 KiB of heap with TLS.
   */
  private static final int MAX_CONNECTIONS = 400;

  private final ServerSocket listener = new ServerSocket();
  private final Optional<ClientTls> tls;
  private final PrivatePortKeys keys;
  private final int privatePort;
  private final RejectedClients rejected;
  private final BooleanSupplier admitted;
  private final Map<Socket, Http2Relay> relays = new ConcurrentHashMap<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Semaphore space = new Semaphore(MAX_CONNECTIONS);
  private final Map<String, SSLContext> toEtcd = new HashMap<>();
  private final ThreadFactory threads = DaemonThreads.named("e2d-read-only");
  private final Thread acceptor = threads.newThread(this::acceptAll);
  private SSLContext toClients;

  /**
   * Starts listening, and serves clients until the proxy is closed.
   *
   * @param tls the client port's TLS settings; empty for a port without TLS
   * @param admitted whether clients may currently read data
   */
  public ReadOnlyProxy(
      InetSocketAddress address,
      Optional<ClientTls> tls,
      PrivatePortKeys keys,
      int privatePort,
      RejectedClients rejected,
      BooleanSupplier admitted)
      throws IOException {
    this.admitted = admitted;
    this.tls = tls;
    this.rejected = rejected;
    this.keys = keys;
    this.privatePort = privatePort;
    try {
      listener.setReuseAddress(true);
      listener.bind(address);
    } catch (IOException e) {
      listener.close();
      throw e;
    }
    acceptor.start();
  }

  /** False once the proxy has been closed, or has failed to accept a connection. */
  public boolean isServing() {
    return !listener.isClosed();
  }

  /** If clients may not read data at present, closes the connections that have requested data. */
  public void disconnectRefused() {
    List<Socket> readers =
        relays.entrySet().stream()
            .filter(each -> each.getValue().carriesData())
            .map(Map.Entry::getKey)
            .toList();
    if (!readers.isEmpty() && !admitted.getAsBoolean()) {
      readers.forEach(this::end);
    }
  }

  private void acceptAll() {
    try (listener) {
      while (true) {
        Socket client = listener.accept();
        if (space.tryAcquire()) {
          sockets.add(client);
          threads.newThread(() -> serve(client)).start();
        } else {
          LOGGER.warn("a client is refused: {} are connected to this standby", MAX_CONNECTIONS);
          client.close();
        }
      }
    } catch (IOException e) {
      LOGGER.debug("no more clients are accepted", e);
    }
  }

  private void serve(Socket plain) {
    try {
      plain.setTcpNoDelay(true);
      plain.setKeepAlive(true);
      plain.setSoTimeout(GREETING_MILLIS);
      if (tls.isPresent()) {
        serve(plain, tls.get());
      } else {
        serve(plain, plain, "", AllowedCalls::mayBeNode);
      }
    } catch (IOException | Http2Exception | E2dException | GeneralSecurityException e) {
      LOGGER.debug("the connection of a client has ended: {}", e.getMessage());
    } finally {
      end(plain);
      space.release();
    }
  }

  private void serve(Socket plain, ClientTls checks)
      throws IOException, Http2Exception, E2dException, GeneralSecurityException {
    SSLSocket secured;
    String user;
    try {
      secured = checks.accept(plain, contextForClients());
      user = checks.user(secured);
    } catch (SSLException e) {
      rejected.failed(plain.getInetAddress(), e);
      throw e;
    }
    serve(secured, plain, user, checks.nodeCheck(secured, AllowedCalls::mayBeNode));
    secured.shutdownOutput();
  }

  private void serve(Socket client, Socket plain, String user, Predicate<String> node)
      throws IOException, Http2Exception, E2dException, GeneralSecurityException {
    DataInputStream in =
        new DataInputStream(new BufferedInputStream(client.getInputStream(), 1024));
    in.mark(PREFACE.length);
    byte[] begin = new byte[3];
    // A TCP probe sends nothing, so it fails here like any other closed connection.
    in.readFully(begin);
    in.reset();
    boolean http2 = Arrays.equals(begin, 0, begin.length, PREFACE, 0, begin.length);
    Socket link = new Socket(Proxy.NO_PROXY);
    sockets.add(link);
    try {
      if (!http2) {
        page(in, client.getOutputStream(), connect(link, user, "http/1.1"));
      } else if (Arrays.equals(in.readNBytes(PREFACE.length), PREFACE)) {
        Http2Peer caller = new Http2Peer(in, client.getOutputStream());
        SSLSocket etcd = connect(link, user, "h2");
        client.setSoTimeout(0);
        etcd.setSoTimeout(0);
        // Buffer the preface so that it is sent together with the first frame, because etcd waits
        // only two seconds for that frame.
        OutputStream out = new BufferedOutputStream(etcd.getOutputStream(), 1024);
        out.write(PREFACE);
        Http2Relay relay =
            new Http2Relay(caller, new Http2Peer(etcd.getInputStream(), out), node, admitted);
        relays.put(plain, relay);
        threads.newThread(() -> answer(relay, plain)).start();
        relay.requests();
      }
    } finally {
      relays.remove(plain);
      end(link);
    }
  }

  private void answer(Http2Relay relay, Socket client) {
    try {
      relay.answers();
    } catch (IOException | Http2Exception e) {
      LOGGER.debug("a connection to etcd has ended: {}", e.getMessage());
    } finally {
      end(client);
    }
  }

  /** Serves one HTTP/1 request. Only its path is forwarded to etcd. */
  private static void page(DataInputStream in, OutputStream out, Socket etcd) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.length() < MAX_HEAD && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      head.append((char) in.readUnsignedByte());
    }
    Matcher request = PAGE_REQUEST.matcher(head);
    if (request.lookingAt() && AllowedCalls.isPage(request.group(1))) {
      String line = "GET " + request.group(1) + " HTTP/1.0\r\n\r\n";
      etcd.getOutputStream().write(line.getBytes(US_ASCII));
      etcd.getInputStream().transferTo(out);
    } else {
      in.skipNBytes(in.available());
      String answer = "HTTP/1.0 403 Forbidden\r\nContent-Type: text/plain\r\n\r\n";
      out.write(
          (answer + AllowedCalls.REFUSAL + "; the JSON gateway is not served\n")
              .getBytes(US_ASCII));
    }
  }

  private SSLSocket connect(Socket link, String user, String protocol)
      throws IOException, E2dException, GeneralSecurityException {
    link.setTcpNoDelay(true);
    link.setSoTimeout(GREETING_MILLIS);
    link.connect(new InetSocketAddress(PrivatePort.loopback(), privatePort), GREETING_MILLIS);
    SSLSocket etcd =
        (SSLSocket)
            contextOf(user).getSocketFactory().createSocket(link, "127.0.0.1", privatePort, true);
    SSLParameters parameters = etcd.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {protocol});
    etcd.setSSLParameters(parameters);
    etcd.startHandshake();
    return etcd;
  }

  /**
   * Returns the TLS context for connecting to etcd as a user. Each user needs a separate context,
   * because a resumed TLS session keeps its original certificate.
   */
  private synchronized SSLContext contextOf(String user)
      throws IOException, E2dException, GeneralSecurityException {
    if (!toEtcd.containsKey(user)) {
      if (toEtcd.size() >= MAX_CONNECTIONS) {
        toEtcd.clear();
      }
      toEtcd.put(user, keys.of(user).context());
    }
    return toEtcd.get(user);
  }

  private synchronized SSLContext contextForClients()
      throws E2dException, GeneralSecurityException {
    if (toClients == null) {
      toClients = tls.orElseThrow().pem().context();
    }
    return toClients;
  }

  private void end(Socket socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      LOGGER.debug("a connection was already closed: {}", e.getMessage());
    }
  }

  /** Closes all connections. The port is free when this method returns. */
  @Override
  public void close() {
    try {
      listener.close();
      acceptor.join(GREETING_MILLIS);
    } catch (IOException e) {
      LOGGER.debug("the port was already closed: {}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    sockets.forEach(this::end);
  }
}
