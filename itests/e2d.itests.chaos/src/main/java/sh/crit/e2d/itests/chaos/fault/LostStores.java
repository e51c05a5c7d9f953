package sh.crit.e2d.itests.chaos.fault;

import java.util.List;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** Companions lose their store, or what was in it. */
final class LostStores {
  private LostStores() {}

  /** One companion cannot use the store. */
  static void cut(Scene scene) {
    cut(scene, scene.victim());
    scene.last();
  }

  private static void cut(Scene scene, ChaosNode node) {
    node.linkStore(false);
    scene.atEnd(() -> node.linkStore(true));
  }

  /** No companion can use the store, and the recorder says so. */
  static void down(Scene scene) {
    ChaosNode recorder = scene.recorder();
    scene.cluster().appliances().forEach(node -> cut(scene, node));
    scene.stage().clients().awaitWrite();
    new CompanionVerdict(scene.stage()).awaitUnhealthy(recorder);
  }

  /** Somebody deletes everything in the store. */
  static void emptied(Scene scene) {
    List<String> delete =
        List.of("find", scene.others().get(0).storeLink() + "/", "-mindepth", "1", "-delete");
    Waits.until("an empty store", () -> Commands.attempt(delete).exit() == 0);
  }
}
