package sh.crit.e2d.itests.chaos.trial;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.fault.FaultCatalog;
import sh.crit.e2d.itests.chaos.net.Family;
import sh.crit.e2d.itests.chaos.net.Network;

/** One run of the tool: the named faults and scenarios in order, or random ones for a time. */
public final class TrialRun {
  private final Path home;
  private final Path dir;
  private final PrintStream out;
  private final int longest;
  private final Family family;

  /**
   * Creates it; nothing runs yet.
   *
   * @param home the unpacked appliance
   * @param dir for the nodes' files; kept after a violation
   * @param longest the maximum duration of a fault in seconds
   * @param family the addresses of the hosts
   */
  public TrialRun(Path home, Path dir, int longest, Family family, PrintStream out) {
    this.longest = longest;
    this.family = family;
    this.home = home;
    this.dir = dir;
    this.out = out;
  }

  /** Returns the names that {@link #inOrder} accepts. */
  public static List<String> names() {
    List<String> names = new ArrayList<>(FaultCatalog.names());
    names.addAll(Scenarios.names());
    return names;
  }

  /** The faults for random choices: those that one node or all can have at any time. */
  public static List<String> anyTime() {
    List<String> names = new ArrayList<>(FaultCatalog.names());
    names.add(Scenarios.MAJORITY_LOSES_DATA);
    return names;
  }

  private static void play(String name, Trial trial) {
    if (Scenarios.knows(name)) {
      Scenarios.play(name, trial);
    } else {
      trial.suffer(name);
    }
  }

  private Trial trial(int machines, int nodes, long seed) {
    return new Trial(new Network(family), home, dir, machines, nodes, seed, longest, out);
  }

  /** Runs each of these once; returns whether there was no violation. */
  public boolean inOrder(int machines, int nodes, long seed, List<String> names) {
    try (Trial trial = trial(machines, nodes, seed)) {
      names.forEach(name -> play(name, trial));
      return trial.verdict();
    }
  }

  /** Runs random ones of these for a time; returns whether there was no violation. */
  public boolean atRandom(int nodes, long seed, List<String> names, Duration time) {
    Random choice = new Random(seed);
    try (Trial trial = trial(nodes, nodes, seed)) {
      long end = System.nanoTime() + time.toNanos();
      while (System.nanoTime() < end) {
        play(names.get(choice.nextInt(names.size())), trial);
        // Over many faults it would fill the small disks.
        trial.active().forEach(ChaosNode::deleteAside);
      }
      return trial.verdict();
    }
  }
}
