package sh.crit.e2d.itests.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@code .ci/run} and {@code itests/check} in a project whose jobs only note that they ran.
 */
class GateTest {
  private static final String SKIP = "echo 'skipped: no tool'; exit 2";

  @TempDir Path directory;
  private Path project;
  private Script script;

  @BeforeEach
  void makeProject() throws IOException {
    project = directory.resolve("project");
    script =
        new Script(directory).with("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));
    script.program(
        "git",
        """
        case $1 in
          rev-list) echo 15 ;;
          ls-files) find bundles itests -type f ! -path '*/target/*' -print0; printf 'deleted\\0' ;;
        esac
        """);
    for (String file :
        List.of("check", "lib/base.sh", "lib/jobs.sh", "lib/side-by-side.sh", "lib/isolated")) {
      copy("itests/" + file);
    }
    copy(".ci/run");
    for (String linter : List.of("shell", "page", "workflow", "go")) {
      program(".ci/check-" + linter, "");
    }
    for (String tool : List.of("fetch", "fetch-debian", "fetch-emulators", "list-skipped")) {
      program(".ci/" + tool, "");
    }
    program("itests/tools/build-release", "");
    program("bundles/b/src/test/java/SlowTest.java", "@Tag(\"long\")");
    Files.createDirectories(project.resolve("itests/i/src/test/java"));
    jobs("gate 9 alone main", "rotation 3 alone even", "rotation 2 alone odd", "full 1 alone huge");
    for (String name : List.of("main", "even", "odd", "huge")) {
      check(name, "");
    }
    maven("tests=\"1\"", "");
  }

  @Test
  void takesTurnsAndTellsWhatItLeftOut() throws Exception {
    String said = run(0, "quick slow main even");
    assertTrue(said.contains("14 turns: odd.") && said.contains("full run: huge."), said);
    run(0, "quick main odd", "--turn", "1");
  }

  @Test
  void overlapsChecksAsFarAsTheCpusHaveSpace() throws Exception {
    // So many CPUs that the load of the real machine holds no check back.
    script.program("nproc", "echo 100");
    jobs("gate 9 450 main", "rotation 8 400 even", "rotation 1 1 odd", "full 1 alone huge");
    check("main", "until [ -e begun ]; do sleep 0.1; done; echo ended >> ran");
    program(
        "itests/checks/odd",
        "until grep -q main ran; do sleep 0.1; done; echo odd >> ran; touch begun");
    run(0, "quick slow main odd ended even huge", "--full");
  }

  @Test
  void givesACheckItsOwnNetworkUnlessItNeedsARegistry() throws Exception {
    assumeNamespaces();
    String sameNetwork =
        "[ \"$(readlink /proc/self/ns/net)\" = '%s' ]"
            .formatted(Files.readSymbolicLink(Path.of("/proc/self/ns/net")));
    check("main", "! " + sameNetwork);
    check("even", "# network: it downloads a program\n" + sameNetwork);
    assertTrue(run(0, "quick slow main even").contains(" s of CPU"));
  }

  @Test
  void failsWithACheckThatLeavesAProcess() throws Exception {
    assumeNamespaces();
    check("even", "sleep 1000 &");
    assertTrue(run(1, "quick slow main even").contains("sleep 1000"));
  }

  @Test
  void stopsAtALinter() throws Exception {
    program(".ci/check-page", "exit 1");
    run(1, "");
  }

  @Test
  void failsWithACheckOfTheRotation() throws Exception {
    check("even", "echo 'cannot run: there is no such case'; exit 2");
    assertTrue(run(1, "quick slow main even").contains("FAILED   even"));
  }

  @ParameterizedTest
  @CsvSource({
    "tests=\"2\" failures=\"1\", '', quick slow main even",
    "tests=\"1\" errors=\"1\", '', quick slow main even",
    "tests=\"1\", rm -r bundles/b/target, quick slow main even",
    "tests=\"1\", exit 1, quick slow"
  })
  void failsWithALongTestOrItsBuild(String counts, String trouble, String expected)
      throws Exception {
    maven(counts, trouble);
    run(1, expected);
  }

  @Test
  void failsIfAMainJobIsSkipped() throws Exception {
    check("main", SKIP);
    run(1, "quick slow main even");
  }

  @Test
  void needsOneCheckOfTheRotationThatRuns() throws Exception {
    check("even", SKIP);
    run(0, "quick slow main even odd");
    check("odd", SKIP);
    run(1, "quick slow main even odd");
  }

  @Test
  void resumesAFullRunWithWhatAChangeAffects() throws Exception {
    check("odd", SKIP);
    run(1, "quick slow main even odd huge", "--full");
    run(1, "odd", "--full");
    check("odd", "");
    check("huge", "true");
    run(0, "odd huge", "--full");
    program("itests/checks/helpers/even/cases.sh", "");
    run(0, "even", "--full");
    program("itests/checks/helpers/shared.sh", "");
    run(0, "quick main even odd huge", "--full");
    program("bundles/b/src/test/java/SlowTest.java", "@Tag(\"long\") SlowTest extends BaseTest");
    run(0, "quick slow", "--full");
    program("bundles/b/src/test/java/BaseTest.java", "");
    run(0, "quick slow", "--full");
    program("bundles/b/src/main/java/Product.java", "");
    run(0, "quick slow main even odd huge", "--full");
  }

  @Test
  void forgetsAFullRunThatHasLeftAFile() throws Exception {
    check("odd", "touch itests/left");
    run(1, "quick slow main even odd huge", "--full");
    Files.delete(project.resolve("itests/left"));
    run(1, "quick slow main even odd huge", "--full");
  }

  @Test
  void repeatsOnlyTheCheckThatWasEditedDuringAFullRun() throws Exception {
    check("huge", "echo true >> itests/checks/even");
    run(1, "quick slow main even odd huge", "--full");
    run(0, "even", "--full");
  }

  @Test
  void staysRedWhileTheBuildFails() throws Exception {
    run(0, "quick slow main even odd huge", "--full");
    program("mvnw", "exit 1");
    run(1, "", "--full");
  }

  @Test
  void refusesACheckThatWouldNeverRun() throws Exception {
    check("forgotten", "");
    assertTrue(run(2, "").contains("itests/jobs lacks the check forgotten"));
  }

  private String run(int code, String expected, String... arguments) throws Exception {
    Path ran = Files.writeString(project.resolve("ran"), "");
    Script.Outcome outcome = script.run(project.resolve(".ci/run").toString(), arguments);
    String said = outcome.out() + outcome.err();
    assertEquals(code, outcome.code(), said);
    assertEquals(expected, String.join(" ", Files.readAllLines(ran)), said);
    return said;
  }

  private void assumeNamespaces() throws Exception {
    program("probe", "unshare --map-root-user --pid --fork --mount-proc --net ip link");
    assumeTrue(
        script.run(project.resolve("probe").toString()).code() == 0,
        "this machine has no namespaces or no ip");
  }

  private void jobs(String... lines) throws IOException {
    Files.write(project.resolve("itests/jobs"), List.of(lines));
  }

  private void copy(String file) throws IOException {
    program(file, "");
    Files.write(project.resolve(file), Files.readAllBytes(Script.root().resolve(file)));
  }

  private void maven(String counts, String trouble) throws IOException {
    program(
        "mvnw",
        """
        case $* in *verify) echo quick >> ran; exit ;; *SlowTest*) echo slow >> ran ;; *) exit ;; esac
        mkdir -p bundles/b/target/surefire-reports
        %s
        echo '<testsuite %s/>' > bundles/b/target/surefire-reports/TEST-SlowTest.xml || true
        """
            .formatted(trouble, counts));
  }

  private void check(String name, String end) throws IOException {
    program("itests/checks/" + name, "echo " + name + " >> ran\n" + end);
  }

  private void program(String file, String text) throws IOException {
    Script.executable(project.resolve(file), text);
  }
}
