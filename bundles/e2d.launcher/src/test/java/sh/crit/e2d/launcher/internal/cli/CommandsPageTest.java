package sh.crit.e2d.launcher.internal.cli;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;

/** The manual lists exactly the existing commands, flags and exit codes. */
class CommandsPageTest {
  private static final Set<Flag> OF_ALL = Set.of(Flag.CONFIG, Flag.OUTPUT, Flag.HELP, Flag.TIMEOUT);

  /** The first cells of the tables: {@code e2d}, the command, then flags and arguments. */
  private static final Pattern COMMAND = Pattern.compile("`e2d ([^`]+)`");

  private static final Pattern FLAG = Pattern.compile("-n\\b|--[a-z-]+");

  /** Whether a command only groups its subcommands, which the manual lists instead. */
  private static boolean isTold(Command command) {
    return !command.partsOnly();
  }

  private static String page() throws IOException {
    return Files.readString(Path.of("../../docs/reference/commands.md"));
  }

  private static Command command(String line) {
    return Command.ofProgram().stream()
        .filter(command -> (line + " ").startsWith(command.fullName() + " "))
        .max(Comparator.comparing(command -> command.fullName().length()))
        .orElseThrow(() -> new AssertionError("there is no e2d " + line));
  }

  private static Set<String> flags(Command command) {
    return command.publicFlags().stream()
        .filter(flag -> !OF_ALL.contains(flag))
        .map(flag -> flag.names().get(0))
        .collect(toCollection(TreeSet::new));
  }

  private static Set<String> flags(String line) {
    return FLAG.matcher(line).results().map(MatchResult::group).collect(toCollection(TreeSet::new));
  }

  @Test
  void manualListsEveryCommandWithItsFlags() throws IOException {
    Map<String, Set<String>> told = new TreeMap<>();
    page()
        .lines()
        .filter(line -> line.startsWith("| `e2d "))
        .map(line -> line.replace("\\|", "/").split("\\|", 3)[1])
        .flatMap(cell -> COMMAND.matcher(cell).results())
        .forEach(
            found ->
                told.computeIfAbsent(command(found.group(1)).fullName(), name -> new TreeSet<>())
                    .addAll(flags(found.group(1))));
    Map<String, Set<String>> known =
        Command.ofProgram().stream()
            .filter(CommandsPageTest::isTold)
            .collect(toMap(Command::fullName, CommandsPageTest::flags));
    assertEquals(new TreeMap<>(known), told);
  }

  @Test
  void manualListsEveryExitCode() throws IOException {
    int detached = 75;
    List<Integer> codes =
        Stream.concat(
                Stream.of(0, detached), Arrays.stream(ErrorCode.values()).map(ErrorCode::exitCode))
            .distinct()
            .sorted()
            .toList();
    assertEquals(
        codes,
        Pattern.compile("(?m)^\\| (\\d+) \\|")
            .matcher(page())
            .results()
            .map(row -> Integer.valueOf(row.group(1)))
            .toList());
  }
}
