package sh.crit.e2d.common.machine;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The scheduler's counters for the threads of a process at one moment. */
public final class CpuUse {
  private final Map<String, KernelFile> threads = new HashMap<>();
  private final ControlGroups.Throttling throttling;

  /**
   * How long the threads together ran and waited for a CPU between two moments.
   *
   * @param throttledNanos the part of the waiting time that a cgroup's CPU limit caused
   */
  public record Times(long ranNanos, long waitedNanos, long throttledNanos) {}

  /** Reads the counters of a process that is in the given cgroups. */
  public CpuUse(long pid, ControlGroups groups) {
    Path tasks = groups.proc().resolve(pid + "/task");
    String[] ids = tasks.toFile().list();
    for (String id : ids == null ? new String[0] : ids) {
      KernelFile counters = KernelFile.read(tasks.resolve(id + "/schedstat"));
      // A kernel that does not collect these counters shows zeros.
      if (counters.number().orElse(0) > 0) {
        threads.put(id, counters);
      }
    }
    throttling = groups.throttling();
  }

  /** Returns the times since the earlier counters were read; empty if the kernel collects none. */
  public Optional<Times> since(CpuUse before) {
    if (threads.isEmpty() || before.threads.isEmpty()) {
      return Optional.empty();
    }
    long ran = 0;
    long waited = 0;
    for (Map.Entry<String, KernelFile> thread : threads.entrySet()) {
      KernelFile now = thread.getValue();
      KernelFile then = before.threads.getOrDefault(thread.getKey(), now);
      ran += now.number().orElse(0) - then.number().orElse(0);
      waited += now.secondNumber().orElse(0) - then.secondNumber().orElse(0);
    }
    long ofGroup =
        Math.min(
            throttling.nanos() - before.throttling.nanos(),
            throttling.periodNanos() - before.throttling.periodNanos());
    // Not every kernel counts a throttled thread as waiting.
    long throttled = ran > 0 ? Math.max(0, ofGroup) : 0;
    return Optional.of(new Times(ran, Math.max(waited, throttled), throttled));
  }
}
