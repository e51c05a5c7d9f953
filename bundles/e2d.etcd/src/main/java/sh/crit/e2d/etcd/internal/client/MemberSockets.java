package sh.crit.e2d.etcd.internal.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.files.DaemonThreads;

/** Finds the addresses of members, and opens sockets for what gRPC does not carry. */
final class MemberSockets {
  private static final int CONNECT_MILLIS = 3000;

  private MemberSockets() {}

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

  /** Returns how long to try the first of so many addresses. */
  static int connectMillis(Deadline deadline, int addresses) {
    long share = TimeUnit.NANOSECONDS.toMillis(deadline.share(addresses).leftNanos());
    return (int) Math.max(1, Math.min(share, CONNECT_MILLIS));
  }

  /** Connects to the first of the host's addresses that accepts. */
  static SocketChannel connect(HostPort target, Deadline deadline) throws IOException {
    IOException refusal = new UnknownHostException(target.host());
    InetAddress[] addresses = lookUp(target.host(), deadline);
    for (int i = 0; i < addresses.length; i++) {
      int millis = connectMillis(deadline, addresses.length - i);
      // An ordinary socket would ignore interrupts.
      SocketChannel channel = SocketChannel.open();
      try {
        channel.socket().setTcpNoDelay(true);
        channel.socket().connect(new InetSocketAddress(addresses[i], target.port()), millis);
        return channel;
      } catch (IOException e) {
        channel.close();
        refusal = e;
      }
    }
    throw refusal;
  }

  /**
   * Opens a connection for what etcd serves by HTTP/1.
   *
   * @param silence the timeout of a read
   * @throws E2dException if the PEM files cannot be used
   */
  static Socket forHttp1(Endpoint endpoint, PemFiles pem, Duration silence)
      throws IOException, E2dException {
    Socket socket = connect(endpoint.target(), Deadline.after(silence)).socket();
    try {
      socket.setSoTimeout((int) Math.max(1, Math.min(silence.toMillis(), Integer.MAX_VALUE)));
      return endpoint.tls() ? secured(socket, endpoint.name(), pem) : socket;
    } catch (IOException | E2dException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private static Socket secured(Socket socket, HostPort name, PemFiles pem)
      throws IOException, E2dException {
    try {
      SSLSocket secured =
          (SSLSocket)
              pem.context().getSocketFactory().createSocket(socket, name.host(), name.port(), true);
      SSLParameters parameters = secured.getSSLParameters();
      parameters.setApplicationProtocols(new String[] {"http/1.1"});
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      secured.setSSLParameters(parameters);
      secured.startHandshake();
      return secured;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot use these files: " + e.getMessage(), e);
    }
  }
}
