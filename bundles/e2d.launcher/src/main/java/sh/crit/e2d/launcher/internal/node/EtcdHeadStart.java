package sh.crit.e2d.launcher.internal.node;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;
import sh.crit.e2d.transport.http.EtcdPage;

/**
 * Delays the rest of e2d's start until etcd serves. After a power cycle all nodes of a cluster
 * start at once, often on few CPUs, and no client is served until a quorum of members runs. The
 * shell and other tools for operators are less urgent, so they start afterwards.
 */
final class EtcdHeadStart {
  /** The usual time until etcd serves. Used if etcd cannot be queried. */
  private static final Duration USUAL = Duration.ofSeconds(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration ANSWER = Duration.ofMillis(200);

  private final NodeFiles files;
  private final Optional<InetSocketAddress> client;
  private final Duration most;
  private final LongSupplier nanos;
  private final boolean over;

  /**
   * Checks whether etcd runs already, and so needs no head start.
   *
   * @param client the client address of etcd; empty if it serves no plain HTTP
   * @param most the longest delay
   */
  EtcdHeadStart(NodeFiles files, Optional<InetSocketAddress> client, Duration most) {
    this(files, client, most, System::nanoTime);
  }

  EtcdHeadStart(
      NodeFiles files, Optional<InetSocketAddress> client, Duration most, LongSupplier nanos) {
    this.files = files;
    this.client = client;
    this.most = most;
    this.nanos = nanos;
    this.over = etcdRuns();
  }

  /** Whether etcd was already running when this object was created. */
  boolean isOver() {
    return over;
  }

  /** Returns when etcd serves, when it takes too long, or when the start is cancelled. */
  void await(BooleanSupplier givenUp) {
    long begin = nanos.getAsLong();
    long executed = 0;
    while (!over && !givenUp.getAsBoolean() && !longer(most, begin)) {
      if (executed == 0 && etcdRuns()) {
        executed = nanos.getAsLong();
      }
      if (executed != 0 && (client.isPresent() ? answers() : longer(USUAL, executed))) {
        return;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /**
   * Whether etcd runs. If its PID file is unreadable, this returns false and leaves the error to be
   * reported by other code that needs the file.
   */
  private boolean etcdRuns() {
    try {
      return Files.exists(files.etcdPid()) && NodeProcesses.recordedEtcd(files).isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Whether etcd serves clients with a quorum. Its port is open long before that, so this queries
   * /health.
   */
  private boolean answers() {
    InetSocketAddress address = client.get();
    InetAddress host = address.getAddress();
    if (host == null || host.isAnyLocalAddress()) {
      host = InetAddress.getLoopbackAddress();
    }
    HostPort etcd = new HostPort(host.getHostAddress(), address.getPort());
    try (EtcdPage health = new EtcdPage("http://" + etcd + "/health", ANSWER)) {
      return health.isOk();
    } catch (IOException e) {
      return false;
    }
  }

  private boolean longer(Duration time, long since) {
    return nanos.getAsLong() - since > time.toNanos();
  }
}
