package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.etcd.process.BinaryManager;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;
import sh.crit.e2d.internal.etcd.process.EtcdProcess;
import sh.crit.e2d.internal.etcd.process.RestartPermit;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/** The machine's etcd as one appliance sees it; its end is noticed with a delay. */
final class SimProcess implements EtcdProcess {
  private static final long MILLI = 1_000_000L;

  private final Simulation sim;
  private final EtcdHost host;
  private final SimDisk.DiskContent diskContent;
  private final SimScheduler scheduler;
  private final List<Runnable> listeners = new ArrayList<>();
  private EtcdProcessState state;
  private long runs;

  SimProcess(
      Simulation sim,
      EtcdHost host,
      SimDisk.DiskContent diskContent,
      SimScheduler scheduler,
      long sinceNanos) {
    this.sim = sim;
    this.diskContent = diskContent;
    this.host = host;
    this.scheduler = scheduler;
    boolean running = host.server().isPresent();
    this.runs = running ? 1 : 0;
    this.state = new EtcdProcessState(running, runs, running, sinceNanos, Optional.empty());
    host.onExit(this::exited);
  }

  private void exited(EtcdExit exit) {
    long run = runs;
    if (exit.reason() == EtcdExit.Reason.STOPPED) {
      notice(run, exit);
      return;
    }
    long until = state.adopted() ? 1000 * MILLI : 20 * MILLI;
    sim.world().after(sim.world().between(0, until), () -> notice(run, exit));
  }

  private void notice(long run, EtcdExit exit) {
    if (run == runs && state.running()) {
      change(new EtcdProcessState(false, 0, false, scheduler.nanos(), Optional.of(exit)));
    }
  }

  private void change(EtcdProcessState next) {
    state = next;
    List.copyOf(listeners).forEach(Runnable::run);
  }

  @Override
  public void start(EtcdLaunch launch) throws E2dException {
    scheduler.block();
    requireNoPermit();
    boolean data = host.disk().data().isPresent();
    boolean wanted = launch.mode().continues();
    if (host.server().isPresent()
        || state.running()
        || data != wanted
        || !diskContent.isMounted()) {
      throw new E2dException(
          ErrorCode.PRECONDITION_FAILED,
          "sim.start",
          launch.name(),
          state.running()
              ? "etcd is already running"
              : "the data directory does not suit the start");
    }
    if (!sim.variant().has(Variant.Flaw.DROPS_LOG_ENDS)
        && launch.mode() == EtcdLaunch.Mode.RECOVER) {
      host.disk().data().ifPresent(MemberData::keepEnd);
      scheduler.block();
    }
    runs++;
    sim.invariants().starting(host);
    host.start(launch);
    change(new EtcdProcessState(true, runs, false, scheduler.nanos(), state.lastExit()));
  }

  /** If the machine lost its power now, its etcd would be started as it was before. */
  private void requireNoPermit() {
    sim.invariants()
        .require(
            2,
            diskContent.permit().isEmpty(),
            "n%d starts or stops etcd while it is permitted to start first",
            host.node() + 1);
  }

  @Override
  public void stop(Duration timeout) {
    scheduler.block();
    requireNoPermit();
    sim.halts().stopping(host);
    host.kill(EtcdExit.Reason.STOPPED);
  }

  @Override
  public void abort() {
    scheduler.block();
    sim.healing().aborted();
    host.kill(EtcdExit.Reason.STOPPED);
  }

  @Override
  public void suspend(Duration time) {
    scheduler.block();
    host.server()
        .filter(EtcdServer::booted)
        .ifPresent(server -> {
          server.hang(true);
          sim.world().after(time.toNanos(), () -> server.hang(false));
        });
  }

  @Override
  public void permitRestart(RestartPermit permit) {
    scheduler.block();
    if (!diskContent.isFull()) {
      diskContent.permit(Optional.of(permit));
    }
  }

  @Override
  public void forbidRestart() {
    scheduler.block();
    if (!sim.variant().has(Variant.Flaw.KEEPS_PERMITS)) {
      diskContent.permit(Optional.empty());
    }
  }

  @Override
  public EtcdProcessState state() {
    return state;
  }

  @Override
  public String version() {
    return "3.5.30";
  }

  @Override
  public BinaryManager binaryManager() {
    return new SimBinaryManager();
  }

  @Override
  public Subscription onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  @Override
  public boolean isReadOnly() {
    return false;
  }

  @Override
  public void admitClients(BooleanSupplier admitted) {}

  @Override
  public int configurationStamp() {
    return 0;
  }
}
