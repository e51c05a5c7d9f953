package sh.crit.e2d.commands;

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
import sh.crit.e2d.testkit.osgi.CommandHeaders;

/** The manual lists exactly the existing commands, flags and exit codes. */
class CommandsPageTest {
  private static final CommandCatalog CATALOG =
      CommandCatalog.ofCommandLine(Declaration.in(CommandHeaders.all()));
  private static final Set<String> OF_ALL = Set.of("--config", "--output", "--help", "--timeout");

  /** The first cells of the tables: {@code e2d}, the command, then flags and arguments. */
  private static final Pattern COMMAND = Pattern.compile("`e2d ([^`]+)`");

  private static final Pattern FLAG = Pattern.compile("-[nf]\\b|--[a-z-]+");

  private static String page() throws IOException {
    return Files.readString(Path.of("../../docs/reference/commands.md"));
  }

  private static Declaration command(String line) {
    return CATALOG.listed().stream()
        .filter(command -> (line + " ").startsWith(command.name() + " "))
        .max(Comparator.comparingInt(command -> command.name().length()))
        .orElseThrow(() -> new AssertionError("there is no e2d " + line));
  }

  private static Set<String> flags(Declaration command) {
    return CATALOG.flags(command).stream()
        .filter(flag -> !flag.help().isEmpty())
        .filter(flag -> !OF_ALL.contains(flag.longName()))
        .map(flag -> flag.shortName().isEmpty() ? flag.longName() : flag.shortName())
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
        .forEach(found ->
            told.computeIfAbsent(command(found.group(1)).name(), name -> new TreeSet<>())
                .addAll(flags(found.group(1))));
    Map<String, Set<String>> known =
        CATALOG.listed().stream().collect(toMap(Declaration::name, CommandsPageTest::flags));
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
