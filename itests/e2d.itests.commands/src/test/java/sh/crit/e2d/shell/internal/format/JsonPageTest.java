package sh.crit.e2d.shell.internal.format;

import static java.util.stream.Collectors.toCollection;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.shell.internal.FakeSnapshots;
import sh.crit.e2d.shell.internal.SampleViews;
import sh.crit.e2d.shell.internal.command.Json;
import sh.crit.e2d.snapshot.internal.command.BackupText;

/** The manual lists exactly the fields of each answer. */
class JsonPageTest {
  private static final Path ANSWERS =
      Path.of("src/test/resources/sh/crit/e2d/shell/internal/format");

  private static final Pattern FIELD = Pattern.compile("( +)\"(\\w+)\": .*");
  private static final Pattern CODE = Pattern.compile("`([\\w.]+)`");

  private record Level(int depth, String name) {}

  /** The fields of an answer. Nested fields follow a dot. */
  private static Set<String> fields(String answer) throws IOException {
    Set<String> fields = new TreeSet<>();
    Deque<Level> above = new ArrayDeque<>();
    String json = Files.readString(ANSWERS.resolve(answer + ".json")) + withTwoStores(answer);
    for (String line : json.lines().toList()) {
      Matcher field = FIELD.matcher(line);
      if (field.matches()) {
        int depth = field.group(1).length();
        while (!above.isEmpty() && above.getLast().depth() >= depth) {
          above.removeLast();
        }
        above.addLast(new Level(depth, field.group(2)));
        fields.add(above.stream().map(Level::name).collect(Collectors.joining(".")));
      }
    }
    return fields;
  }

  private static String withTwoStores(String answer) {
    StoreStatus store =
        new StoreStatus(
            "a",
            Optional.empty(),
            NodeStatusView.BackupHealth.OK,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of());
    Function<Optional<BackupText.State>, BackupText.State> state =
        second -> BackupText.State.of(new FakeSnapshots().state, FakeSnapshots.OUTLOOK, "", second);
    return switch (answer) {
      case "status" -> Json.of(SampleViews.running().withStores(List.of(store)));
      case "snapshot-status" -> Json.of(state.apply(Optional.of(state.apply(Optional.empty()))));
      default -> "";
    };
  }

  /** The first cells of the table below a heading. */
  private static Set<String> told(String heading) throws IOException {
    Iterator<String> lines =
        Files.readAllLines(Path.of("../../docs/reference/json.md")).stream()
            .dropWhile(line -> !line.equals("## " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("## "))
            .filter(line -> line.startsWith("| `"))
            .iterator();
    Set<String> told = new TreeSet<>();
    while (lines.hasNext()) {
      CODE.matcher(lines.next().split("\\|", 3)[1])
          .results()
          .forEach(code -> told.add(code.group(1)));
    }
    return told;
  }

  @ParameterizedTest
  @CsvSource({
    "status, status",
    "members, members",
    "plan, plan",
    "explain, explain",
    "health, health",
    "discover, discover",
    "plugins, plugins",
    "snapshot, backups",
    "snapshot status, snapshot-status",
    "snapshot drill, drill",
    "snapshot prune, prune",
    "restore --to, restore",
    "Cluster changes, order"
  })
  void everyFieldIsThere(String heading, String answer) throws IOException {
    Set<String> told = told(heading);
    // Objects that the manual describes elsewhere appear only by name.
    assertEquals(
        fields(answer).stream()
            .filter(field ->
                !field.contains(".")
                    || told.stream().anyMatch(t -> t.startsWith(field.split("\\.", 2)[0] + ".")))
            .collect(toCollection(TreeSet::new)),
        told);
  }
}
