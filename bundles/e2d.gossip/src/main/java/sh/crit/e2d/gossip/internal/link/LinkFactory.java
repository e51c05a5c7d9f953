package sh.crit.e2d.gossip.internal.link;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import org.jgroups.util.DefaultSocketFactory;

/**
 * Creates the sockets of JGroups, and secures incoming and outgoing connections in the same way.
 * Refuses all sockets except those that connect group members, so that gossip uses a single port.
 */
public final class LinkFactory extends DefaultSocketFactory {
  private final Security security;
  private final ThreadFactory threads;
  private final MismatchedPeers mismatches;
  private final Set<Link> open = ConcurrentHashMap.newKeySet();

  /**
   * @param security how connections are secured
   * @param threads creates the threads that check new connections
   * @param mismatches records nodes that are secured differently
   */
  public LinkFactory(Security security, ThreadFactory threads, MismatchedPeers mismatches) {
    this.security = security;
    this.threads = threads;
    this.mismatches = mismatches;
  }

  @Override
  public Socket createSocket(String service) {
    return create();
  }

  private Link create() {
    Link link = new Link(security, mismatches);
    open.removeIf(Socket::isClosed);
    open.add(link);
    return link;
  }

  /** Closes all connections, including those that a thread is writing to. */
  public void closeConnections() throws IOException {
    for (Link link : open) {
      link.close();
    }
  }

  /**
   * Closes connections that are stalled, or that are plain although that is no longer accepted.
   * Blocked writers fail, and JGroups reconnects with the next message.
   */
  public void closeUnfit() {
    open.forEach(Link::closeIfUnfit);
  }

  @Override
  public ServerSocket createServerSocket(String service) throws IOException {
    return new LinkServerSocket(this::create, this::closeUnfit, threads, mismatches);
  }

  @Override
  public Socket createSocket(String service, String host, int port) throws IOException {
    throw refused(service);
  }

  @Override
  public Socket createSocket(String service, InetAddress address, int port) throws IOException {
    throw refused(service);
  }

  @Override
  public ServerSocket createServerSocket(String service, int port) throws IOException {
    throw refused(service);
  }

  @Override
  public ServerSocket createServerSocket(String service, int port, int backlog) throws IOException {
    throw refused(service);
  }

  @Override
  public ServerSocket createServerSocket(String service, int port, int backlog, InetAddress bind)
      throws IOException {
    throw refused(service);
  }

  private static IOException refused(String service) {
    return new IOException("gossip uses one port and no socket for " + service);
  }
}
