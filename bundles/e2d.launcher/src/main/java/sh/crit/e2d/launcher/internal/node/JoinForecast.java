package sh.crit.e2d.launcher.internal.node;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.machine.PortState;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Predicts whether a node without data will join a running cluster. Such a node needs the etcd
 * client first, and the OSGi bundles for backups only once it is a member. The forecast only
 * changes the order in which code is loaded, so a wrong one costs a few seconds at most.
 *
 * <p>A join is predicted only with a static list of peers. Any other discovery provider would have
 * to be loaded twice, here and in the framework, which would slow down a bootstrap or a restore.
 */
final class JoinForecast {
  private JoinForecast() {}

  /**
   * Whether this node has never run, and enough peers for a quorum listen on the peer port.
   *
   * @param timeout how long to wait for peers that neither accept nor refuse the connection
   */
  static boolean isLikely(Configuration configuration, NodeFiles files, Duration timeout)
      throws InterruptedException {
    // A node with a state file does not count as empty: it may have agreed to a restore that the
    // other nodes have since finished.
    boolean empty = !Files.exists(files.member()) && !Files.exists(files.state());
    boolean primary = !configuration.isCompanion() && configuration.get(Keys.FOLLOW).isEmpty();
    if (!empty || !primary || !configuration.get(Keys.DISCOVERY_TYPE).equals("static")) {
      return false;
    }
    return atLeastListen(
        configuration.get(Keys.CLUSTER_SIZE) / 2 + 1,
        configuration.get(Keys.INITIAL_PEERS).stream().map(HostPort::host).distinct().toList(),
        configuration.network().peer().port(),
        timeout);
  }

  /**
   * Whether the needed number of hosts listen on the port. Each host is probed on its own thread,
   * because resolving a name has no timeout.
   */
  private static boolean atLeastListen(int needed, List<String> hosts, int port, Duration timeout)
      throws InterruptedException {
    BlockingQueue<PortState> answers = new LinkedBlockingQueue<>();
    int millis = (int) timeout.toMillis();
    for (String host : hosts) {
      DaemonThreads.start(
          "e2d-peer-probe",
          () -> answers.add(PortState.connect(new InetSocketAddress(host, port), millis)));
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    int open = 0;
    for (int left = hosts.size(); open < needed && open + left >= needed; left--) {
      if (answers.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS) == PortState.OPEN) {
        open++;
      }
    }
    return open >= needed;
  }
}
