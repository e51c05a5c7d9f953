package sh.crit.e2d.itests.appliance;

import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.Set;
import java.util.stream.Collectors;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Node;
import sh.crit.e2d.itests.harness.Trees;

/** A cluster of three that repeatedly loses everything, and makes backups in between. */
final class LostCluster implements AutoCloseable {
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
        .until(
            () -> {
              Commands.Result said = nodes.leader().ask("snapshot");
              return said.exit() == 0 ? said.json() : new JsonObject();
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
    return first().reports("clusterId");
  }

  /** Returns etcd's own hashes of the members' keys. */
  Set<String> hashes() {
    return nodes.all().stream().map(Content::hash).collect(Collectors.toSet());
  }

  /** The machines lose power and their disks. */
  void loseAll() {
    nodes.all().forEach(Node::powerOff);
    for (Node node : nodes.all()) {
      node.wipe();
    }
  }

  /** The machines lose power and etcd's data on their disks. */
  void loseMembers() {
    nodes.all().forEach(Node::powerOff);
    for (Node node : nodes.all()) {
      Trees.delete(node.files().member());
    }
  }

  void runAndServe() {
    nodes.all().forEach(Node::run);
    nodes.all().forEach(n -> n.awaitServing(3));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
