package sh.crit.e2d.itests.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.itests.build.Script.Outcome;

/** Runs {@code bin/e2d} with a Java that prints its arguments. */
class StartScriptTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "run -c FILE, appliance",
    "-c FILE run, appliance",
    "-c - run, appliance",
    "--config=FILE run, appliance",
    "-c status -o json run, appliance",
    "snapshot rescue --at 1h --to URL, appliance",
    "--at 1h snapshot --to URL rescue, appliance",
    "snapshot -c FILE export --file=FILE, appliance",
    "--file shell history undelete, appliance",
    "--all diff --to-file FILE, appliance",
    "--wait 5 doctor, appliance",
    "-c FILE restore --bundle FILE, cli with both compilers",
    "--keys rsa certs init, cli with both compilers",
    "-c run status, cli",
    "help run, cli",
    "history run, cli",
    "snapshot list, cli",
    "backup export --file FILE, appliance",
    "undelete --file FILE, cli",
    "shell usage --file FILE, cli",
  })
  void choosesTheJvmByTheCommandWhereverItsFlagsStand(String line, String expected)
      throws Exception {
    Outcome run = run("25.0.1", line);
    assertTrue(run.out().endsWith(".Main " + line + "\n"), run.toString());
    String mode = run.out().substring("@lib/".length(), run.out().indexOf(".args"));
    String compilers = run.out().contains("TieredStopAtLevel=4") ? " with both compilers" : "";
    assertEquals(expected, mode + compilers);
  }

  @Test
  void refusesAnOldJavaWithOneLine() throws Exception {
    String line =
        "e2d: "
            + directory.resolve("jdk/bin/java")
            + " is Java 1.8.0_402; e2d needs Java 25 or newer, so set JAVA_HOME to one, or unset it\n";
    assertEquals(new Outcome(2, "", line), run("1.8.0_402", "run"));
  }

  private Outcome run(String version, String line) throws Exception {
    Script.executable(
        directory.resolve("jdk/bin/java"),
        "[ \"$1\" = -version ] || { echo \"$@\"; exit; }",
        "echo 'Picked up JAVA_TOOL_OPTIONS: -Dx' >&2",
        "echo 'openjdk version \"" + version + "\"' >&2");
    return new Script(directory)
        .with("JAVA_HOME", directory.resolve("jdk").toString())
        .run("distribution/src/bin/e2d", line.split(" "));
  }
}
