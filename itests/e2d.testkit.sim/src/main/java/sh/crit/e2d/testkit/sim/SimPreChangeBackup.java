package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.function.Consumer;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.core.internal.engine.step.PreChangeBackup;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;

/**
 * The backups that one process of an appliance makes before dangerous steps. They take long,
 * sometimes longer than the timeout, and sometimes fail.
 */
final class SimPreChangeBackup implements PreChangeBackup {
  private static final long USUAL = 5_000_000_000L;
  private static final long SLOWEST = 120_000_000_000L;
  private static final Duration ANSWER = Duration.ofSeconds(2);

  private final Variant variant;
  private final World world;
  private final SimStore store;
  private final EtcdHost host;
  private final EtcdCluster client;
  private final SimScheduler scheduler;

  SimPreChangeBackup(Simulation sim, EtcdHost host, EtcdCluster client, SimScheduler scheduler) {
    this.variant = sim.variant();
    this.world = sim.world();
    this.store = sim.store();
    this.host = host;
    this.client = client;
    this.scheduler = scheduler;
  }

  @Override
  public boolean configured() {
    return store.configured();
  }

  @Override
  public Made make(Consumer<String> progress) throws E2dException {
    long revision = client.status(host.clientUrl(), ANSWER).revision();
    scheduler.blockFor(world.chance(0.2) ? SLOWEST : USUAL);
    if (!store.answers(host.node()) || scheduler.fails()) {
      throw new E2dException(
          ErrorCode.UNREACHABLE, "sim.safeguard", "store", "the store does not answer");
    }
    return new Made("backup", revision);
  }

  @Override
  public void storeRemains() throws E2dException {
    scheduler.blockFor(USUAL);
    if (host.server().isPresent()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED, "sim.remains", "etcd", "etcd is running");
    }
    if (!store.answers(host.node())) {
      throw new E2dException(
          ErrorCode.UNREACHABLE, "sim.remains", "store", "the store does not answer");
    }
    if (!variant.has(Variant.Flaw.STORES_NO_REMAINS)) {
      host.disk().data().ifPresent(data -> store.keepRemains(host.node(), data));
    }
  }
}
