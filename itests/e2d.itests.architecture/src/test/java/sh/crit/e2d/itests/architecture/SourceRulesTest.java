package sh.crit.e2d.itests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceRulesTest {

  private static final List<Path> SOURCES = CodeBase.REPOSITORY.javaSources();

  // Test methods may be long tables; methods of the product may not be long.
  private static final List<Path> SHIPPED =
      SOURCES.stream().filter(file -> file.toString().contains("/src/main/")).toList();

  @TempDir Path directory;

  @Test
  void everyTypeHasItsOwnName() {
    List<Path> main = SHIPPED.stream().filter(f -> !f.toString().contains("/src/test/")).toList();
    assertEquals(List.of(), SourceRules.ambiguousNames(main));
    List<Path> twice = Stream.of("a/Page.java", "a/Row.java", "b/Page.java").map(Path::of).toList();
    assertEquals(
        List.of("Page.java: [a/Page.java, b/Page.java]"), SourceRules.ambiguousNames(twice));
  }

  @Test
  void noUnfinishedWork() throws IOException {
    assertEquals(List.of(), SourceRules.unfinished(SOURCES));
    assertReports(SourceRules::unfinished, "class Later {\n  // TO" + "DO: mend\n}\n", ":2:");
  }

  /** Only e2d.config knows which version a file has. */
  @Test
  void messagesNameKeysAsNewFilesDo() throws IOException {
    List<Path> others =
        SHIPPED.stream().filter(file -> !file.toString().contains("/e2d.config/")).toList();
    assertEquals(List.of(), SourceRules.previousKeys(others));
    assertReports(
        SourceRules::previousKeys,
        """
        class Old {
          String line = "; set clientAddr";
        }
        """,
        ":2:");
  }

  /**
   * Bounds of real time belong to the benchmarks. A test may use {@code @Timeout} against hanging.
   */
  @Test
  void testsDoNotMeasureRealTime() throws IOException {
    List<Path> tests =
        SOURCES.stream()
            .filter(file -> file.toString().matches(".*(Test|IT|Contract)\\.java"))
            // It checks that reported durations fit into the time around them, however long that
            // is.
            .filter(file -> !file.endsWith("ListenerTest.java"))
            // It holds the examples below.
            .filter(file -> !file.endsWith("SourceRulesTest.java"))
            .toList();
    assertEquals(
        List.of(), SourceRules.realTime(tests), "inject a clock, count, or wait for an event");
    for (String line :
        List.of(
            "assertTrue(System.nanoTime() - begin < LIMIT);",
            "Duration took = Duration.between(begin, Instant.now());",
            "assertTimeoutPreemptively(LIMIT, call);",
            "await().pollDelay(PAUSE).until(() -> true);")) {
      assertReports(SourceRules::realTime, line, line);
    }
  }

  @Test
  void noMethodIsTooLong() throws IOException {
    assertEquals(List.of(), SourceRules.longMethods(SHIPPED));
    String body = "    int a = 0;\n".repeat(SourceRules.LINES_OF_METHOD);
    assertReports(
        SourceRules::longMethods,
        "class Wordy {\n  void talk() {\n" + body + "  }\n}\n",
        "talk has 42 lines");
  }

  @Test
  void noExceptionIsSwallowed() throws IOException {
    assertEquals(List.of(), SourceRules.swallowedExceptions(SOURCES));
    String source =
        "class Deaf {\n  void run() {\n    try { run(); } catch (RuntimeException e) { /* why not */ }\n  }\n}\n";
    assertReports(SourceRules::swallowedExceptions, source, "swallows RuntimeException");
  }

  @Test
  void checksTheSourcesOfAllModules() {
    assertTrue(
        SOURCES.stream().anyMatch(file -> file.endsWith("api/model/HostPort.java")),
        SOURCES::toString);
    assertTrue(
        SOURCES.stream().anyMatch(file -> file.endsWith("SourceRulesTest.java")),
        SOURCES::toString);
  }

  private void assertReports(Function<List<Path>, List<String>> rule, String source, String words)
      throws IOException {
    Path file = Files.writeString(directory.resolve("Violator.java"), source);
    List<String> found = rule.apply(List.of(file));
    assertEquals(1, found.size(), found::toString);
    assertTrue(found.get(0).contains(words), found::toString);
  }
}
