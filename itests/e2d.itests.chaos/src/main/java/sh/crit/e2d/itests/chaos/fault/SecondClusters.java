package sh.crit.e2d.itests.chaos.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.Duty;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;

/** Another cluster is given the store of the one that serves. */
final class SecondClusters {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Longer than an owner has for its answer. */
  private static final Duration LONG_ENOUGH_TO_RESTORE = Duration.ofSeconds(45);

  private SecondClusters() {}

  /**
   * An empty node of another group has the same store. It names the choices, and restores nothing.
   */
  static void group(Scene scene) {
    try (ChaosNode node = scene.cluster().outsider(Duty.NODE, Map.of("cluster.size", "1"))) {
      node.run();
      scene.begun();
      scene.within(
          60,
          node.name() + " names snapshot.restoreFrom",
          () -> node.e2d("explain").output().contains("snapshot.restoreFrom"));
      if (Waits.within(LONG_ENOUGH_TO_RESTORE, () -> node.etcd().isPresent())) {
        scene.violate(node.name() + " has started a second cluster");
      }
    }
  }

  /** An empty node is told to become a copy. It gets what was stored, and leaves no trace there. */
  static void copy(Scene scene) {
    History history = scene.stage().clients().history();
    ChaosNode original = scene.members().get(0);
    long stored = history.lastWritten();
    scene.within(60, "the writes are stored", () -> Losses.isStored(scene.members(), stored));
    Path own = Trees.make(original.output().resolveSibling("store-of-copy"));
    scene.atEnd(() -> Trees.delete(own));
    Map<String, String> keys =
        Map.of(
            "cluster.size",
            "1",
            "snapshot.restoreFrom",
            scene.cluster().get("snapshot.file"),
            "snapshot.file",
            own.resolve("etcd").toUri().toString());
    try (ChaosNode copy = scene.cluster().outsider(Duty.NODE, keys)) {
      copy.run();
      Waits.until("the copy to serve", copy.endpoint()::serves);
      long revision = Math.max(stored, Audit.lastWrite(copy.endpoint()));
      scene.say(
          "the copy has %d keys"
              .formatted(
                  Audit.ofCopy(
                      history, copy.endpoint(), revision, Optional.of(original.endpoint()))));
      long id =
          copy.endpoint().put(ChangedValues.KEY, "copied", PATIENCE).getHeader().getClusterId();
      Ordered.insist(copy, "snapshot");
      Ordered.insist(original, "snapshot");
      String told =
          original.e2d("snapshot", "list", "-o", "json").output() + original.e2d("status").output();
      if (told.contains(Long.toHexString(id))) {
        scene.violate(original.name() + " has learnt of the copy");
      }
    }
  }

  /** An export is restored elsewhere, and a companion comes up there with the same settings. */
  static void rehearsal(Scene scene) {
    CompanionVerdict verdict = new CompanionVerdict(scene.stage());
    ChaosNode first = scene.members().get(0);
    verdict.awaitStored();
    try (ChaosNode copy = scene.cluster().outsider(Duty.COMPANION, Map.of())) {
      copy.linkStore(true);
      scene.owner().restore(List.of(copy), Export.by(first).file());
      Waits.until("the copy to serve", copy.endpoint()::serves);
      copy.endpoint().put(ChangedValues.KEY, "rehearsed", PATIENCE);
      Instant begun = Instant.now();
      copy.run();
      verdict.awaitBackup(copy, begun);
      verdict.awaitUnhealthy(copy);
      if (Export.adviceOf(copy).isEmpty()) {
        scene.violate(copy.name() + " does not refuse to export the data of another cluster");
      }
      long stored = verdict.awaitStored();
      Export.by(first).compare(scene.stage(), stored, Optional.of(first.endpoint()));
    }
  }
}
