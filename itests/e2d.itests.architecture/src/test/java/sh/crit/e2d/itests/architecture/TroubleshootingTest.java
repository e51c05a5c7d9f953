package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.common.text.WaitingState;

/** The page on troubleshooting has every state in which a node waits, and quotes real messages. */
class TroubleshootingTest {
  private static final String PAGE = "docs/repair/troubleshooting.md";

  /** The bold beginning of an entry. */
  private static final Pattern ENTRY = Pattern.compile("(?ms)^- \\*\\*(.*?)\\*\\*");

  private static final Pattern QUOTE = Pattern.compile("`([^`]+)`");
  private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\\n]|\\\\.)*+)\"");

  /** What etcd and its clients say. */
  private static final Set<String> FOREIGN =
      Set.of(
          "database space exceeded",
          "request timed out, possibly due to previous leader failure",
          "authentication failed, invalid user ID or password",
          "etcdctl member remove");

  private static List<String> quotes;
  private static String code;

  @BeforeAll
  static void read() throws IOException {
    String page = Files.readString(CodeBase.REPOSITORY.root().resolve(PAGE));
    quotes =
        found(ENTRY, page).flatMap(entry -> found(QUOTE, entry.replaceAll("\\s+", " "))).toList();
    StringBuilder all = new StringBuilder();
    for (Path source : CodeBase.REPOSITORY.javaSources()) {
      if (source.toString().matches(".*/bundles/(?!e2d\\.testkit)[^/]+/src/main/.*")) {
        all.append(Files.readString(source));
      }
    }
    code = all.toString().replaceAll("\"\\s*\\+\\s*\"", "");
  }

  @Test
  void everyWaitingStateHasAnEntry() {
    assertEquals(
        List.of(),
        Stream.of(WaitingState.values())
            .filter(state -> quotes.stream().noneMatch(quote -> says(state.pattern(), quote)))
            .toList(),
        "begin an entry of " + PAGE + " with some words of each");
  }

  @Test
  void everyEntryQuotesAMessage() {
    String messages = String.join("\n", found(LITERAL, code).toList());
    assertEquals(
        List.of(),
        quotes.stream()
            .filter(quote -> !FOREIGN.contains(quote) && !says(messages, quote))
            .toList());
  }

  /** Otherwise its words would keep an entry that nobody needs. */
  @Test
  void everyWaitingStateIsUsed() {
    assertEquals(
        List.of(),
        Stream.of(WaitingState.values())
            .filter(
                state -> !Pattern.compile("WaitingState\\." + state + "\\b").matcher(code).find())
            .toList());
  }

  /** A quote has an ellipsis where the message has a detail. */
  private static boolean says(String message, String quote) {
    return Stream.of(quote.split("…", -1)).map(String::strip).allMatch(message::contains);
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }
}
