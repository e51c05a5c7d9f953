package sh.crit.e2d.itests.chaos.fault;

import java.util.List;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** Companions lose one of their stores, or what was in it. */
final class LostStores {
  private LostStores() {}

  /** One companion cannot use the store. */
  static void cut(Scene scene) {
    cut(scene, scene.victim(), scene.store());
    scene.last();
  }

  private static void cut(Scene scene, ChaosNode node, ChaosStore store) {
    node.linkStore(store, false);
    scene.atEnd(() -> node.linkStore(store, true));
  }

  /**
   * No companion can use the store, and its recorder says so. The other store still gets writes.
   */
  static void down(Scene scene) {
    ChaosNode recorder = scene.recorder();
    ChaosStore store = scene.store();
    scene.cluster().appliances().forEach(node -> cut(scene, node, store));
    CompanionVerdict verdict = new CompanionVerdict(scene.stage());
    verdict.awaitStored(scene.cluster().stores().stream().filter(other -> other != store).toList());
    if (store == ChaosStore.FIRST) {
      verdict.awaitUnhealthy(recorder);
    } else {
      // The second store may have another recorder.
      verdict.awaitAnyUnhealthy();
    }
  }

  /** Somebody deletes everything in the store. */
  static void emptied(Scene scene) {
    String directory = scene.others().get(0).storeLink(scene.store()) + "/";
    List<String> delete = List.of("find", directory, "-mindepth", "1", "-delete");
    Waits.until("an empty store", () -> Commands.attempt(delete).exit() == 0);
  }
}
