package sh.crit.e2d.launcher;

import java.util.List;
import sh.crit.e2d.launcher.internal.ProcessEnvironment;
import sh.crit.e2d.launcher.internal.Program;
import sh.crit.e2d.launcher.internal.node.LaunchLogging;

/** The entry point of the JVM, both for a running node and for each CLI command. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // By default, Java starts processes through a helper binary, which no longer matches the
    // running
    // JVM after Java is updated. FORK needs no helper, but costs half a second per start of e2d.
    // VFORK is faster, but is deprecated and prints a warning.
    System.getProperties().putIfAbsent("jdk.lang.Process.launchMechanism", "FORK");
    LaunchLogging.quiet();
    Program program = new Program(ProcessEnvironment.ofProcess());
    // Exits explicitly, because libraries leave threads behind that would keep the JVM alive.
    System.exit(program.run(List.of(arguments)));
  }
}
