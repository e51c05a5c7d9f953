package sh.crit.e2d.gossip.internal;

import java.util.List;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.stack.DiagnosticsHandler;
import org.jgroups.stack.Protocol;
import org.jgroups.util.DefaultThreadFactory;
import sh.crit.e2d.gossip.internal.link.LinkFactory;

/**
 * The JGroups protocols that gossip needs, tuned for a handful of nodes and little memory.
 *
 * <p>Failures are detected by closed connections and missing heartbeats (FD_ALL3), because FD_SOCK2
 * would need a second port. There is no flow control or fragmentation, because messages are small
 * and have a size limit. AUTH is omitted, because it would protect only joining, while mutual TLS
 * protects everything.
 */
final class ProtocolStacks {
  private static final int CONNECT_MILLIS = 1_000;
  private static final int BUFFER_BYTES = 8 * 1024;

  private ProtocolStacks() {}

  /**
   * @throws Exception never in practice; JGroups' setters only declare it
   */
  static List<Protocol> of(Group.Config config, SeedDiscovery discovery, Merger merger)
      throws Exception {
    return List.of(
        transport(config),
        discovery,
        merger,
        new FD_ALL3().setTimeout(8_000).setInterval(2_000),
        new SuspectCheck(1_000),
        new NAKACK2().useMcastXmit(false).setXmitInterval(2_000),
        // Acknowledge each message immediately, because the sender keeps it in memory until then,
        // and many messages are large.
        new UNICAST3().setAckThreshold(1).setXmitInterval(1_000),
        new STABLE().setDesiredAverageGossip(30_000),
        membership());
  }

  private static TCP transport(Group.Config config) throws Exception {
    DefaultThreadFactory threads = new DefaultThreadFactory("e2d-gossip", true);
    TCP tcp = new TCP();
    tcp.enableStats(false);
    tcp.setSocketFactory(new LinkFactory(config.security(), threads, config.mismatches()));
    tcp.setThreadFactory(threads);
    tcp.useVirtualThreads(false);
    tcp.setBindAddress(config.bind().getAddress());
    tcp.setBindPort(config.bind().getPort());
    tcp.setPortRange(0);
    tcp.setExternalAddr(config.advertised().getAddress());
    tcp.setExternalPort(config.advertised().getPort());
    config.source().ifPresentOrElse(tcp::setClientBindAddr, () -> tcp.deferClientBindAddr(true));
    tcp.setSockConnTimeout(CONNECT_MILLIS);
    tcp.tcpNodelay(true);
    tcp.setMaxLength(2 * GossipMessage.MAX_BYTES);
    tcp.setBufferedInputStreamSize(BUFFER_BYTES);
    tcp.setBufferedOutputStreamSize(BUFFER_BYTES);
    tcp.enableSuspectEvents(true);
    tcp.logDetails(false);
    tcp.logAcceptError(false);
    tcp.setBundlerType("no-bundler");
    tcp.getThreadPool().setMinThreads(0).setMaxThreads(24).setKeepAliveTime(60_000);
    // A coarse clock suffices, because JGroups uses it only for the age of connections.
    tcp.setTimeServiceInterval(10_000);
    tcp.setDiagnosticsHandler(new DiagnosticsHandler(null, null, null).setEnabled(false));
    return tcp;
  }

  /**
   * Uses short timeouts, so that a single node starts quickly. Groups that form separately are
   * merged later.
   */
  private static GMS membership() {
    GMS gms = new GMS();
    gms.setJoinTimeout(300);
    gms.setMaxJoinAttempts(5);
    gms.setLeaveTimeout(500);
    gms.setViewAckCollectionTimeout(1_000);
    gms.printLocalAddress(false);
    gms.printPhysicalAddress(false);
    return gms;
  }
}
