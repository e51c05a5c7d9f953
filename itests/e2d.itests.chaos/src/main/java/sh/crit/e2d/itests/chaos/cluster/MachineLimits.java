package sh.crit.e2d.itests.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.harness.Trees;

/**
 * The cgroups of one machine. {@code itests/chaos} makes their parents, and removes all of them
 * however the run ends.
 */
public final class MachineLimits {
  private static final String ENTER = "for g in %s; do echo $$ >$g/cgroup.procs; done; exec \"$@\"";

  private final List<Path> groups;

  MachineLimits(List<Path> parents, String machine) {
    this.groups = parents.stream().map(parent -> Trees.make(parent.resolve(machine))).toList();
  }

  /** Returns a command that runs the given one on this machine. */
  public List<String> confine(List<String> command) {
    String names = groups.stream().map(Path::toString).collect(Collectors.joining(" "));
    List<String> line = new ArrayList<>(List.of("sh", "-c", ENTER.formatted(names), "confine"));
    line.addAll(command);
    return line;
  }

  /** Sends SIGKILL to all processes of the machine, and returns whether there were any. */
  boolean killAll() {
    List<ProcessHandle> processes =
        groups.stream()
            .limit(1)
            .flatMap(group -> Trees.read(group.resolve("cgroup.procs")).lines())
            .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
            .toList();
    processes.forEach(ProcessHandle::destroyForcibly);
    return !processes.isEmpty();
  }

  /** Writes a file of a cgroup, such as {@code cpu.cfs_quota_us}. */
  public void set(String file, Object value) {
    Trees.write(find(file), value.toString());
  }

  /** Returns the memory that its processes use, and that cannot be reclaimed. */
  public long residentBytes() {
    try {
      return Files.readAllLines(find("memory.stat")).stream()
          .filter(line -> line.startsWith("rss ") || line.startsWith("shmem "))
          .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
          .sum();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path find(String file) {
    return groups.stream()
        .map(group -> group.resolve(file))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no control group has " + file));
  }
}
