package sh.crit.e2d.vitals.internal.local;

import java.util.Optional;
import java.util.OptionalLong;
import sh.crit.e2d.common.machine.ControlGroups;
import sh.crit.e2d.common.machine.CpuUse;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.Measurements.Cpu;
import sh.crit.e2d.internal.cluster.Measurements.Crashes;
import sh.crit.e2d.internal.cluster.Measurements.Progress;
import sh.crit.e2d.internal.cluster.Measurements.Ram;

/**
 * Tracks etcd's CPU wait, memory use and crashes, across etcd restarts and while no etcd runs.
 * Thread-safe; no method waits for a disk or for etcd.
 */
final class KernelMeters {
  private final RamMeter ramMeter = new RamMeter();
  private final CrashCounter crashCounter = new CrashCounter();
  private CpuMeter cpuMeter = new CpuMeter();
  private ControlGroups groups;
  private OptionalLong kills;
  private long pid;
  private volatile Cpu cpu = Cpu.NONE;
  private volatile Ram ram = Ram.NONE;
  private volatile Crashes crashes = Crashes.NONE;

  /**
   * @param groups the cgroups in which a new etcd would run; used until etcd is seen in others
   */
  KernelMeters(ControlGroups groups) {
    this.groups = groups;
    this.kills = groups.killsForMemory();
  }

  synchronized void measure(
      long now, EtcdProcessState state, Progress progress, long databaseBytes) {
    OptionalLong before = kills;
    kills = groups.killsForMemory();
    if (kills.orElse(0) > before.orElse(Long.MAX_VALUE)) {
      crashCounter.killedForMemory(now);
    }
    crashes = crashCounter.next(now, state, progress);
    Optional<ControlGroups> others =
        state.running() ? groups.othersOf(state.pid()) : Optional.empty();
    if (others.isPresent()) {
      groups = others.get();
      kills = groups.killsForMemory();
    }
    if (others.isPresent() || pid != state.pid()) {
      pid = state.pid();
      cpuMeter = new CpuMeter();
    }
    cpu = state.running() ? cpuMeter.next(now, new CpuUse(pid, groups)) : Cpu.NONE;
    ram = ramMeter.next(groups.memory(), databaseBytes);
  }

  Cpu cpu() {
    return cpu;
  }

  Ram ram() {
    return ram;
  }

  Crashes crashes() {
    return crashes;
  }
}
