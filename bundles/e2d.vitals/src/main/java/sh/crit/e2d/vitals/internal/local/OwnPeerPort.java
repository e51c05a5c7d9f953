package sh.crit.e2d.vitals.internal.local;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import sh.crit.e2d.client.MemberUrl;

/** The port at which the local etcd listens for its peers. */
final class OwnPeerPort {
  private static final String FLAG = "--listen-peer-urls=";

  /** Needs no database. From etcd 3.6 on, the path /version does, and hangs with it. */
  private static final String REQUEST = "GET /raft/probing HTTP/1.0\r\n\r\n";

  private static final int TIMEOUT_MILLIS = 1_000;

  private OwnPeerPort() {}

  /**
   * Whether the port takes a request and does not react. One with TLS reacts by closing the
   * connection. The address is that of the process, because the configuration may have changed.
   */
  static boolean isSilent(List<String> commandLine) {
    return commandLine.stream()
        .filter(word -> word.startsWith(FLAG))
        .flatMap(word -> MemberUrl.parse(word.substring(FLAG.length()).split(",", -1)[0]).stream())
        .anyMatch(OwnPeerPort::isSilentAt);
  }

  private static boolean isSilentAt(MemberUrl url) {
    boolean connected = false;
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      InetAddress bound = InetAddress.getAllByName(url.host())[0];
      InetAddress host = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
      socket.connect(new InetSocketAddress(host, url.port()), TIMEOUT_MILLIS);
      connected = true;
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.getOutputStream().write(REQUEST.getBytes(StandardCharsets.US_ASCII));
      int unused = socket.getInputStream().read();
      return false;
    } catch (IOException e) {
      return connected && e instanceof SocketTimeoutException;
    }
  }
}
