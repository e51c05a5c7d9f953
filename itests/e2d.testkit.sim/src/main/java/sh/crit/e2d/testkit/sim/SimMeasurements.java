package sh.crit.e2d.testkit.sim;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import sh.crit.e2d.internal.cluster.EtcdExit;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.testkit.sim.SimNetwork.Channel;
import sh.crit.e2d.testkit.sim.etcd.Affliction;
import sh.crit.e2d.testkit.sim.etcd.EtcdHost;
import sh.crit.e2d.testkit.sim.etcd.EtcdServer;
import sh.crit.e2d.testkit.sim.etcd.MemberData;

/**
 * What one process of an appliance measures, once a second. Like the real figures, these follow the
 * world with a delay: medians span five samples, a port is unreachable after three failures, and
 * the members' values are compared only now and then.
 */
final class SimMeasurements implements Supplier<Measurements> {
  private static final long SAMPLE_MILLIS = 1000;
  private static final int WINDOW = 5;
  private static final int FAILURES = 3;
  private static final int SAMPLES_PER_COMPARISON = 20;
  private static final long RUNS_WELL = 60_000_000_000L;
  private static final long LONG_START = 25_000_000_000L;

  private final Simulation sim;
  private final Machine machine;
  private final EtcdHost host;
  private final SimProcess process;
  private final SimScheduler scheduler;
  private final Deque<Long> syncs = new ArrayDeque<>();
  private final Deque<Long> waits = new ArrayDeque<>();
  private final Map<String, Integer> failures = new HashMap<>();
  private Measurements latest = Measurements.NONE;
  private int crashes;
  private int untilComparison;
  private long revisionToReach;

  SimMeasurements(Simulation sim, Machine machine, SimProcess process, SimScheduler scheduler) {
    this.sim = sim;
    this.machine = machine;
    this.host = machine.host();
    this.process = process;
    this.scheduler = scheduler;
  }

  void start() {
    host.onExit(this::exited);
    scheduler.after(Duration.ofMillis(sim.world().between(1, 4 * SAMPLE_MILLIS)), this::sample);
  }

  private void exited(EtcdExit exit) {
    if (exit.reason() == EtcdExit.Reason.REMOVED) {
      crashes = 0;
    } else if (exit.reason() != EtcdExit.Reason.STOPPED) {
      crashes++;
    }
    untilComparison = WINDOW;
  }

  @Override
  public Measurements get() {
    if (!sim.schedule().hasImpairment()) {
      return unsampled();
    }
    return machine.measures() ? latest : Measurements.NONE;
  }

  /**
   * Schedules without unhealthy members take no samples, and only tell of a start that never ends.
   */
  private Measurements unsampled() {
    Measurements none = Measurements.NONE;
    if (host.server().filter(etcd -> !etcd.serves() && etcd.age() > LONG_START).isEmpty()) {
      return none;
    }
    return new Measurements(
        none.timers(),
        none.disk(),
        none.processor(),
        none.ram(),
        progress(),
        none.crashes(),
        none.links(),
        none.comparison());
  }

  private void sample() {
    if (machine.hasWorkedFor(RUNS_WELL)) {
      crashes = 0;
    }
    latest =
        new Measurements(
            Measurements.Timers.DEFAULT,
            disk(),
            cpu(),
            Measurements.Ram.NONE,
            progress(),
            new Measurements.Crashes(crashes, false, ""),
            sim.machines().stream().filter(m -> m != machine).map(this::link).toList(),
            comparison());
    scheduler.after(Duration.ofMillis(SAMPLE_MILLIS), this::sample);
  }

  private static long median(Deque<Long> window, long sample) {
    window.addLast(sample);
    if (window.size() > WINDOW) {
      window.removeFirst();
    }
    return window.stream().sorted().toList().get(window.size() / 2);
  }

  private Measurements.Disk disk() {
    Measurements.Disk before = latest.disk();
    if (host.suffers(Affliction.STALLED_DISK)) {
      return new Measurements.Disk(before.syncMillis(), lasting(true, before.stalledMillis()), "");
    }
    return new Measurements.Disk(
        median(syncs, machine.hasSlowDisk() ? 400 : 2),
        0,
        machine.diskContent().isFull() ? "No space left on device" : "");
  }

  private Measurements.Cpu cpu() {
    if (host.server().isEmpty()) {
      waits.clear();
      return Measurements.Cpu.NONE;
    }
    long percent = median(waits, host.suffers(Affliction.LACKS_PROCESSOR) ? 90 : 0);
    return new Measurements.Cpu(percent, 100 / (100 - percent), false);
  }

  private Measurements.Progress progress() {
    long pid = process.state().pid();
    if (pid == 0 || host.server().isEmpty()) {
      return Measurements.Progress.NONE;
    }
    EtcdServer etcd = host.server().get();
    Measurements.Progress before =
        latest.progress().pid() == pid ? latest.progress() : Measurements.Progress.NONE;
    // An etcd that waits for its first quorum is as silent and idle as one that hangs.
    boolean idle = etcd.hangs() || (etcd.booted() && !etcd.serves() && !etcd.isStuck());
    boolean behind = etcd.serves() && etcd.data().revision() < revisionToReach;
    if (!behind) {
      revisionToReach = answering().stream().mapToLong(MemberData::revision).max().orElse(0);
    }
    return new Measurements.Progress(
        pid,
        lasting(!etcd.serves(), before.silentMillis()),
        lasting(idle, before.idleMillis()),
        before.served() || etcd.serves() || (etcd.booted() && etcd.hangs()),
        etcd.booted(),
        lasting(behind, before.behindMillis()),
        behind ? revisionToReach - etcd.data().revision() : 0,
        0);
  }

  private static long lasting(boolean holds, long millis) {
    return holds ? Math.max(0, millis) + SAMPLE_MILLIS : 0;
  }

  /** A port at which nothing listens is unreachable too. */
  private Measurements.Link link(Machine other) {
    List<Measurements.Port> unreachable = new ArrayList<>();
    for (Measurements.Port port : Measurements.Port.values()) {
      boolean listens =
          port == Measurements.Port.GOSSIP
              ? other.applianceRuns()
              : other.host().server().isPresent();
      String key = port.name() + other.node();
      if (listens
          && sim.network().connected(Channel.valueOf(port.name()), host.node(), other.node())) {
        failures.remove(key);
      } else if (failures.merge(key, 1, Integer::sum) >= FAILURES) {
        unreachable.add(port);
      }
    }
    return new Measurements.Link(other.host().peerUrl(), unreachable, 1, 0);
  }

  /** Returns the members of the local etcd's cluster that answer this node, if that etcd does. */
  private List<MemberData> answering() {
    Optional<Long> cluster =
        host.server().filter(EtcdServer::serves).map(s -> s.data().clusterId());
    return sim.machines().stream()
        .filter(m -> sim.network().connected(Channel.CLIENT, host.node(), m.node()))
        .flatMap(m -> m.host().server().filter(EtcdServer::serves).map(EtcdServer::data).stream())
        .filter(data -> cluster.equals(Optional.of(data.clusterId())))
        .toList();
  }

  /** The last result stays until the next, also when its members are gone. */
  private Measurements.Comparison comparison() {
    if (!machine.hasWorkedFor(0) || --untilComparison > 0) {
      return latest.comparison();
    }
    MemberData own = host.disk().data().orElseThrow();
    List<MemberData> compared =
        answering().stream().filter(data -> data.revision() >= own.revision() - 1).toList();
    if (compared.size() < 2) {
      return latest.comparison();
    }
    untilComparison = SAMPLES_PER_COMPARISON;
    Map<Long, List<Long>> versions = new TreeMap<>();
    compared.forEach(data ->
        versions.computeIfAbsent(data.version(), v -> new ArrayList<>()).add(data.memberId()));
    // The order must not give away which version is the right one.
    return new Measurements.Comparison(
        own.clusterId(),
        own.revision(),
        versions.values().stream().sorted(Comparator.comparing(ids -> ids.get(0))).toList());
  }
}
