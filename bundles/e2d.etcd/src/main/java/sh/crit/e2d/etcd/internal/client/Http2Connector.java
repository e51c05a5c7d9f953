package sh.crit.e2d.etcd.internal.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.files.DaemonThreads;

/** Opens connections to a member without gRPC: HTTP/2, and HTTP/1 for its metrics. */
final class Http2Connector {
  private static final int CONNECT_MILLIS = 3000;

  private Http2Connector() {}

  /**
   * Opens a connection. Its reads end with an interrupt, with {@link Socket#close} from any thread,
   * and with a {@link SocketTimeoutException} when the member sends nothing.
   *
   * @throws E2dException if the PEM files cannot be used
   */
  static Socket to(Endpoint endpoint, PemFiles pem, Duration silence)
      throws IOException, E2dException {
    return over(connect(endpoint.target(), Deadline.after(silence)), endpoint, pem, silence);
  }

  /** Does the same on a socket that is connected, and closes it after a failure. */
  static Socket over(Socket socket, Endpoint endpoint, PemFiles pem, Duration silence)
      throws IOException, E2dException {
    return over(socket, endpoint, pem, silence, "h2");
  }

  /** Opens a connection as {@link #to} does, for what etcd serves by HTTP/1. */
  static Socket forHttp1(Endpoint endpoint, PemFiles pem, Duration silence)
      throws IOException, E2dException {
    return over(
        connect(endpoint.target(), Deadline.after(silence)), endpoint, pem, silence, "http/1.1");
  }

  private static Socket over(
      Socket socket, Endpoint endpoint, PemFiles pem, Duration silence, String protocol)
      throws IOException, E2dException {
    int timeout = (int) Math.max(1, Math.min(silence.toMillis(), Integer.MAX_VALUE));
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(timeout);
      return endpoint.tls() ? secured(socket, endpoint, pem, protocol) : socket;
    } catch (IOException | E2dException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  /** Connects to the first of the host's addresses that accepts. */
  static Socket connect(HostPort target, Deadline deadline) throws IOException {
    IOException refusal = new UnknownHostException(target.host());
    InetAddress[] addresses = lookUp(target.host(), deadline);
    for (int i = 0; i < addresses.length; i++) {
      long share = TimeUnit.NANOSECONDS.toMillis(deadline.share(addresses.length - i).leftNanos());
      int millis = (int) Math.max(1, Math.min(share, CONNECT_MILLIS));
      // An ordinary socket would ignore interrupts.
      SocketChannel channel = SocketChannel.open();
      try {
        channel.socket().connect(new InetSocketAddress(addresses[i], target.port()), millis);
        return channel.socket();
      } catch (IOException e) {
        channel.close();
        refusal = e;
      }
    }
    throw refusal;
  }

  /** The name service knows no deadline, so a name is looked up on another thread. */
  static InetAddress[] lookUp(String host, Deadline deadline) throws IOException {
    if (host.contains(":") || host.chars().allMatch(c -> c == '.' || Character.isDigit(c))) {
      return InetAddress.getAllByName(host);
    }
    FutureTask<InetAddress[]> lookup = new FutureTask<>(() -> InetAddress.getAllByName(host));
    DaemonThreads.named("e2d-etcd-name").newThread(lookup).start();
    try {
      return lookup.get(deadline.leftNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("cannot resolve " + host, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static Socket secured(Socket socket, Endpoint endpoint, PemFiles pem, String protocol)
      throws IOException, E2dException {
    try {
      SSLSocket secured =
          (SSLSocket)
              pem.context()
                  .getSocketFactory()
                  .createSocket(socket, endpoint.name().host(), endpoint.name().port(), true);
      SSLParameters parameters = secured.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {protocol});
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secured.setSSLParameters(parameters);
      secured.startHandshake();
      return secured;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot use these files: " + e.getMessage(), e);
    } catch (IOException e) {
      throw beforeFirstAnswer(e);
    }
  }

  /**
   * Adds the likely cause to the early end of a connection with TLS. In TLS 1.3 the client is still
   * writing when the server refuses its certificate, and after a failed write Java reads no alert.
   */
  static IOException beforeFirstAnswer(IOException failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    boolean hasReason =
        !(root instanceof IOException)
            || root instanceof SSLException
            || root instanceof SocketTimeoutException;
    return hasReason
        ? failure
        : new IOException(
            "the member ended the TLS connection at once, as when it refuses this node's"
                + " certificate; its log has the reason",
            failure);
  }
}
