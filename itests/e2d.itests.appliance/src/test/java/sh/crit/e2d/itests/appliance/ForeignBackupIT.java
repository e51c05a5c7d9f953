package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static sh.crit.e2d.itests.harness.Waits.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Trees;

/**
 * A node that lost its disk restores a backup by another program from the place of its own backups.
 * One node is enough here; {@link RestoreIT} shows that three nodes agree on one, a zip.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ForeignBackupIT {
  private static final String ROOT = "--user=root:secret";

  private Path dir;
  private Path store;
  private Node node;
  private String content;
  private String version;
  private Path saved;
  private Path savedWithUsers;

  /** All backups come from one cluster, so that no test depends on another. */
  @BeforeAll
  void save(@TempDir Path temporary) throws Exception {
    dir = temporary;
    store = dir.resolve("store");
    GoBackup.makeCa(dir);
    String settings =
        "caCert: %s%ncaKey: %s%ncertLife: 0%nsnapshot: {file: \"%s\", interval: 1h}%n"
            .formatted(
                dir.resolve("ca.crt"),
                dir.resolve("ca.key"),
                store.resolve("etcd.snapshot").toUri());
    node = Node.of(dir.resolve("node"), Loopback.free(), settings);
    node.run();
    version = node.awaitServing(1).get("etcdVersion").getAsString();
    await("the missing folder to be made").until(() -> Files.exists(store));
    Content.fill(node);
    content = Content.of(node);
    saved = save("saved.db");

    node.e2d("pause").orFail();
    Content.raiseAlarm(node);
    node.etcdctl("user", "add", "root:secret").orFail();
    node.etcdctl("user", "grant-role", "root", "root").orFail();
    node.etcdctl("auth", "enable").orFail();
    savedWithUsers = save("users.db", ROOT);
  }

  @AfterAll
  void close() {
    node.close();
  }

  private Path save(String name, String... user) {
    Path file = dir.resolve(name);
    List<String> line = new ArrayList<>(List.of("snapshot", "save", file.toString()));
    line.addAll(List.of(user));
    node.etcdctl(line.toArray(String[]::new)).orFail();
    return file;
  }

  /** Starts with a new disk and a store that only has that backup. */
  private void restart(Path backup) throws IOException {
    node.close();
    node.wipe();
    Trees.empty(store);
    Files.copy(backup, store.resolve("etcd.snapshot"));
    node.run();
  }

  private void assertRestored() {
    node.awaitServing(1);
    assertEquals(content, Content.of(node));
    assertEquals(version, node.status().orElseThrow().get("etcdVersion").getAsString());
    node.put("/_e2d/written", "afterwards");
  }

  /** That program omits the hash that etcd appends. */
  @Test
  void restoresAnEncryptedBackupByTheGoProgram() throws Exception {
    byte[] encrypted = GoBackup.encrypted(GoBackup.database(saved), dir.resolve("ca.key"));

    restart(Files.write(dir.resolve("go.encrypted"), encrypted));

    assertRestored();
  }

  /** The alarm is part of the data, and would prevent all writes in the restored cluster. */
  @Test
  void restoresAFullDatabaseWithUsers() throws Exception {
    restart(savedWithUsers);

    await("clients to be served")
        .until(() -> node.etcdctl("put", "/_e2d/written", "by root", ROOT).exit() == 0);
    assertNotEquals(0, node.etcdctl("get", "key1").exit(), "others are refused");
    node.awaitStatus(
        "to name the remedy", s -> s.toString().contains("set etcd.user and etcd.password"));
    node.close();
    node.environment(Map.of("E2D_ETCD_USER", "root", "E2D_ETCD_PASSWORD", "secret"));
    node.run();
    node.awaitServing(1);
    node.e2d("snapshot").orFail();
    node.etcdctl("auth", "disable", ROOT).orFail();
    assertRestored();
    assertEquals("", node.etcdctl("alarm", "list").orFail());

    Content.raiseAlarm(node);
    await("the alarm to end, since there is free space")
        .until(() -> node.etcdctl("alarm", "list").orFail().isEmpty());
  }
}
