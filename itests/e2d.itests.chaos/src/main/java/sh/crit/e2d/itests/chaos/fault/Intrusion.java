package sh.crit.e2d.itests.chaos.fault;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.MinioServer;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** All machines and all objects are lost, and only the bucket's old versions are left. */
final class Intrusion {
  private Intrusion() {}

  /** The cluster keeps the new bucket, so later faults meet the settings in its URL. */
  static void play(Scene scene) {
    Losses.afterStoring(scene, "all destroyed, and rescued", () -> destroyAndRescue(scene));
  }

  private static void destroyAndRescue(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    MinioServer minio = cluster.minio();
    List<ChaosNode> all = cluster.known();
    // A rescue takes whole seconds. The nodes still write to the store during this one.
    Instant before = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Waits.pass(Duration.ofSeconds(2));
    cluster.fleet().terminate(all);
    all.forEach(ChaosNode::wipe);

    List<String> keys = new ArrayList<>(encryptedObjects(scene, "the nodes have"));
    Collections.shuffle(keys, scene.random());
    int half = keys.size() / 2;
    minio.overwrite(keys.subList(0, half));
    minio.delete(keys.subList(half, keys.size()));

    String url = minio.newBucket() + minio.query();
    String local = LocalDateTime.ofInstant(before, ZoneId.systemDefault()).toString();
    Commands.Result rescue = all.get(0).e2d("backup", "rescue", "--at", local, "--to", url);
    if (rescue.exit() != 0) {
      throw new IllegalStateException("the store is not rescued: " + rescue.output().strip());
    }
    scene.say(
        "%d objects overwritten or deleted, and %d rescued as of %s"
            .formatted(keys.size(), encryptedObjects(scene, "the rescue has").size(), before));
    cluster.set("snapshot.file", url);
    cluster.fleet().launch(all, false);
  }

  /** The bucket demands no encryption, so a write that ignores the settings would go unnoticed. */
  private static List<String> encryptedObjects(Scene scene, String writer) {
    List<String> keys = scene.cluster().minio().objects();
    long plain = keys.size() - scene.cluster().minio().countEncrypted(keys);
    if (plain != 0) {
      scene.violate(
          "%s written %d of %d objects without the KMS key".formatted(writer, plain, keys.size()));
    }
    return keys;
  }
}
