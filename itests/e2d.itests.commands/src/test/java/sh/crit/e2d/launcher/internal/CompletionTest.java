package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.launcher.internal.framework.ApplianceLayout;
import sh.crit.e2d.testkit.osgi.CommandHeaders;

class CompletionTest {
  @TempDir Path home;

  private String e2d(List<String> words) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    // The program switches logging off unless it has been set up, also for the tests that follow.
    LoggerFactory.getILoggerFactory();
    assertEquals(
        0,
        new Program(
                new ProcessEnvironment(
                    new ApplianceLayout(CommandHeaders.install(home)),
                    Path.of("/home/me"),
                    Map.of(),
                    InputStream.nullInputStream(),
                    new PrintStream(out, true, UTF_8),
                    System.err,
                    false,
                    false))
            .run(words));
    return out.toString(UTF_8);
  }

  @ParameterizedTest
  @CsvSource({
    "sta,start status",
    "re,recover remove report restart restore resume",
    "tr,''",
    "-c x.yaml mem,members",
    "help sn,snapshot",
    "explain --l,--limit",
    "explain --output j,json",
    "completion b,bash",
    "run --b,''",
    "remove n1 --con,--confirm --config",
    "bootstrap --n,--new",
    "recover --from -,''",
    "snapshot v,verify",
    "snapshot --output json --r,--replace-newer",
    "snapshot prune --d,--dry-run",
    "snapshot list --d,''",
    "snapshot verify v,''",
    "snapshot copy 7 --u,--url",
    "snapshot export --k,--key",
    "certs i,init issue",
    "restore --t,--to --timeout",
    "restore --to o,/",
    "status -c o,/",
    "bundle o,/",
    "nonsense -,''",
  })
  void offersWhatMayComeNext(String typed, String expected) {
    String offers = e2d(List.of(("complete e2d " + typed).split(" ", -1)));

    assertEquals(
        expected,
        offers.lines().map(line -> line.split("\t", 2)[0]).collect(Collectors.joining(" ")));
  }

  @Test
  void describesASubcommandByItsOwnSummary() {
    assertTrue(e2d(List.of("complete", "e2d", "snapshot", "pr")).startsWith("prune\tdeletes "));
  }

  @Test
  void bashPassesTheLineOnAndCompletesFiles() throws Exception {
    Files.createDirectory(home.resolve("old one"));

    assertEquals(
        "complete|e2d|snapshot|a b|v", bash("printf '%s\\thelp\\n' \"$@\"", "snapshot 'a b' v"));
    assertEquals(home + "/old one", bash("echo /", "restore --to " + home + "/o"));
  }

  /** Makes a real bash complete the last of the words, with a function in place of the program. */
  private String bash(String program, String words) throws IOException, InterruptedException {
    String script =
        e2d(List.of("completion", "bash"))
            + "e2d() { %s; }; COMP_WORDS=(e2d %s); COMP_CWORD=$((${#COMP_WORDS[@]}-1)); _e2d; IFS='|'; echo \"${COMPREPLY[*]}\""
                .formatted(program, words);
    Process bash = new ProcessBuilder("bash", "-c", script).redirectErrorStream(true).start();
    String printed = new String(bash.getInputStream().readAllBytes(), UTF_8).strip();
    assertEquals(0, bash.waitFor(), printed);
    return printed;
  }
}
