package sh.crit.e2d.shell.internal.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.keyspace.UsageView;
import sh.crit.e2d.keyspace.internal.past.ChangesView;
import sh.crit.e2d.keyspace.internal.past.ChangesView.Moment;
import sh.crit.e2d.keyspace.internal.past.KeyFiles;
import sh.crit.e2d.keyspace.internal.past.KeyHistory;
import sh.crit.e2d.shell.internal.FakeCommands;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.TextLayout;

class HistoryCommandTest implements KeyHistory, KeyFiles {
  private static final Moment FROM = new Moment(2, "", "2026-01-02T03:04:00Z");
  private static final Moment TO = new Moment(9, "2026-01-02T03:04:05Z", "2026-01-02T03:04:10Z");

  private final List<Question> asked = new ArrayList<>();
  private String base64 = "axv/";

  @Override
  public ChangesView history(Question question, Consumer<String> progress) {
    asked.add(question);
    return new ChangesView(
        "the key /a",
        FROM,
        TO,
        0,
        0,
        0,
        List.of(),
        0,
        List.of(new ChangesView.Gap(FROM, TO, "compacted")),
        List.of());
  }

  @Override
  public ChangesView diff(Question question, Consumer<String> progress) {
    asked.add(question);
    ChangesView.KeyChange change =
        new ChangesView.KeyChange(
            ChangesView.Kind.CHANGED,
            "/a",
            Optional.of(TO),
            3,
            "",
            Optional.of(new ChangesView.Value(true, base64)),
            Optional.of(new ChangesView.Value(false, "one\r\ntwo")));
    return new ChangesView(
        "the prefix /", FROM, TO, 0, 1, 1204, List.of(change), 1204, List.of(), List.of());
  }

  @Override
  public UsageView usage(Path file, String prefix, Consumer<String> progress) {
    throw new AssertionError("no test reads a file");
  }

  @Override
  public ChangesView history(Path file, Question question, Consumer<String> progress) {
    throw new AssertionError("no test reads a file");
  }

  @Override
  public ChangesView diff(
      Path file, Optional<Path> later, Question question, Consumer<String> progress) {
    throw new AssertionError("no test reads a file");
  }

  private CommandResult<?> ask(String line) throws CommandFailure {
    FakeCommands services = new FakeCommands();
    services.add(KeyHistory.class, this);
    services.add(KeyFiles.class, this);
    return services.ask(List.of(line.split(" ", -1)), progress -> {});
  }

  @Test
  void valuesCannotControlTheTerminal() throws CommandFailure {
    assertEquals(
        """
        TIME                               REVISION  CHANGE   SIZE  KEY
        2026-01-02T03:04:05Z to 03:04:10Z         9  changed   3 B  /a
          - one\\x0d
          - two
          + k\\x1b\\xff

        keys           the prefix /
        after          revision 2 (before 2026-01-02T03:04:00Z)
        up to          revision 9 (2026-01-02T03:04:05Z to 03:04:10Z)
        changes        0 created, 1 changed, 1,204 deleted; 1,204 not listed\
        """,
        ask("diff --from 10m --to 9 --prefix / --values -n 1").text(TextLayout.PLAIN));
    assertEquals(List.of(new Question("", "/", "", "", false, "10m", "9", true, 1)), asked);
  }

  @Test
  void onlyJsonHasAllOfAHugeValue() throws CommandFailure {
    base64 = "A".repeat(400_000);
    CommandResult<?> answer = ask("diff --from 1 --values");
    assertTrue(
        answer.text(TextLayout.PLAIN).contains("+ " + "\\x00".repeat(16_384) + " [truncated;"));
    assertTrue(Json.of(answer.value()).contains(base64));
  }

  @Test
  void aGapIsSaidAndFailsTheCommand() throws CommandFailure {
    CommandResult<?> answer = ask("history /a");
    assertEquals(1, answer.exitCode());
    assertTrue(answer.text(TextLayout.PLAIN).contains("changes may be missing"));
    assertTrue(Json.of(answer.value()).contains("\"reason\": \"compacted\""));
  }

  @Test
  void refusesAnEmptyPrefixAndADiffWithoutBeginning() {
    for (String line : List.of("diff", "diff --from 1 --prefix=", "history --prefix=")) {
      assertEquals(2, assertThrows(CommandFailure.class, () -> ask(line)).exitCode());
    }
  }
}
