package sh.crit.e2d.itests.chaos;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import sh.crit.e2d.itests.harness.Commands;

/** Runs a main class in user, network, mount and process namespaces of its own. */
final class Namespaces {
  private static final long DEADLINE_MINUTES = 12;
  private static final List<String> COMMAND =
      List.of("unshare", "-Urnmpf", "--mount-proc", "--kill-child", "bash", "-c");

  private Namespaces() {}

  /** Skips the tests where an ordinary user cannot make namespaces. */
  static void requireNamespaces() {
    List<String> probe = new ArrayList<>(COMMAND);
    probe.add("ip link add br0 type bridge; exit $?");
    Commands.Result result = Commands.attempt(probe);
    assumeTrue(
        result.exit() == 0,
        "SKIPPED: this machine cannot make namespaces and bridges for an ordinary user: "
            + result.output());
  }

  /**
   * Runs a class to its end, with the packaged appliance as its first argument.
   *
   * @param report the name of the file that keeps its output
   * @return its output
   */
  static String run(int exit, Class<?> main, String report, List<String> arguments)
      throws IOException, InterruptedException {
    Path reports = Files.createDirectories(Path.of(System.getProperty("e2d.chaos.reports")));
    Path output = reports.resolve(report + ".txt");
    List<String> line = new ArrayList<>(COMMAND);
    // A JVM that finds no address of IPv6 when it first reads a file never uses one.
    line.addAll(List.of("ip link set lo up; \"$@\"; exit $?", "chaos"));
    line.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    line.add("-Dslf4j.provider=org.slf4j.nop.NOPServiceProvider");
    line.addAll(List.of("-cp", System.getProperty("java.class.path")));
    line.addAll(List.of(main.getName(), System.getProperty("e2d.distribution.dir")));
    line.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
    // Most JVMs of these tests end before the second compiler pays.
    builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    Process process = builder.redirectOutput(output.toFile()).start();
    try {
      assertTrue(process.waitFor(DEADLINE_MINUTES, TimeUnit.MINUTES), () -> read(output));
      assertEquals(exit, process.exitValue(), () -> read(output));
      return read(output);
    } finally {
      process.destroyForcibly();
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
