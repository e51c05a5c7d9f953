package sh.crit.e2d.common.machine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The memory and CPU limits of a process: those of its cgroups (v1 or v2), of their visible
 * parents, and of the machine. The cgroups are looked up once, and can still be read after the
 * process has exited. Thread-safe; no method waits for a disk.
 */
public final class ControlGroups {
  /** The lines of memory.stat that count unreclaimable memory, in cgroup v1 and v2. */
  private static final List<String> HELD_1 = List.of("total_rss", "total_shmem");

  private static final List<String> HELD_2 =
      List.of("anon", "shmem", "slab_unreclaimable", "kernel_stack", "pagetables", "sock");

  private final Path proc;
  private final KernelFile membership;
  private final List<Path> memory;
  private final List<Path> cpu;

  /**
   * A memory limit.
   *
   * @param usedBytes the memory that the kernel cannot reclaim, which excludes cached files
   * @param ofGroup whether a cgroup sets the limit, rather than the size of the machine
   */
  public record MemoryLimit(long limitBytes, long usedBytes, boolean ofGroup) {}

  /** Finds the cgroups of a process. {@code proc} is /proc, or a directory with the same layout. */
  public ControlGroups(Path proc, long pid) {
    this.membership = KernelFile.read(proc.resolve(pid + "/cgroup"));
    List<String> groups = membership.text().lines().toList();
    List<MountPoint> mounts = MountPoint.read(proc.resolve("self/mountinfo"));
    this.proc = proc;
    this.memory = directories("memory", groups, mounts);
    this.cpu = directories("cpu", groups, mounts);
  }

  public static ControlGroups of(long pid) {
    return new ControlGroups(Path.of("/proc"), pid);
  }

  /**
   * Returns the current cgroups of a process, if it is alive and they differ from this object's.
   */
  public Optional<ControlGroups> othersOf(long pid) {
    KernelFile now = KernelFile.read(proc.resolve(pid + "/cgroup"));
    if (now.equals(membership)) {
      return Optional.empty();
    }
    ControlGroups others = new ControlGroups(proc, pid);
    // Ignore an exiting process, which cgroup v1 lists in the root cgroup. Such a process is
    // recognised by having no memory.
    boolean lives = KernelFile.read(proc.resolve(pid + "/statm")).number().orElse(0) > 0;
    return lives ? Optional.of(others) : Optional.empty();
  }

  Path proc() {
    return proc;
  }

  /** Returns the directory of the controller's cgroup, followed by those of its parents. */
  private static List<Path> directories(
      String controller, List<String> groups, List<MountPoint> mounts) {
    Optional<Path> first = group(controller, groups);
    Optional<Path> group = first.or(() -> group("", groups));
    for (MountPoint mount : mounts) {
      boolean fits =
          first.isPresent()
              ? mount.type().equals("cgroup") && mount.options().contains(controller)
              : mount.type().equals("cgroup2");
      // Use the path relative to the mount's root, because a container may see its own cgroup as
      // the root.
      if (fits && group.isPresent() && group.get().startsWith(mount.root())) {
        Path own = mount.place().resolve(mount.root().relativize(group.get()));
        return Stream.iterate(
                own, at -> at != null && at.startsWith(mount.place()), Path::getParent)
            .toList();
      }
    }
    return List.of();
  }

  private static Optional<Path> group(String controller, List<String> groups) {
    return groups.stream()
        .map(line -> line.split(":", 3))
        .filter(parts -> parts.length == 3 && !parts[2].startsWith("/.."))
        .filter(parts -> List.of(parts[1].split(",", -1)).contains(controller))
        .findFirst()
        .flatMap(parts -> ListedDisk.path(parts[2]));
  }

  /** Returns the limit with the least memory left; empty if none can be read. */
  public Optional<MemoryLimit> memory() {
    List<MemoryLimit> limits = new ArrayList<>();
    KernelFile machine = KernelFile.read(proc.resolve("meminfo"));
    long total = machine.number("MemTotal:").orElse(0) * 1024;
    machine
        .number("MemAvailable:")
        .ifPresent(left -> limits.add(new MemoryLimit(total, total - left * 1024, false)));
    memory.forEach(group -> limitOf(group).ifPresent(limits::add));
    return limits.stream()
        .filter(limit -> limit.limitBytes() > 0)
        .min(Comparator.comparingLong(limit -> limit.limitBytes() - limit.usedBytes()));
  }

  private static Optional<MemoryLimit> limitOf(Path group) {
    KernelFile stat = KernelFile.read(group.resolve("memory.stat"));
    boolean first = stat.number("total_rss").isPresent();
    // Treat memory.high as a limit too: above it a process is not killed, but slowed until it is
    // useless.
    OptionalLong limit =
        first
            ? stat.number("hierarchical_memory_limit")
            : Stream.of("memory.max", "memory.high")
                .flatMapToLong(name -> KernelFile.read(group.resolve(name)).number().stream())
                .min();
    if (limit.isEmpty()) {
      return Optional.empty();
    }
    long used = (first ? HELD_1 : HELD_2).stream().mapToLong(n -> stat.number(n).orElse(0)).sum();
    return Optional.of(new MemoryLimit(limit.getAsLong(), used, true));
  }

  /**
   * Returns how many processes of the cgroup the kernel has killed for lack of memory, whichever
   * limit was reached. If no cgroup counts them, returns the count of the whole machine.
   */
  public OptionalLong killsForMemory() {
    Stream<Path> ofGroups =
        memory.stream()
            .flatMap(
                at -> Stream.of(at.resolve("memory.events"), at.resolve("memory.oom_control")));
    return Stream.concat(ofGroups, Stream.of(proc.resolve("vmstat")))
        .flatMapToLong(file -> KernelFile.read(file).number("oom_kill").stream())
        .findFirst();
  }

  /**
   * How much CPU limits have throttled the cgroup so far.
   *
   * @param nanos the throttled time, summed over all CPUs
   * @param periodNanos the total length of the scheduler periods in which the cgroup was throttled
   */
  record Throttling(long nanos, long periodNanos) {}

  Throttling throttling() {
    long nanos = 0;
    long periodMicros = 0;
    for (Path group : cpu) {
      KernelFile stat = KernelFile.read(group.resolve("cpu.stat"));
      long periods = stat.number("nr_throttled").orElse(0);
      if (periods > 0) {
        nanos +=
            stat.number("throttled_time").orElse(stat.number("throttled_usec").orElse(0) * 1000);
        periodMicros += periods * periodMicros(group);
      }
    }
    return new Throttling(nanos, periodMicros * 1000);
  }

  private static long periodMicros(Path group) {
    return KernelFile.read(group.resolve("cpu.max"))
        .secondNumber()
        .orElseGet(() -> KernelFile.read(group.resolve("cpu.cfs_period_us")).number().orElse(0));
  }
}
