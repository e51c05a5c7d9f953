package sh.crit.e2d.itests.chaos.fault;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.plan.Factor;

/** Longer sequences of faults that lose no write. */
final class Scenarios {
  private static final int LARGEST = 5;

  private Scenarios() {}

  /** Each node is stopped and started through the commands of the package, one after the other. */
  static void rollingRestart(Scene scene) {
    if (scene.members().size() == 1) {
      scene.excuses().explainOutage();
    }
    each(scene, "stopped and started", ChaosNode::stop);
  }

  /** All nodes get a flag that etcd refuses. Then an etcd crashes, and then the power fails. */
  static void wrongFlag(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    String usual = cluster.get("etcd.flags");
    ChaosNode victim = scene.victim();
    // 3.5 knows the first, and comes with e2d too. Every etcd knows the second, and refuses its
    // value.
    boolean lacksV2 = List.of("3.6", "3.7").contains(scene.stage().setUp().get(Factor.ETCD));
    String flag = lacksV2 ? "enable-v2" : "election-timeout";
    scene.atEnd(() -> cluster.set("etcd.flags", usual));
    cluster.set(
        "etcd.flags", "{" + flag + (lacksV2 ? ": false, " : ": 60000, ") + usual.substring(1));
    BooleanSupplier isNamed = () -> victim.e2d("status").output().contains(flag);
    scene.begun();
    scene.within(30, "the status names " + flag, isNamed);
    scene.excuses().explainOutage();
    scene.step("etcd killed", victim::killEtcd);
    scene.step(
        "all killed and started",
        () -> {
          cluster.powerOff();
          cluster.known().forEach(ChaosNode::run);
        });
    scene.begun();
    scene.within(30, "the status still names it", isNamed);
  }

  /** A template drops the keys that a node remembers, and then the power fails. */
  static void omittedKeys(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    List<String> keys =
        List.of("cluster.size", "snapshot.file", "snapshot.secondary", "snapshot.encryption");
    Supplier<List<String>> values =
        () ->
            cluster.known().stream()
                .flatMap(node -> keys.stream().map(key -> node.e2d("config", "get", key).output()))
                .toList();
    List<String> before = values.get();
    scene.atEnd(() -> cluster.omit(List.of()));
    cluster.omit(keys);
    scene.excuses().explainOutage();
    scene.step(
        "all killed, and started without " + keys,
        () -> {
          cluster.powerOff();
          cluster.known().forEach(ChaosNode::run);
        });
    scene.begun();
    scene.within(30, "all nodes have their values", () -> values.get().equals(before));
  }

  static void resetEach(Scene scene) {
    each(
        scene,
        "killed, wiped and started",
        node -> {
          node.powerOff();
          node.wipe();
        });
  }

  private static void each(Scene scene, String what, Consumer<ChaosNode> end) {
    for (ChaosNode node : scene.members()) {
      scene.step(
          node.name() + " " + what,
          () -> {
            end.accept(node);
            node.run();
          });
    }
  }

  /** All nodes go down, and just a majority returns; the others start when that serves. */
  static void majorityReturns(Scene scene) {
    List<ChaosNode> all = scene.cluster().known();
    scene.excuses().explainOutage();
    scene.cluster().powerOff();
    scene.atEnd(() -> all.forEach(ChaosNode::run));
    scene.members().subList(0, scene.members().size() / 2 + 1).forEach(ChaosNode::run);
    scene.stage().clients().awaitWrite();
  }

  /** As many nodes as a cluster can lose stay away until they are removed, and then return. */
  static void minorityDies(Scene scene) {
    List<ChaosNode> dead =
        Stream.generate(scene::victim).limit(scene.members().size() / 2).toList();
    ChaosNode.powerOff(dead);
    scene.atEnd(() -> dead.forEach(ChaosNode::run));
    scene.begun();
    scene.within(
        90, "the dead are removed", () -> dead.stream().allMatch(scene.cluster()::isRemoved));
  }

  /** As by new leases of DHCP: first on one node, then on all, then after a power failure. */
  static void newAddresses(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    List<ChaosNode> all = cluster.known();
    ChaosNode one = scene.victim();
    scene.excuses().explainOutage();
    scene.step(
        one.name() + " gets another address",
        () -> cluster.readdress(Map.of(one, cluster.network().unused())));
    scene.step(
        "all get other addresses",
        () ->
            cluster.readdress(
                all.stream()
                    .collect(Collectors.toMap(node -> node, node -> cluster.network().unused()))));
    scene.step(
        "all killed, and started with the address of the next one",
        () -> {
          scene.cluster().powerOff();
          Map<ChaosNode, String> next = new HashMap<>();
          for (int i = 0; i < all.size(); i++) {
            next.put(all.get(i), all.get((i + 1) % all.size()).host().address());
          }
          cluster.readdress(next);
          all.forEach(ChaosNode::run);
        });
  }

  /**
   * The cluster grows by two members and shrinks again. The largest does it the other way round.
   */
  static void growAndShrink(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    int first = cluster.size();
    for (int size : List.of(first < LARGEST ? first + 2 : first - 2, first)) {
      scene.step(
          "cluster.size " + size,
          () -> {
            cluster.resize(size);
            cluster.known().forEach(ChaosNode::run);
          });
    }
  }
}
