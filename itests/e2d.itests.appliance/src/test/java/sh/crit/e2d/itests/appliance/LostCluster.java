package sh.crit.e2d.itests.appliance;

import static org.awaitility.Awaitility.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A cluster of three that repeatedly loses everything, and makes backups in between. */
final class LostCluster implements AutoCloseable {
  private static final int ATTEMPTS = 10;
  private final ThreeNodes nodes;
  private boolean sound = true;
  private String place = "";

  LostCluster(ThreeNodes nodes) {
    this.nodes = nodes;
  }

  ThreeNodes nodes() {
    return nodes;
  }

  Node first() {
    return nodes.all().get(0);
  }

  void form() {
    sound = false;
    nodes.form();
  }

  /** The next test may reuse the cluster of the previous one. */
  void passed() {
    sound = true;
  }

  /** Whether the last test succeeded. */
  boolean sound() {
    return sound;
  }

  /** Changes the configuration of all nodes while they run. */
  void configure(String more) {
    sound = false;
    nodes.configure(more);
  }

  /** Names the last configured object, because earlier ones have backups too. */
  void backupsAre(String name) {
    place = name;
  }

  /** Makes a backup, as soon as what was configured last has taken effect. */
  JsonObject backUp() {
    return await("a backup at " + place)
        .atMost(Node.PATIENCE)
        .until(
            () -> {
              Commands.Result said = nodes.leader().ask("snapshot");
              return said.exit() == 0
                  ? JsonParser.parseString(said.out()).getAsJsonObject()
                  : new JsonObject();
            },
            made -> made.has("url") && made.get("url").getAsString().contains(place));
  }

  /** Asks who makes them: others may not see them. */
  JsonArray backups() {
    return JsonParser.parseString(nodes.leader().ask("snapshot", "list").orFail()).getAsJsonArray();
  }

  /** Writes, makes a backup of that, and tells what is in it. */
  String fillAndBackUp() {
    Content.fill(first());
    backUp();
    return content();
  }

  String content() {
    return Content.of(first());
  }

  String clusterId() {
    return ThreeNodes.clusterId(first());
  }

  /** Returns etcd's own hashes of the members' keys. */
  Set<String> hashes() {
    return nodes.all().stream().map(Content::hash).collect(Collectors.toSet());
  }

  /** The machines lose power and their disks. */
  void loseAll() throws IOException {
    nodes.all().forEach(Node::powerOff);
    for (Node node : nodes.all()) {
      delete(node.dataDir());
    }
  }

  /** The machines lose power and etcd's data on their disks. */
  void loseMembers() throws IOException {
    nodes.all().forEach(Node::powerOff);
    for (Node node : nodes.all()) {
      delete(node.files().member());
    }
  }

  void runAndServe() {
    nodes.all().forEach(Node::run);
    nodes.all().forEach(n -> n.awaitServing(3));
  }

  /** Deletes the content of a directory, but not the directory. */
  static void empty(Path dir) throws IOException {
    try (Stream<Path> all = Files.list(dir)) {
      for (Path each : all.toList()) {
        delete(each);
      }
    }
  }

  /** A running node may add and rename files meanwhile, so that an attempt can fail. */
  static void delete(Path tree) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try (Stream<Path> all = Files.walk(tree)) {
        for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(path);
        }
        return;
      } catch (NoSuchFileException gone) {
        return;
      } catch (DirectoryNotEmptyException | UncheckedIOException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
