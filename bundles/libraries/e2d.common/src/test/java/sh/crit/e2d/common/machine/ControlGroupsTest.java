package sh.crit.e2d.common.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.common.machine.ControlGroups.MemoryLimit;

class ControlGroupsTest {
  @TempDir Path dir;

  private void write(String file, String... lines) throws IOException {
    Files.createDirectories(dir.resolve(file).getParent());
    Files.write(dir.resolve(file), List.of(lines));
  }

  private ControlGroups groups(String line, String root, String type) throws IOException {
    write("meminfo", "MemTotal:     1000 kB", "MemAvailable:  600 kB");
    write("7/cgroup", line);
    write("self/mountinfo", "2 1 0:3 " + root + " " + dir.resolve("sys") + " rw - " + type);
    return new ControlGroups(dir, 7);
  }

  @Test
  void findsTheLimitOfAParentAndLeavesOutCachedFiles() throws IOException {
    ControlGroups groups = groups("0::/a/b", "/", "cgroup2 cgroup2 rw");
    write("sys/a/b/memory.max", "max");
    assertEquals(Optional.of(new MemoryLimit(1_024_000, 409_600, false)), groups.memory());

    write("sys/a/memory.max", "4000");
    write("sys/a/memory.stat", "anon_thp 7", "anon 1000", "file 2500", "shmem 100");
    write("sys/a/b/memory.events", "oom 9", "oom_kill 2");
    assertEquals(Optional.of(new MemoryLimit(4000, 1100, true)), groups.memory());
    assertEquals(OptionalLong.of(2), groups.killsForMemory());
  }

  @Test
  void readsVersionOneInAContainer() throws IOException {
    ControlGroups groups = groups("4:memory:/pod/x", "/pod/x", "cgroup cgroup rw,memory");
    write("sys/memory.stat", "hierarchical_memory_limit 4000", "total_rss 900");
    write("sys/memory.oom_control", "oom_kill_disable 0", "oom_kill 3");

    assertEquals(Optional.of(new MemoryLimit(4000, 900, true)), groups.memory());
    assertEquals(OptionalLong.of(3), groups.killsForMemory());
  }

  @Test
  void countsThrottlingOnManyCpusOnce() throws IOException {
    ControlGroups groups = groups("0::/", "/", "cgroup2 cgroup2 rw");
    write("7/task/7/schedstat", "10 20 1");
    CpuUse before = new CpuUse(7, groups);
    write("7/task/7/schedstat", "40 70 2");
    assertEquals(Optional.of(new CpuUse.Times(30, 50, 0)), new CpuUse(7, groups).since(before));

    write("sys/cpu.max", "50 100");
    write("sys/cpu.stat", "nr_throttled 2", "throttled_usec 900");
    assertEquals(
        Optional.of(new CpuUse.Times(30, 200_000, 200_000)), new CpuUse(7, groups).since(before));
  }

  @Test
  void knowsNothingWithoutTheFiles() {
    ControlGroups groups = new ControlGroups(dir, 7);
    assertEquals(Optional.empty(), groups.memory());
    assertEquals(OptionalLong.empty(), groups.killsForMemory());
    assertEquals(Optional.empty(), new CpuUse(7, groups).since(new CpuUse(7, groups)));
  }
}
