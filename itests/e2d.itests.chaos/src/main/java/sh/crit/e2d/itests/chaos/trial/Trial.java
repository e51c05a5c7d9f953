package sh.crit.e2d.itests.chaos.trial;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import sh.crit.e2d.itests.chaos.Waits;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.fault.Fault;
import sh.crit.e2d.itests.chaos.fault.FaultCatalog;
import sh.crit.e2d.itests.chaos.history.Audit;
import sh.crit.e2d.itests.chaos.history.History;
import sh.crit.e2d.itests.chaos.history.Load;
import sh.crit.e2d.itests.chaos.net.Network;

/** A cluster and its clients during faults. */
final class Trial implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration DEADLINE = Duration.ofSeconds(1);
  private static final Duration CALM = Duration.ofSeconds(1);
  private static final Duration BRIEF = Duration.ofSeconds(2);

  /** Longer than most faults, so that a member is only sometimes removed for its absence. */
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(10);

  private final boolean delays = Network.delays();
  private final Random random;
  private final int longest;
  private final PrintStream out;
  private final ChaosCluster cluster;
  private final History history = new History();
  private final Load load;
  private final HealingAudit healing;
  private final List<ReportLine> entries = new ArrayList<>();
  private int size;

  /**
   * Starts the cluster and its clients.
   *
   * @param longest the maximum duration of a fault in seconds
   */
  Trial(
      Network network,
      Path home,
      Path dir,
      int machines,
      int size,
      long seed,
      int longest,
      PrintStream out) {
    this.random = new Random(seed);
    this.longest = longest;
    this.out = out;
    this.size = size;
    this.cluster = new ChaosCluster(network, home, dir, machines, size, MEMBER_TIMEOUT);
    this.healing = new HealingAudit(cluster.nodes().stream().map(ChaosNode::output).toList());
    Load clients = null;
    try {
      active().forEach(ChaosNode::run);
      Duration formed = cluster.awaitWhole(active());
      out.printf("%d nodes, whole after %.1f s%n", size, seconds(formed));
      clients =
          new Load(
              history, cluster.nodes().stream().map(ChaosNode::endpoint).toList(), PAUSE, DEADLINE);
      Waits.until("the first write", () -> history.acknowledged() > 0);
    } catch (IllegalStateException e) {
      if (clients != null) {
        clients.close();
      }
      cluster.close();
      throw e;
    }
    this.load = clients;
    out.printf("%-20s %-52s %9s %9s%n", "fault", "what", "whole s", "gap s");
  }

  ChaosCluster cluster() {
    return cluster;
  }

  /** Returns the nodes that should currently be members. */
  List<ChaosNode> active() {
    return cluster.first(size);
  }

  void resize(int newSize) {
    this.size = newSize;
    cluster.resize(newSize);
  }

  /** Injects one fault for a random time, and ends it. */
  void suffer(String name) {
    Fault fault = FaultCatalog.make(name, new Fault.Scene(cluster, active(), random, delays));
    String what;
    Duration lasts = BRIEF.plusSeconds(random.nextInt(longest - (int) BRIEF.toSeconds() + 1));
    history.longestGap();
    try {
      what = fault.begin();
      Waits.pass(lasts);
    } finally {
      fault.end();
    }
    measured(name, what + " for " + lasts.toSeconds() + " s");
    judgeActions(name, what, lasts);
  }

  /** The victims of a fault are the nodes that its description names. */
  private void judgeActions(String name, String what, Duration lasted) {
    List<Path> victims =
        active().stream()
            .filter(node -> what.contains(node.name() + " ") || what.contains(node.name() + ","))
            .map(ChaosNode::output)
            .toList();
    healing.judge(name, victims, lasted).forEach(line -> out.println("  " + line));
  }

  /** Runs a step of a scenario, after which the active nodes must recover. */
  void step(String name, String what, Runnable action) {
    history.longestGap();
    action.run();
    measured(name, what);
    judgeActions(name, what, Duration.ZERO);
  }

  /** Reduces the number of members; the nodes choose which ones leave. */
  void shrink(int newSize) {
    history.longestGap();
    cluster.resize(newSize);
    Duration time =
        Waits.until("only " + newSize + " voters", () -> cluster.voting().size() == newSize);
    note(new ReportLine("shrink", "requiredClusterSize " + newSize, time, history.longestGap()));
  }

  private void measured(String name, String what) {
    Duration whole = cluster.awaitWhole(active());
    long before = history.acknowledged();
    Waits.until("a write", () -> history.acknowledged() > before);
    note(new ReportLine(name, what, whole, history.longestGap()));
    Waits.pass(CALM);
  }

  private void note(ReportLine entry) {
    entries.add(entry);
    out.printf(
        "%-20s %-52s %9.1f %9.1f%n",
        entry.name(), entry.what(), seconds(entry.whole()), seconds(entry.gap()));
  }

  /**
   * Ends the clients and checks their answers.
   *
   * @return whether there was no violation
   */
  boolean verdict() {
    load.close();
    List<ChaosNode> voters = cluster.voting();
    long lost = Audit.of(history, voters.stream().map(ChaosNode::endpoint).toList());
    judgeActions("the audit", "", Duration.ZERO);
    healing.falseActions().forEach(history::violate);
    Summary.print(out, entries, history, lost, healing);
    return history.violations().isEmpty();
  }

  /** Returns the only source of random numbers. */
  Random random() {
    return random;
  }

  /** Returns the clients' history. */
  History history() {
    return history;
  }

  static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }

  @Override
  public void close() {
    load.close();
    cluster.close();
  }
}
