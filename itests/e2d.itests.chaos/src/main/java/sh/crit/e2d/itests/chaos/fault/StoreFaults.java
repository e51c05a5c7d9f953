package sh.crit.e2d.itests.chaos.fault;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.chaos.cluster.Disk;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/**
 * Stores that would cost etcd its time or its disk. Each fault has a store of its own, and returns
 * to the usual one.
 */
final class StoreFaults {
  private static final long SLOW_BYTES_A_SECOND = 2_000_000;

  /** etcd needs that for the next file of its log and the one that it prepares. */
  private static final long LAST_BYTES = 150_000_000;

  private StoreFaults() {}

  /** The store stalls in the middle of a backup, and somebody defragments the member by hand. */
  static void stalled(Scene scene) {
    ChaosNode victim = scene.recorder();
    ProcessHandle etcd = victim.etcd().orElseThrow();
    // A cluster that its owner has rebuilt is too small for an upload to be caught in the middle.
    for (int i = 0; i < 20; i++) {
      victim.endpoint().put("large/" + i, "v".repeat(100_000), scene.stage().bound(30));
    }
    Disk disk = victim.disk().synchronousTwin();
    scene.atEnd(disk::remove);
    ChaosStore store = scene.store();
    use(scene, victim, store, disk.store());
    scene.excuses().justify(victim.name(), Excuses.UNHEALTHY_LEADER);
    scene.silence(victim);
    scene.atEnd(() -> limit(victim, disk, 0));
    limit(victim, disk, SLOW_BYTES_A_SECOND);
    scene.stage().clients().awaitWrite();
    CompletableFuture<Boolean> backup =
        CompletableFuture.supplyAsync(
            () -> victim.order("snapshot"), Thread.ofPlatform().daemon()::start);
    List<String> upload =
        List.of("find", disk.store().toString(), "-name", "*.part", "-size", "+1M");
    Waits.until("the upload", () -> Commands.attempt(upload).output().contains(".part\n"));
    limit(victim, disk, 1);
    victim
        .endpoint()
        .call(c ->
            timed(MaintenanceGrpc.newBlockingStub(c), scene.stage().bound(30))
                .defragment(DefragmentRequest.getDefaultInstance()));
    requireAlive(scene, etcd);
    limit(victim, disk, 0);
    scene.say(backup.join() ? "the backup has arrived" : "the backup has given way");
    Ordered.insist(victim, drill(scene, victim, store));
  }

  private static void limit(ChaosNode node, Disk disk, long bytesASecond) {
    node.limits().set("blkio.throttle.write_bps_device", disk.device() + " " + bytesASecond);
  }

  /** The backups lie on the leader's disk, which fills up while they and their tests go on. */
  static void fillingDisk(Scene scene) {
    ChaosNode victim = scene.recorder();
    ProcessHandle etcd = victim.etcd().orElseThrow();
    Disk disk = victim.disk();
    scene.atEnd(() -> Trees.delete(disk.store()));
    ChaosStore store = scene.store();
    use(scene, victim, store, disk.store());
    scene.atEnd(disk::freeUpSpace);
    for (long free = 4 * LAST_BYTES; free >= LAST_BYTES; free /= 2) {
      disk.leave(free);
      scene.stage().clients().awaitWrite();
      scene.say(
          "%d MB free: backup %s, restore test %s"
              .formatted(
                  free / 1_000_000,
                  victim.order("snapshot"),
                  victim.order(drill(scene, victim, store))));
    }
    scene.begun();
    scene.within(60, "e2d health fails", () -> victim.e2d("health").exit() != 0);
    requireAlive(scene, etcd);
    disk.freeUpSpace();
    Ordered.insist(victim, drill(scene, victim, store));
  }

  private static String[] drill(Scene scene, ChaosNode node, ChaosStore store) {
    return scene.cluster().onStore(node, store, "snapshot", "drill");
  }

  private static void requireAlive(Scene scene, ProcessHandle etcd) {
    if (!etcd.isAlive()) {
      scene.violate("etcd has ended");
    }
  }

  private static void use(Scene scene, ChaosNode asked, ChaosStore store, Path directory) {
    String usual = scene.cluster().get(store.key());
    String url = Trees.make(directory).resolve("etcd").toUri().toString();
    scene.atEnd(() -> {
      scene.cluster().set(store.key(), usual);
      awaitUse(scene, asked, usual);
    });
    scene
        .cluster()
        .setByCommand(appliances(scene), store.key(), url)
        .forEach(why -> scene.violate("e2d config set has failed: " + why));
    awaitUse(scene, asked, url);
  }

  private static List<ChaosNode> appliances(Scene scene) {
    return scene.members().stream().filter(ChaosNode::hasAppliance).toList();
  }

  private static void awaitUse(Scene scene, ChaosNode asked, String url) {
    for (ChaosNode node : appliances(scene)) {
      String own = url.replace(ChaosCluster.OWN_NAME, node.name());
      Waits.until(
          node.name() + " to use " + own,
          () -> node.e2d("snapshot", "status", "-o", "json").output().contains(own));
    }
    Ordered.insist(asked, "snapshot");
  }
}
