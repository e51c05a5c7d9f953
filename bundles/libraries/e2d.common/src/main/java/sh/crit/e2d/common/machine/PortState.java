package sh.crit.e2d.common.machine;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;

/** The result of one connection attempt to a port. */
public enum PortState {
  /** The machine refused the connection, because nothing listens on the port. */
  REFUSED,
  /** The machine is off or unreachable, or its name does not resolve. */
  UNREACHABLE,
  /** The connection was established, but no response was received. */
  OPEN,
  /** A server has answered, or has closed the connection. */
  REACTS;

  /**
   * A request that etcd's Raft transport answers without using the database. The path /version is
   * unsuitable: from etcd 3.6 on, it hangs when the database hangs.
   */
  private static final String OF_RAFT = "GET /raft/probing HTTP/1.0\r\n\r\n";

  private static final int PEER_MILLIS = 1_000;

  /** Connects and sends nothing. */
  public static PortState connect(InetSocketAddress port, int millis) {
    return send("", port, millis);
  }

  /**
   * Sends a request to the peer port of an etcd. A port with TLS reacts by closing the connection.
   */
  public static PortState askPeerPort(InetSocketAddress port) {
    return send(OF_RAFT, port, PEER_MILLIS);
  }

  private static PortState send(String request, InetSocketAddress port, int millis) {
    boolean connected = false;
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(port, millis);
      connected = true;
      if (request.isEmpty()) {
        return OPEN;
      }
      socket.setSoTimeout(millis);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      socket.getInputStream().read();
      return REACTS;
    } catch (IOException e) {
      if (connected) {
        return e instanceof SocketTimeoutException ? OPEN : REACTS;
      }
      return e instanceof ConnectException ? REFUSED : UNREACHABLE;
    }
  }
}
