package sh.crit.e2d.itests.appliance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.itests.harness.Loopback;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * An appliance is killed while it writes a chunk, and while it writes a backup. Everything that was
 * stored before stays intact, incomplete objects are never offered, and their remains are deleted.
 */
@Tag("long")
@Slots(Slots.CPU + 1)
class KilledBackupIT {
  private static final int VALUES = 8;
  private static final int VALUE_BYTES = 700_000;

  /** A write may end before the test notices it. */
  private static final int ATTEMPTS = 20;

  @TempDir Path dir;
  private final Random random = new Random(7);
  private Path store;
  private Node node;

  @AfterEach
  void close() {
    if (node != null) {
      node.close();
    }
  }

  private void start() throws IOException {
    store = Files.createDirectories(dir.resolve("store"));
    String settings =
        "snapshot: {file: \"%s\", interval: 1h, deltaInterval: 200ms}%n"
            .formatted(store.resolve("etcd.snapshot").toUri());
    node = Node.of(dir.resolve("node"), Loopback.free(), settings);
    node.run();
    node.awaitServing(1);
    node.put("kept", "through all faults");
    node.awaitFirstBackup();
  }

  /** Random data, which cannot be compressed, so that writing it takes a while. */
  private void putLarge(String key) {
    byte[] bytes = new byte[VALUE_BYTES];
    random.nextBytes(bytes);
    Commands.attempt(
            List.of(Distribution.etcd("etcdctl"), "--endpoints", node.clientUrl(), "put", key),
            Map.of(),
            Base64.getEncoder().encodeToString(bytes))
        .orFail();
  }

  private List<Path> parts() {
    return files().filter(f -> f.toString().endsWith(".part")).toList();
  }

  /** Returns the chunks and the descriptions of backups. */
  private Set<Path> completed() {
    return files()
        .filter(f -> f.toString().endsWith(".delta") || f.toString().endsWith(".json"))
        .filter(f -> !f.endsWith("owner.json"))
        .collect(Collectors.toSet());
  }

  private Stream<Path> files() {
    try (Stream<Path> all = Files.walk(store)) {
      return all.toList().stream();
    } catch (UncheckedIOException e) {
      // A file was deleted while the directory was read.
      return Stream.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the appliance in the middle of a write that the action causes. */
  private void killWhileWriting(Runnable action) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      ProcessHandle appliance = node.jvm().orElseThrow();
      Set<Path> before = completed();
      CompletableFuture<Void> acting =
          CompletableFuture.runAsync(action, Thread.ofPlatform().daemon()::start);
      long end = System.nanoTime() + Waits.PATIENCE.toNanos();
      while (parts().isEmpty() && completed().equals(before)) {
        assertTrue(System.nanoTime() < end, "nothing is written");
        Thread.onSpinWait();
      }
      Commands.kill(appliance);
      acting.join();
      if (!parts().isEmpty() && completed().equals(before)) {
        return;
      }
      restart();
    }
    throw new AssertionError("each of " + ATTEMPTS + " writes was over before the kill");
  }

  /** Each start brings a scheduled backup, which must not be taken for the test's own write. */
  private void restart() {
    node.run();
    node.awaitServing(1);
    awaitRecorded();
    await("the scheduled backup").until(this::isNextBackupFar);
    awaitNewestChain();
    // Without a change, no further backup would be made.
    node.put("restarted", "again");
    awaitRecorded();
  }

  private boolean isNextBackupFar() {
    String said = node.ask("snapshot", "status").out();
    String next =
        said.startsWith("{")
            ? JsonParser.parseString(said).getAsJsonObject().get("nextTime").getAsString()
            : "";
    return !next.isEmpty() && Instant.parse(next).isAfter(Instant.now().plusSeconds(1800));
  }

  /** Remains in the chain of an older backup would stay until that is deleted. */
  private void awaitNewestChain() {
    String newest = backups().get(0).getAsJsonObject().get("id").getAsString();
    await("changes to follow the newest backup")
        .until(() -> node.ask("snapshot", "status").out().contains("after backup " + newest));
  }

  /** Waits until all changes are stored. */
  private void awaitRecorded() {
    await("the changes to be stored")
        .until(() -> {
          Commands.Result testRestored = node.ask("snapshot", "drill");
          return testRestored.exit() == 0
              && testRestored.json().get("revision").getAsLong() == Content.revision(node);
        });
  }

  private JsonArray backups() {
    return JsonParser.parseString(node.ask("snapshot", "list").orFail()).getAsJsonArray();
  }

  @Test
  void incompleteObjectsAreNeverOfferedAndAreDeleted() throws Exception {
    start();
    for (int i = 0; i < VALUES; i++) {
      putLarge("large" + i);
    }
    node.e2d("snapshot").orFail();
    awaitNewestChain();
    killWhileWriting(() -> putLarge("in-a-chunk"));
    restart();
    assertEquals(List.of(), parts(), "remains of the chunk");
    AtomicReference<JsonArray> stored = new AtomicReference<>();

    killWhileWriting(() -> {
      stored.set(backups());
      node.e2d("snapshot");
    });
    JsonArray before = stored.get();
    String content = Content.of(node);
    node.killEtcd();
    node.wipe();
    node.run();
    node.awaitServing(1);

    assertEquals(content, Content.of(node), "restored from complete objects");
    for (JsonElement backup : before) {
      String id = backup.getAsJsonObject().get("id").getAsString();
      node.ask("snapshot", "verify", id).orFail();
    }
    node.e2d("snapshot").orFail();
    assertEquals(List.of(), parts(), "remains of the backup");
    assertEquals(before.size() + 1, backups().size());
  }
}
