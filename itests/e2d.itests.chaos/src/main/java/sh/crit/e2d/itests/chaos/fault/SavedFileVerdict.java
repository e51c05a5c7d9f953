package sh.crit.e2d.itests.chaos.fault;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChangingSecret;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** Checks the file that the companions save, through the exports of one of them. */
record SavedFileVerdict(Stage stage, ChaosNode companion) {
  /** A minute for the companions, and the time of an export. */
  private static final int SAVED_SECONDS = 90;

  /** Keeps a change out of the second of an earlier write. */
  private static final Duration APART = Duration.ofSeconds(3);

  /** The file changes, and an export of an earlier revision still has the old version. */
  static void change(Scene scene) {
    Stage stage = scene.stage();
    SavedFileVerdict verdict = new SavedFileVerdict(stage, scene.recorder());
    verdict.awaitSaved();
    String old = stage.savedFile().content();
    long revision = new CompanionVerdict(stage).awaitStored();
    Waits.pass(APART);
    stage.savedFile().change();
    verdict.awaitSaved();
    if (!verdict.export("--at", Long.toString(revision)).equals(old)) {
      scene.violate("the export of revision " + revision + " has the file of another time");
    }
  }

  /** Requires the current version in an export, and no plaintext in the store or the logs. */
  void afterRound() {
    awaitSaved();
    List<String> grep = new ArrayList<>(List.of("grep", "-rlsF", ChangingSecret.MARKER));
    stage.cluster().stores().forEach(store -> grep.add(companion.storeLink(store) + "/"));
    for (ChaosNode node : stage.cluster().appliances()) {
      Stream.of(node.output(), node.output().resolveSibling("commands.log"), node.files().logs())
          .forEach(path -> grep.add(path.toString()));
    }
    Commands.attempt(grep)
        .output()
        .lines()
        .forEach(
            file -> stage.clients().history().violate("the saved file is readable in " + file));
  }

  private void awaitSaved() {
    CompanionVerdict verdict = new CompanionVerdict(stage);
    String what = "an export has the current version of the saved file";
    verdict.say(what, verdict.await(SAVED_SECONDS, what, this::exportsCurrentVersion));
  }

  private boolean exportsCurrentVersion() {
    try {
      return export().equals(stage.savedFile().content());
    } catch (IllegalStateException e) {
      // A new cluster has no version yet.
      stage.report().accept(e.getMessage());
      return false;
    }
  }

  /** Returns the content of the file in a new export. */
  private String export(String... more) {
    Path dir = companion.output().resolveSibling("control-plane");
    Trees.delete(dir);
    Stream<String> words = Stream.of("--control-plane", dir.toString());
    Export.by(companion, Stream.concat(words, Stream.of(more)).toArray(String[]::new));
    return Trees.read(dir.resolve("files" + stage.savedFile().path()));
  }
}
