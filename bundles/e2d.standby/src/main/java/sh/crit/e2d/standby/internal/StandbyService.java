package sh.crit.e2d.standby.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.client.EtcdCluster;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.operation.PreparedOperation;
import sh.crit.e2d.internal.runtime.Loop;
import sh.crit.e2d.internal.snapshot.Backups;
import sh.crit.e2d.internal.snapshot.Replication;
import sh.crit.e2d.internal.standby.StandbyControl;
import sh.crit.e2d.internal.standby.StandbyHost;
import sh.crit.e2d.internal.standby.StandbyView;
import sh.crit.e2d.standby.internal.follow.FollowedBackups;
import sh.crit.e2d.standby.internal.state.StandbyMemory;
import sh.crit.e2d.standby.internal.state.StandbyParts;
import sh.crit.e2d.standby.internal.state.StandbyStore;

/**
 * Runs the two loops of {@link Standby}, and wakes them when etcd or another node reports a change.
 */
final class StandbyService implements StandbyControl {

  private static final Logger LOG = LoggerFactory.getLogger(StandbyService.class);
  private static final String WAKE = "standby.wake";
  private static final Duration WAKE_DEADLINE = Duration.ofSeconds(5);
  private static final Duration STORE = Duration.ofSeconds(20);
  private static final Duration AFTER_MISTAKE = Duration.ofSeconds(5);

  private final Services services;
  private final StandbyParts parts;
  private final Standby standby;
  private final GuardedProcess process;
  private final StandbyThreads threads = new StandbyThreads();
  private final Loop roleLoop = new Loop("the cluster role check", Loop.LASTING, LOG::error);
  private final Loop storeLoop =
      new Loop("the exchange between primary and standby", Loop.LASTING, LOG::error);
  private final List<Runnable> closeActions = new CopyOnWriteArrayList<>();

  /**
   * The OSGi services that the standby code uses.
   *
   * @param replication supplies the current service; empty while no OSGi bundle provides backups
   */
  record Services(
      EtcdProcess process,
      EtcdStandby etcd,
      EtcdCluster cluster,
      Gossip gossip,
      Questions questions,
      Supplier<Optional<Replication>> replication) {}

  StandbyService(Services services, NodeFiles files, StandbyHost host) {
    this.services = services;
    HostedNode node = new HostedNode(host, services, files.home(), threads, this::wakeAll);
    StandbyStore store = new StandbyStore(services.replication(), threads, node::now, STORE);
    StandbyMemory memory = new StandbyMemory(new StandbyMemory.FileDisk(files.standby()));
    this.parts = StandbyParts.of(node, services.etcd(), store, memory);
    this.standby = new Standby(parts);
    this.process =
        new GuardedProcess(services.process(), standby, host::endpoints, node::isChangingRole);
  }

  @Override
  public void start() {
    process.admitClients(standby::admitsClients);
    Questions.Responder wake =
        text -> {
          wakeLoops();
          return "";
        };
    closeActions.add(services.questions().answer(WAKE, Questions.Asker.ANYBODY, wake)::close);
    closeActions.add(services.process().onChange(roleLoop::wake)::close);
    threads.execute(() -> {
      roleLoop.repeat(Duration.ZERO, this::keepRole, AFTER_MISTAKE);
      standby.close();
    });
    threads.execute(() -> storeLoop.repeat(Duration.ZERO, standby::watchStore, AFTER_MISTAKE));
  }

  private Duration keepRole(boolean woken) {
    boolean was = standby.isStandby();
    process.guard();
    Duration pause = standby.keepRole(woken);
    process.admitClients(standby::admitsClients);
    if (standby.isStandby() != was || pause.isZero()) {
      storeLoop.wake();
    }
    return pause;
  }

  private void wakeLoops() {
    roleLoop.wake();
    storeLoop.wake();
  }

  private void wakeAll() {
    for (PeerSighting peer : services.gossip().sightings()) {
      threads.execute(() -> wake(peer.info()));
    }
    wakeLoops();
  }

  /**
   * Wakes a peer without waiting for its answer. A peer that misses the message polls a little
   * later anyway.
   */
  private void wake(NodeInfo peer) {
    var _ = services.questions().ask(peer, WAKE, "", WAKE_DEADLINE);
  }

  @Override
  public EtcdProcess process() {
    return process;
  }

  @Override
  public Backups backups(Backups own) {
    return new FollowedBackups(parts, own);
  }

  @Override
  public void restoring(String backup, Path database, Backups.Fetched fetched) throws E2dException {
    standby.restoring(backup, database, fetched.asOf());
  }

  @Override
  public Optional<StandbyView> view() {
    return standby.view();
  }

  @Override
  public PreparedOperation failover(boolean force) throws E2dException {
    return standby.failover(force);
  }

  @Override
  public PreparedOperation follow(String url) throws E2dException {
    return standby.follow(url);
  }

  @Override
  public boolean isStandby() {
    return standby.isStandby();
  }

  @Override
  public void close() {
    closeActions.forEach(Runnable::run);
    roleLoop.close();
    storeLoop.close();
    threads.close();
  }
}
