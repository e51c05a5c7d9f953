package sh.crit.e2d.vitals.internal.local;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import sh.crit.e2d.common.machine.PortState;
import sh.crit.e2d.transport.MemberUrl;

/** Probes the port on which the local etcd listens for its peers. */
final class OwnPeerPort {
  private static final String FLAG = "--listen-peer-urls=";

  private OwnPeerPort() {}

  /**
   * Whether the peer port accepts a request but does not respond. The address is taken from etcd's
   * command line, because the configuration may have changed since etcd started.
   */
  static boolean isUnresponsive(List<String> commandLine) {
    return commandLine.stream()
        .filter(word -> word.startsWith(FLAG))
        .flatMap(word -> MemberUrl.parse(word.substring(FLAG.length()).split(",", -1)[0]).stream())
        .anyMatch(OwnPeerPort::isUnresponsiveAt);
  }

  private static boolean isUnresponsiveAt(MemberUrl url) {
    InetSocketAddress bound = new InetSocketAddress(url.host(), url.port());
    boolean everywhere = !bound.isUnresolved() && bound.getAddress().isAnyLocalAddress();
    InetSocketAddress own =
        everywhere ? new InetSocketAddress(InetAddress.getLoopbackAddress(), url.port()) : bound;
    return PortState.askPeerPort(own) == PortState.OPEN;
  }
}
