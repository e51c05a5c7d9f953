package sh.crit.e2d.launcher;

import java.util.List;
import sh.crit.e2d.launcher.internal.ProcessEnvironment;
import sh.crit.e2d.launcher.internal.Program;
import sh.crit.e2d.launcher.internal.node.LaunchLogging;

/** The entry point of the JVM, for e2d and for each command. */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    // Java's default way to start a process uses a helper binary, which stops matching the running
    // JVM when Java is updated. FORK costs half a second of page faults per start, but Java 25
    // warns about VFORK.
    System.getProperties()
        .putIfAbsent(
            "jdk.lang.Process.launchMechanism",
            Runtime.version().feature() < 25 ? "VFORK" : "FORK");
    LaunchLogging.quiet();
    Program program = new Program(ProcessEnvironment.ofProcess());
    // Exits explicitly, because libraries leave threads behind that would keep the JVM alive.
    System.exit(program.run(List.of(arguments)));
  }
}
