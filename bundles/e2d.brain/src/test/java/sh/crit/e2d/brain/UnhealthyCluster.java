package sh.crit.e2d.brain;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.internal.cluster.BackupState;
import sh.crit.e2d.internal.cluster.BootstrapRecord;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.DataDescriptor;
import sh.crit.e2d.internal.cluster.EtcdProcessState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.Measurements;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.cluster.PeerSighting;

/** Three members and a possible spare, n1 to n4, as n1 sees them second by second. */
final class UnhealthyCluster {
  static final long ID = 77;
  static final Measurements.Disk FAST = new Measurements.Disk(2, 0, "");
  static final Measurements.Progress SERVING =
      new Measurements.Progress(9, 0, 0, true, true, 0, 0, 0);

  final Node n1 = new Node(1);
  final Node n2 = new Node(2);
  final Node n3 = new Node(3);
  final Node spare = new Node(4);
  final List<Node> present = new ArrayList<>(List.of(n2, n3));
  ClusterSpec spec = ClusterSpec.of(3, "e2d", Duration.ofMinutes(30), Duration.ofMinutes(5));
  boolean quorum = true;
  boolean hasLearner;
  IntFunction<String> hosts = id -> "n" + id;
  Decision last;
  private long leader = 2;
  private long term = 1;
  private long now;
  private Memory memory = Memory.fresh(0);

  final class Node {
    final int id;
    Measurements.Disk disk = FAST;
    Measurements.Cpu cpu = new Measurements.Cpu(0, 1, false);
    Measurements.Ram ram = Measurements.Ram.NONE;
    Measurements.Progress progress = SERVING;
    Measurements.Crashes crashes = Measurements.Crashes.NONE;
    Measurements.Comparison comparison = Measurements.Comparison.NONE;
    final List<Measurements.Link> links = new ArrayList<>();
    Stance stance = Stance.ACTIVE;
    NodeStatus status = NodeStatus.RUNNING;

    Node(int id) {
      this.id = id;
    }

    void link(Node to, long roundTrip, long ahead, Measurements.Port... unreachable) {
      links.add(new Measurements.Link(url(to.id, 2380), List.of(unreachable), roundTrip, ahead));
    }

    Measurements measurements() {
      return new Measurements(
          Measurements.Timers.DEFAULT, disk, cpu, ram, progress, crashes, links, comparison);
    }

    DataDescriptor data() {
      return id > 3
          ? DataDescriptor.absent()
          : new DataDescriptor(
              DataDescriptor.State.INTACT, ID, id, "n" + id, term, 0, 9, 9, members(), "");
    }

    PeerSighting sighting() {
      return new PeerSighting(
          new NodeInfo(
              "n" + id,
              "i" + id,
              url(id, 2380),
              url(id, 2379),
              new HostPort("n" + id, 7980),
              spec.requiredClusterSize(),
              "e2d",
              id > 3 ? NodeStatus.WAITING : status,
              "",
              id <= 3,
              data(),
              BootstrapRecord.NONE,
              Optional.empty(),
              List.of(),
              Optional.of(stance),
              Optional.empty(),
              0,
              Optional.empty(),
              Optional.of(measurements()),
              Optional.empty(),
              Optional.empty()),
          now);
    }
  }

  private String url(int id, int port) {
    return "http://" + hosts.apply(id) + ":" + port;
  }

  private List<Member> members() {
    return IntStream.rangeClosed(1, hasLearner ? 4 : 3)
        .mapToObj(i -> new Member(i, "n" + i, List.of(url(i, 2380)), List.of(url(i, 2379)), i > 3))
        .toList();
  }

  void elect(Node node) {
    leader = node.id;
    term++;
  }

  void suspend(int seconds) {
    now += TimeUnit.SECONDS.toNanos(seconds);
  }

  /** The first step within so many seconds; empty if there is none. */
  String stepWithin(int seconds) {
    for (int i = 0; i < seconds; i++) {
      suspend(1);
      last = Brain.decide(spec, seen(), memory, now);
      memory = last.memory();
      if (last.step().isPresent()) {
        return last.step().get().describe();
      }
    }
    return "";
  }

  List<String> healthProblems() {
    return Brain.healthProblems(spec, seen(), now).stream().map(HealthProblem::summary).toList();
  }

  private Observation seen() {
    return new Observation(
        new LocalNode("n1", "i1", url(1, 2380), url(1, 2379), new HostPort("n1", 7980)),
        new Observation.LocalEtcd(
            new EtcdProcessState(true, 9, false, 0, Optional.empty()),
            known(n1.data()),
            n1.measurements(),
            leader),
        NodeState.NEW.withName("n1").withStance(n1.stance),
        new Observation.Peers(
            known(List.of()),
            present.stream().map(Node::sighting).toList(),
            List.of(),
            SuccessorSigns.NONE,
            PlatformReport.NONE),
        quorum
            ? known(new ClusterReading(ID, members(), leader, term, 9, url(1, 2379)))
            : Fact.Unknown.failed("no answer", "etcd", now),
        known(BackupState.NOT_CONFIGURED),
        Optional.empty(),
        0);
  }

  private <T> Fact<T> known(T value) {
    return new Fact.Known<>(value, "test", now);
  }
}
