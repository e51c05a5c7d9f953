package sh.crit.e2d.vitals.internal.local;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.common.machine.ControlGroups;
import sh.crit.e2d.common.process.ProcessInfo;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements.Cpu;
import sh.crit.e2d.internal.cluster.Measurements.Crashes;
import sh.crit.e2d.internal.cluster.Measurements.Disk;
import sh.crit.e2d.internal.cluster.Measurements.Progress;
import sh.crit.e2d.internal.cluster.Measurements.Ram;
import sh.crit.e2d.internal.cluster.Measurements.Timers;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.Gossip;
import sh.crit.e2d.internal.runtime.Loop;

/**
 * Measures this machine and its etcd. Each measurement that can block has its own loop, so that the
 * others stay current. Any thread can read the results without blocking.
 */
public final class LocalMeasurements implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalMeasurements.class);
  private static final Duration SOON = Duration.ofSeconds(1);
  private static final Duration USUAL = Duration.ofMillis(2_500);
  private static final Duration SELDOM = Duration.ofSeconds(5);
  private static final Duration SIGHTING_LIFETIME = Duration.ofSeconds(30);

  /**
   * If etcd waits for a CPU at least this percentage of the time, its WAL sync times are ignored,
   * because they include that wait.
   */
  private static final long STARVED_PERCENT = 50;

  // The disk loop has no time limit, because a stalled disk is a measurement result, and not a
  // failure of the loop.
  private final Loop diskLoop = new Loop("disk monitoring", Loop.UNLIMITED, LOG::error);
  private final Loop walLoop = new Loop("etcd sync monitoring", Loop.BRIEF, LOG::error);
  private final Loop kernelLoop = new Loop("CPU and memory monitoring", Loop.BRIEF, LOG::error);
  private final Loop progressLoop = new Loop("etcd progress monitoring", Loop.BRIEF, LOG::error);
  private final AwakeClock clock = new AwakeClock(System::nanoTime);
  private final KernelMeters kernel =
      new KernelMeters(ControlGroups.of(ProcessHandle.current().pid()));
  private final SteadyFigure syncMillis = new SteadyFigure();
  private final NodeFiles files;
  private final Timers timers;
  private final EtcdProcess process;
  private final EtcdAsker asker;
  private final Gossip gossip;
  private final DiskProbe probe;
  private final WalSyncs wal;
  private final EtcdProcess.Subscription changes;
  private volatile Optional<ProgressMeter> meter = Optional.empty();

  private volatile Runnable onSilence = () -> {};

  /** Starts the measurement loops. */
  public LocalMeasurements(
      NodeFiles files, Timers timers, EtcdProcess process, EtcdAsker asker, Gossip gossip) {
    this.files = files;
    this.timers = timers;
    this.process = process;
    this.asker = asker;
    this.gossip = gossip;
    this.probe = new DiskProbe(files, timers, clock::millis);
    this.wal = new WalSyncs(timers, clock::millis);
    this.changes =
        process.onChange(() -> {
          kernelLoop.wake();
          progressLoop.wake();
        });
    diskLoop.start(
        "e2d-vitals-disk",
        Duration.ZERO,
        () -> probe.isSuspect() ? SOON : USUAL,
        () -> probe.measure(progress().served()));
    walLoop.start("e2d-vitals-wal", USUAL, () -> wal.isSuspect() ? SOON : USUAL, this::measureWal);
    kernelLoop.start(
        "e2d-vitals-kernel",
        Duration.ZERO,
        USUAL,
        () -> kernel.measure(clock.millis(), process.state(), progress(), probe.databaseBytes()));
    progressLoop.start(
        "e2d-vitals-progress",
        Duration.ZERO,
        () ->
            meter.filter(of -> of.isUrgent(!dataOfOthers().isEmpty())).isPresent() ? SOON : SELDOM,
        this::measureProgress);
  }

  private void measureWal() {
    Optional<ProgressMeter> etcd = current().filter(of -> of.progress().served());
    if (etcd.isEmpty() || cpu().waitPercent() >= STARVED_PERCENT) {
      wal.forget();
    } else {
      wal.measure(
          etcd.get().index(),
          ProcessInfo.of(etcd.get().handle())::waitsForDisk,
          asker::syncMetrics);
    }
  }

  private void measureProgress() {
    EtcdProcessState state = process.state();
    if (!state.running()) {
      meter = Optional.empty();
    } else if (current().isEmpty()) {
      meter =
          ProcessHandle.of(state.pid())
              .map(handle ->
                  new ProgressMeter(handle, files.database().getParent(), asker, clock::millis));
    }
    meter.ifPresent(of -> of.measure(dataOfOthers()));
    if (progress().served() && progress().silentMillis() > 0) {
      onSilence.run();
    }
  }

  /**
   * Sets the listener that runs whenever a measurement finds that etcd, having served clients
   * before, is unresponsive.
   */
  public void onSilence(Runnable listener) {
    onSilence = listener;
  }

  private List<DataDescriptor> dataOfOthers() {
    return gossip.sightings().stream()
        .filter(peer -> System.nanoTime() - peer.lastSeenNanos() < SIGHTING_LIFETIME.toNanos())
        .map(PeerSighting::info)
        .filter(NodeInfo::etcdRunning)
        .map(NodeInfo::data)
        .toList();
  }

  /**
   * Returns the meter only if it belongs to the running etcd process, so that the values of a
   * previous process are never reported for the new one.
   */
  private Optional<ProgressMeter> current() {
    return meter.filter(of -> of.handle().pid() == process.state().pid());
  }

  public synchronized Disk disk() {
    Disk own = probe.disk();
    long millis = Math.max(own.syncMillis(), wal.medianMillis());
    long tolerance = Math.max(timers.heartbeatMillis() / 12, millis / 5);
    return new Disk(syncMillis.follow(millis, tolerance), own.stalledMillis(), own.failure());
  }

  public Cpu cpu() {
    return kernel.cpu();
  }

  public Ram ram() {
    return kernel.ram();
  }

  public Progress progress() {
    return current().map(ProgressMeter::progress).orElse(Progress.NONE);
  }

  public Crashes crashes() {
    return kernel.crashes();
  }

  @Override
  public void close() {
    changes.close();
    List.of(diskLoop, walLoop, kernelLoop, progressLoop).forEach(Loop::close);
  }
}
