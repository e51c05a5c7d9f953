package sh.crit.e2d.itests.chaos.trial;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.chaos.Waits;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.history.Audit;

/** Longer sequences of faults, each with a name. */
final class Scenarios {
  static final String MAJORITY_LOSES_DATA = "majority-loses-data";

  private static final Duration ON_ALL_DISKS = Duration.ofSeconds(1);
  private static final Duration WITHOUT_THEM = Duration.ofSeconds(3);

  /** Longer than a client waits for an answer. */
  private static final Duration UNTIL_ALL_HEARD = Duration.ofSeconds(2);

  private static final Map<String, Consumer<Trial>> BY_NAME = new LinkedHashMap<>();

  static {
    BY_NAME.put("rolling-restart", Scenarios::rollingRestart);
    BY_NAME.put("reset-each", Scenarios::resetEach);
    BY_NAME.put("majority-returns", Scenarios::majorityReturns);
    BY_NAME.put("minority-dies", Scenarios::minorityDies);
    BY_NAME.put(MAJORITY_LOSES_DATA, Scenarios::majorityLosesData);
    BY_NAME.put("grow-and-shrink", Scenarios::growAndShrink);
    BY_NAME.put("new-addresses", Scenarios::newAddresses);
  }

  private Scenarios() {}

  static List<String> names() {
    return List.copyOf(BY_NAME.keySet());
  }

  static boolean knows(String name) {
    return BY_NAME.containsKey(name);
  }

  static void play(String name, Trial trial) {
    BY_NAME.get(name).accept(trial);
  }

  /** Each node is stopped and started through the commands of the package, one after the other. */
  private static void rollingRestart(Trial trial) {
    for (ChaosNode node : trial.active()) {
      trial.step(
          "rolling-restart",
          node.name() + " stopped and started",
          () -> {
            node.stop();
            node.run();
          });
    }
  }

  private static void resetEach(Trial trial) {
    for (ChaosNode node : trial.active()) {
      trial.step(
          "reset-each",
          node.name() + " killed, wiped and started",
          () -> {
            node.powerOff();
            node.wipe();
            node.run();
          });
    }
  }

  /** All nodes go down, and just a majority returns; the others start much later. */
  private static void majorityReturns(Trial trial) {
    List<ChaosNode> all = trial.active();
    List<ChaosNode> majority = all.subList(0, all.size() / 2 + 1);
    trial.step(
        "majority-returns",
        "all killed, " + majority.size() + " started, the others once those serve",
        () -> {
          all.forEach(ChaosNode::powerOff);
          long before = trial.history().acknowledged();
          majority.forEach(ChaosNode::run);
          Waits.until("the majority to serve", () -> trial.history().acknowledged() > before);
          all.forEach(ChaosNode::run);
        });
  }

  /**
   * As many nodes as a cluster can lose stay away until they are removed as members, then return.
   */
  private static void minorityDies(Trial trial) {
    List<ChaosNode> all = trial.active();
    List<ChaosNode> rest = all.subList(0, all.size() / 2 + 1);
    List<ChaosNode> dead = all.subList(rest.size(), all.size());
    trial.step(
        "minority-dies",
        dead.size() + " killed until removed, then started",
        () -> {
          dead.forEach(ChaosNode::powerOff);
          trial.cluster().awaitWhole(rest);
          dead.forEach(ChaosNode::run);
        });
  }

  /**
   * The minority goes down first, so that the others continue to write; then those lose their data.
   * Writes that only they had are lost. All others must exist, in one cluster.
   */
  private static void majorityLosesData(Trial trial) {
    List<ChaosNode> all = new ArrayList<>(trial.active());
    Collections.shuffle(all, trial.random());
    List<ChaosNode> left = all.subList(0, (all.size() - 1) / 2);
    List<ChaosNode> dead = all.subList(left.size(), all.size());
    AtomicLong safe = new AtomicLong();
    trial.step(
        MAJORITY_LOSES_DATA,
        dead.size() + " wiped, " + left.size() + " down a little longer",
        () -> {
          safe.set(trial.history().acknowledged());
          Waits.pass(ON_ALL_DISKS);
          left.forEach(ChaosNode::powerOff);
          Waits.pass(WITHOUT_THEM);
          dead.forEach(ChaosNode::powerOff);
          Waits.pass(UNTIL_ALL_HEARD);
          trial.history().interrupt();
          dead.forEach(ChaosNode::wipe);
          all.forEach(ChaosNode::run);
        });
    Audit.afterLoss(trial.history(), all.get(0).endpoint(), safe.get());
  }

  /** As by new leases of DHCP: first on one node, then on all, then after a power failure. */
  private static void newAddresses(Trial trial) {
    List<ChaosNode> all = trial.active();
    ChaosCluster cluster = trial.cluster();
    ChaosNode one = all.get(0);
    trial.step(
        "new-address",
        one.name() + " gets another address",
        () -> cluster.readdress(Map.of(one, cluster.network().unused())));
    trial.step(
        "new-addresses",
        "all get other addresses",
        () ->
            cluster.readdress(
                all.stream()
                    .collect(Collectors.toMap(node -> node, node -> cluster.network().unused()))));
    trial.step(
        "shuffled-addresses",
        "all killed, and started with the address of the next one",
        () -> {
          all.forEach(ChaosNode::powerOff);
          Map<ChaosNode, String> next = new HashMap<>();
          for (int i = 0; i < all.size(); i++) {
            next.put(all.get(i), all.get((i + 1) % all.size()).host().address());
          }
          cluster.readdress(next);
          all.forEach(ChaosNode::run);
        });
  }

  /** Grows to all machines in steps of two, and shrinks back. */
  private static void growAndShrink(Trial trial) {
    int first = trial.active().size();
    int machines = trial.cluster().nodes().size();
    for (int size = first + 2; size <= machines; size += 2) {
      resize(trial, size);
    }
    for (int size = machines - 2; size >= first; size -= 2) {
      trial.shrink(size);
    }
  }

  private static void resize(Trial trial, int size) {
    trial.step(
        "grow",
        "requiredClusterSize " + size,
        () -> {
          trial.resize(size);
          trial.active().forEach(ChaosNode::run);
        });
  }
}
