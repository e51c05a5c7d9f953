package sh.crit.e2d.launcher.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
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
import sh.crit.e2d.launcher.internal.framework.InstallLayout;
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
                    InstallLayout.at(CommandHeaders.install(home)),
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
    "fai,failover",
    "backup v,verify",
    "failover --f,--force",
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
    "status --output=j,--output=json",
    "status --config=o,/",
    "help e2d:snapshot pr,prune",
    "log set d,debug default",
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
  void bashJoinsWhatItHasSplitAndReplacesOnlyTheLastPart() throws Exception {
    String echo = "IFS='|'; printf '%s\\thelp\\n' \"$*\"";

    assertEquals(
        "complete|e2d|copy|--url=s3://b|v",
        bash(echo, "copy --url=s3://b v", "copy --url = s3 : //b v", "v"));
    assertEquals(
        "json", bash("echo --output=json", "status --output=j", "status --output = j", "j"));
    assertEquals("json", bash("echo --output=json", "status --output=", "status --output =", ""));
    assertEquals("-o default", bash("echo /", "restore --to o", "restore --to o", "o"));
  }

  /** Makes a real bash complete a line, which it has split into words. */
  private String bash(String program, String line, String words, String last) throws Exception {
    return run(
        "bash",
        program,
        e2d(List.of("completion", "bash"))
            + """
            compopt() { echo "$@"; }
            COMP_LINE='~/e2d %s'; COMP_POINT=${#COMP_LINE}
            COMP_WORDS=('~/e2d' %s); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _e2d '~/e2d' '%s'; echo "${COMPREPLY[*]}"
            """
                .formatted(line, words, last));
  }

  /** Runs a script for a user who has a program of these lines in {@code ~/e2d}. */
  private String run(String shell, String program, String script) throws Exception {
    Path file = Files.writeString(home.resolve("e2d"), "#!/bin/sh\n" + program + "\n");
    assertTrue(file.toFile().setExecutable(true));
    ProcessBuilder builder = new ProcessBuilder(shell, "-c", script).redirectErrorStream(true);
    builder.environment().put("HOME", home.toString());
    Process process = builder.start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertEquals(0, process.waitFor(), printed);
    return printed;
  }
}
