package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.standby.StandbyHost;
import sh.crit.e2d.standby.internal.state.StandbyNode;

/**
 * The production implementation of the node, backed by the core bundle, etcd and the system clocks.
 * The simulator uses a model instead.
 */
final class HostedNode implements StandbyNode {
  private static final Logger LOG = LoggerFactory.getLogger(HostedNode.class);
  private static final Duration STATUS = Duration.ofSeconds(10);
  private static final Duration RESTART = Duration.ofMinutes(1);

  private final StandbyHost host;
  private final StandbyService.Services services;
  private final Path home;
  private final StandbyThreads threads;
  private final Runnable wakeAll;
  private volatile boolean changingRole;

  HostedNode(
      StandbyHost host,
      StandbyService.Services services,
      Path home,
      StandbyThreads threads,
      Runnable wakeAll) {
    this.host = host;
    this.services = services;
    this.home = home;
    this.threads = threads;
    this.wakeAll = wakeAll;
  }

  /** Whether {@link #restart} is in progress. */
  boolean isChangingRole() {
    return changingRole;
  }

  @Override
  public boolean restart() throws E2dException {
    if (!host.mayRestart()) {
      return false;
    }
    LOG.info("restarting etcd, so that it {}", isReadOnly() ? "accepts writes" : "is read-only");
    changingRole = true;
    try {
      threads.await(host.restart(), RESTART, "etcd", "does not restart");
      return true;
    } finally {
      changingRole = false;
    }
  }

  @Override
  public String clientUrl() {
    return host.clientUrl();
  }

  @Override
  public String ownStore() {
    return host.ownStore();
  }

  @Override
  public String follow() {
    return host.follow();
  }

  @Override
  public boolean runs() {
    return services.process().state().running();
  }

  @Override
  public boolean leads() {
    return host.leads();
  }

  @Override
  public boolean isReadOnly() {
    return services.process().isReadOnly();
  }

  @Override
  public EtcdCluster.MemberStatus status() throws E2dException {
    return services.cluster().status(clientUrl(), STATUS);
  }

  @Override
  public void wake() {
    wakeAll.run();
  }

  @Override
  public PreparedOperation restore(String backup, PreparedOperation.Action last)
      throws E2dException {
    return host.restore(backup, last);
  }

  @Override
  public List<String> inactive() {
    return host.inactive();
  }

  @Override
  public Path home() {
    return home;
  }

  @Override
  public long freeBytes() {
    return home.toFile().getUsableSpace();
  }

  @Override
  public long newId() {
    return ThreadLocalRandom.current().nextLong(1, EtcdStandby.HIGHEST_FENCE);
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public void pause(long millis) throws E2dException {
    threads.pause(millis);
  }
}
