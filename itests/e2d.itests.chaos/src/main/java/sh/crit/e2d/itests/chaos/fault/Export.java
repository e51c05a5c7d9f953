package sh.crit.e2d.itests.chaos.fault;

import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.Duty;
import sh.crit.e2d.itests.chaos.cluster.EtcdOwner;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.History;

/**
 * A file that {@code e2d snapshot export} has written. It lasts until that companion's next one.
 *
 * @param revision the last one that it claims to hold
 */
record Export(Path file, long revision, String notes) {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Exports with the configuration of a companion, and these further words. */
  static Export by(ChaosNode companion, String... more) {
    Path file = companion.output().resolveSibling("export.db");
    Trees.delete(file);
    Stream<String> words = Stream.of("backup", "export", "-o", "json", "--file", file.toString());
    Commands.Result result =
        companion.e2d(Stream.concat(words, Stream.of(more)).toArray(String[]::new));
    String text = result.output();
    if (result.exit() != 0) {
      throw new IllegalStateException(companion.name() + " exports nothing: " + text.strip());
    }
    JsonObject answer =
        new JsonObject(text.substring(text.indexOf('{'), text.lastIndexOf('}') + 1));
    return new Export(file, answer.getLong("revision"), answer.getJsonArray("notes").encode());
  }

  /** A companion that never knew the store's owner may refuse, and name that one's newest state. */
  static Export byStranger(ChaosNode companion) {
    return by(companion, adviceOf(companion).stream().toArray(String[]::new));
  }

  /** Tries an export, and returns the state of the owner if a refusal names that. */
  private static Optional<String> adviceOf(ChaosNode companion) {
    Path file = companion.output().resolveSibling("export.db");
    Trees.delete(file);
    String answer = companion.e2d("snapshot", "export", "--file", file.toString()).output();
    Matcher advice = Pattern.compile("specify (\\S+) for the owner's newest state").matcher(answer);
    return advice.results().map(found -> found.group(1)).findFirst();
  }

  /**
   * Restores it with etcd's tools on another machine, and compares it with what the clients wrote.
   *
   * @param stored a revision that was called stored before the export
   * @param original a member of the cluster, unless that is lost
   */
  void compare(Stage stage, long stored, Optional<EtcdConnection> original) {
    History history = stage.clients().history();
    if (revision < stored) {
      history.violate(
          "the export ends at revision %d, but %d was called stored".formatted(revision, stored));
    }
    EtcdOwner owner = stage.owner().orElseThrow();
    try (ChaosNode copy = stage.cluster().outsider(Duty.ETCD, Map.of())) {
      owner.restore(List.of(copy), file);
      EtcdConnection stranger = copy.connect(stage.root().as(""));
      Waits.until(
          "the restored export to serve", () -> stranger.serves() || copy.endpoint().serves());
      if (owner.hasUsers() && stranger.serves()) {
        copy.useLogins(false);
        stage.report().accept("the export has no users, and says " + notes);
        if (!notes.contains("users and roles")) {
          history.violate("the export serves a client that has not logged in, and does not say so");
        }
      }
      if (copy.endpoint().get(ChangedValues.KEY, PATIENCE).getKvsList().stream()
          .noneMatch(key -> key.getValue().toStringUtf8().equals(ChangedValues.RIGHT))) {
        history.violate("the export is of another cluster");
      }
      int keys = Audit.ofCopy(history, copy.endpoint(), revision, original);
      stage
          .report()
          .accept("compared the %d keys of the export of revision %d".formatted(keys, revision));
    }
  }
}
