package sh.crit.e2d.snapshot.internal.property;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.snapshot.internal.property.Gateway.Value;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** A restore loses writes to long leases that nobody has renewed yet. */
@Tag("long")
class UnrenewedLeasesTest {
  private static final long SESSION = 0x694d77aa9e38260fL;
  private static final String OWN_LOCK = "k/694d77aa9e38260f";

  @TempDir Path dir;
  private final JumpingClock clock = new JumpingClock();

  private SingleNode machine() throws Exception {
    Path store = Files.createDirectories(dir.resolve("store"));
    return new SingleNode(
        Files.createTempDirectory(dir, "node"), store, EtcdBinaries.provided(), clock, false);
  }

  /** Returns a backup from before the locks were released and a key was moved. */
  private String live(SingleNode node) throws Exception {
    node.startEtcd();
    Gateway etcd = node.client;
    for (long lease : Set.of(1L, 2L, 3L, 4L, SESSION)) {
      etcd.call("lease/grant", "{'ID':'%d','TTL':900}", lease);
    }
    Map.of("k-lock", 1L, "k-beside", 1L, "k-moved", 2L, "k/3", 3L, OWN_LOCK, SESSION)
        .forEach((key, lease) -> etcd.put(key, "value", lease));
    node.backUp();
    node.backups.start();
    etcd.put("k/3", "value", 3);
    node.awaitStored(etcd.keys().revision());
    String backup = node.backUp();
    etcd.put("k-moved", "value", 4);
    for (String lock : Set.of("k-lock", OWN_LOCK)) {
      etcd.call("kv/deleterange", "{'key':'%s'}", RealEtcd.base64(lock));
    }
    node.awaitStored(etcd.keys().revision());
    return backup;
  }

  /** The write may release a lock that is in the backup, and that no look has seen. */
  @Test
  void theFirstWriteAfterABackupIsNews() throws Exception {
    try (SingleNode node = machine()) {
      live(node);
      node.backUp();
      node.awaitStored(node.client.keys().revision());
      node.client.put("k-later", "value", 0);
      long revision = node.client.keys().revision();
      node.awaitStored(revision);

      String cluster =
          node.client
              .call("maintenance/status", "{}")
              .getAsJsonObject("header")
              .get("cluster_id")
              .getAsString();
      assertEquals(
          revision, node.backups.offers().lastSessions(Long.parseUnsignedLong(cluster)).revision());
    }
  }

  @Test
  void noDataIsLostAndNoReleasedLockCanBeRenewed() throws Exception {
    String backup;
    try (SingleNode lost = machine()) {
      backup = live(lost);
    }
    try (SingleNode node = machine()) {
      node.prepare(backup, false);
      node.startEtcd();

      Map<String, Value> keys = node.client.keys().values();
      assertEquals(Set.of("k-lock", "k-beside", "k-moved", "k/3"), keys.keySet());
      long ofLock = keys.get("k-lock").lease();
      long ofMoved = keys.get("k-moved").lease();
      assertNotEquals(1, ofLock);
      assertNotEquals(2, ofMoved);
      assertEquals(new Value("value", ofLock), keys.get("k-beside"));
      assertEquals(new Value("value", 3), keys.get("k/3"));
      assertEquals(
          Map.of(ofLock, 900L, ofMoved, 900L, 3L, 900L, SESSION, 900L), node.client.leases());
    }
  }
}
