package sh.crit.e2d.itests.chaos.fault;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.MachineLimits;
import sh.crit.e2d.itests.chaos.cluster.StatusAnswer;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** Machines that lack memory, CPU time, files or the right time, and etcds that crash. */
public final class UnhealthyMachines {
  private static final Duration BETWEEN_CRASHES = Duration.ofSeconds(2);
  private static final long HEADROOM_BYTES = 200_000_000;
  private static final long BALLAST_BYTES = 1L << 30;
  private static final int OPEN_FILES = 1024;

  private UnhealthyMachines() {}

  /** Returns the library that shifts the clock of a process, if it is installed. */
  public static Optional<String> clockLibrary() {
    List<String> find =
        List.of("find", "/usr/lib", "-maxdepth", "3", "-name", "libfaketimeMT.so.1");
    return Commands.attempt(find).output().lines().filter(line -> line.startsWith("/")).findFirst();
  }

  static void crashes(Scene scene) {
    ChaosNode victim = crashing(scene);
    scene.repeat(BETWEEN_CRASHES, () -> victim.etcd().ifPresent(p -> Commands.signal(p, "SEGV")));
    scene.begun();
    scene.named(victim, "crash_loop: .*(SIGSEGV|segmentation)");
  }

  /** A neighbour takes all memory again and again. The kernel kills etcd first, and then that. */
  static void killedForMemory(Scene scene) {
    ChaosNode victim = crashing(scene);
    scene.excuses().mute(victim.name());
    long database = 1_000_000L * scene.stage().setUp().number(Factor.DATABASE);
    limitMemory(scene, victim, victim.limits().residentBytes() + HEADROOM_BYTES + 2 * database);
    List<String> hog = victim.limits().confine(List.of("choom", "-n", "200", "tail", "/dev/zero"));
    scene.repeat(
        BETWEEN_CRASHES,
        () -> {
          for (ProcessHandle etcd : victim.etcd().stream().toList()) {
            Commands.attempt(List.of("choom", "-n", "1000", "-p", Long.toString(etcd.pid())));
            Commands.attempt(hog);
          }
        });
    scene.begun();
    scene.named(victim, "crash_loop: .*memory");
  }

  /** A restart of the appliance saves the minute for which crashes are remembered. */
  private static ChaosNode crashing(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.silence(victim);
    scene.sicken(victim);
    scene.atEnd(() -> ProcessFaults.restartAppliance(victim));
    return victim;
  }

  /** The neighbour keeps its buffer, because nobody reads its output. */
  static void littleMemory(Scene scene) {
    ChaosNode victim = scene.victim();
    MachineLimits limits = victim.limits();
    Process neighbour = neighbour(scene, victim, "dd", "if=/dev/zero", "bs=" + BALLAST_BYTES);
    Waits.until("the neighbour to fill its buffer", () -> hasPrinted(neighbour));
    // The limit follows the use, so that it is never reached.
    limitMemory(scene, victim, limits.residentBytes() * 100 / 92);
    scene.repeat(
        Duration.ofMillis(200),
        () -> limits.set("memory.limit_in_bytes", limits.residentBytes() * 100 / 92));
    scene.begun();
    scene.named(victim, "lacks_memory: .*memory");
  }

  private static boolean hasPrinted(Process process) {
    try {
      return process.getInputStream().available() > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void limitMemory(Scene scene, ChaosNode victim, long bytes) {
    victim.limits().set("memory.swappiness", 0);
    victim.limits().set("memory.limit_in_bytes", bytes);
    scene.atEnd(() -> victim.limits().set("memory.limit_in_bytes", -1));
  }

  static void cpuLimit(Scene scene) {
    ChaosNode victim = starving(scene);
    victim.limits().set("cpu.cfs_quota_us", 3000);
    scene.atEnd(() -> victim.limits().set("cpu.cfs_quota_us", -1));
    scene.begun();
    scene.named(victim, "lacks_processor: .*CPU");
  }

  static void busyNeighbours(Scene scene) {
    ChaosNode victim = starving(scene);
    for (int i = 0; i < 16 * Runtime.getRuntime().availableProcessors(); i++) {
      neighbour(scene, victim, "nice", "-n", "-10", "sh", "-c", "while :; do :; done");
    }
    scene.begun();
    scene.named(victim, "lacks_processor: .*CPU");
  }

  /** A leader that crawls keeps its followers, but may serve no request in time. */
  private static ChaosNode starving(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.sicken(victim);
    scene.excuses().mute(victim.name());
    if (ChaosCluster.leader(List.of(victim)).isPresent()) {
      scene.excuses().explainOutage();
    }
    return victim;
  }

  private static Process neighbour(Scene scene, ChaosNode victim, String... command) {
    Process process = Commands.start(victim.limits().confine(List.of(command)));
    scene.atEnd(process::destroyForcibly);
    return process;
  }

  /**
   * All machines share the kernel's clock, so a library shifts the one that the appliance reads.
   */
  static void wrongClock(Scene scene) {
    ChaosNode victim = scene.victim();
    restartWithin(
        scene,
        victim,
        List.of(
            "env",
            "LD_PRELOAD=" + clockLibrary().orElseThrow(),
            "FAKETIME=+20",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0"));
    scene.begun();
    scene.named(victim, "clock_skew: .*clock");
  }

  /** A client leaks more connections than etcd may open files. A restart would not cure that. */
  static void fewFiles(Scene scene) {
    ChaosNode victim = scene.victim();
    limitFiles(scene, victim);
    // With TLS, etcd 3.6 closes such connections after seconds, so the node must be there to see
    // them.
    Waits.until(
        victim.name() + " to run",
        () -> StatusAnswer.of(victim, scene.stage().bound(10)).state().equals("running"));
    leakConnections(scene, victim);
    scene.begun();
    scene.named(victim, "lacks_files: .*files");
  }

  static void limitFiles(Scene scene, ChaosNode victim) {
    restartWithin(scene, victim, List.of("prlimit", "--nofile=" + OPEN_FILES));
    scene.sicken(victim);
  }

  /** The client does not connect again when etcd has been restarted. */
  static void leakConnections(Scene scene, ChaosNode victim) {
    String leak = "ulimit -Sn hard; for _ in $(seq %d); do exec {fd}<>/dev/tcp/%s/2379; done; read";
    String script = leak.formatted(OPEN_FILES + 100, victim.host().address());
    scene.atEnd(Commands.start(List.of("bash", "-c", script))::destroyForcibly);
  }

  private static void restartWithin(Scene scene, ChaosNode victim, List<String> wrapper) {
    scene.silence(victim);
    restart(victim, wrapper);
    scene.atEnd(() -> restart(victim, List.of()));
    Waits.until(
        victim.name() + " to serve",
        () -> victim.endpoint().serves() || scene.cluster().isRemoved(victim));
  }

  private static void restart(ChaosNode victim, List<String> wrapper) {
    victim.powerOff();
    victim.within(wrapper);
    victim.run();
  }
}
