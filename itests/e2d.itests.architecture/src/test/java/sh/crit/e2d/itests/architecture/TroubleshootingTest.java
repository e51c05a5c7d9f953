package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.notice.WarningCode;

/** The page on troubleshooting has one entry for each code, and no other entries. */
class TroubleshootingTest {
  private static final String PAGE = "docs/repair/troubleshooting.md";

  /** The first cell of a row. */
  private static final Pattern ENTRY = Pattern.compile("(?m)^\\| (`[^|]*)\\|");

  private static final Pattern QUOTE = Pattern.compile("`([^`]+)`");

  private static List<String> entries;
  private static String code;

  @BeforeAll
  static void read() throws IOException {
    String page = Files.readString(CodeBase.REPOSITORY.root().resolve(PAGE));
    entries = found(ENTRY, page).flatMap(entry -> found(QUOTE, entry)).sorted().toList();
    StringBuilder all = new StringBuilder();
    for (Path source : CodeBase.REPOSITORY.javaSources()) {
      if (source.toString().matches(".*/bundles/[^/]+/src/main/.*")
          && !source.endsWith("Triage.java")) {
        all.append(Files.readString(source));
      }
    }
    code = all.toString();
  }

  @Test
  void theEntriesAreExactlyTheCodes() {
    assertEquals(
        Stream.concat(
                Stream.of(WaitingState.values()).map(WaitingState::code),
                Stream.of(WarningCode.values()).map(WarningCode::code))
            .distinct()
            .sorted()
            .toList(),
        entries);
  }

  @Test
  void everyWarningCodeIsAssigned() {
    assertEquals(
        List.of(),
        Stream.of(WarningCode.values())
            .filter(each -> !Pattern.compile("WarningCode\\." + each + "\\b").matcher(code).find())
            .toList());
  }

  /** Otherwise its code would keep an entry that nobody needs. */
  @Test
  void everyWaitingStateIsUsed() {
    assertEquals(
        List.of(),
        Stream.of(WaitingState.values())
            .filter(
                state -> !Pattern.compile("WaitingState\\." + state + "\\b").matcher(code).find())
            .toList());
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }
}
