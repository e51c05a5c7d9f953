package sh.crit.e2d.itests.chaos;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import sh.crit.e2d.itests.chaos.trial.TrialRun;

/**
 * Runs whole appliances, injects faults, and reports what their clients saw. It must run in its own
 * user, network, mount and process namespaces.
 *
 * <p>Exit codes: 0 no violation; 1 a write was lost, answers contradict each other, a node acted
 * against a member without cause, or the cluster did not recover; 2 wrong usage.
 */
public final class Chaos {
  /**
   * gRPC logs to standard error at its start; the logger is kept in a field, so that its level
   * stays set.
   */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private Chaos() {}

  /** See {@link Options#USAGE}. */
  public static void main(String[] words) throws IOException {
    GRPC.setLevel(Level.OFF);
    PrintStream out = System.out;
    Options options;
    try {
      options = Options.parse(words);
      requireKnown(options.play());
    } catch (IllegalArgumentException e) {
      out.println("chaos: " + e.getMessage());
      System.exit(2);
      return;
    }
    System.exit(run(options, out) ? 0 : 1);
  }

  private static void requireKnown(List<String> names) {
    for (String name : names) {
      if (!TrialRun.names().contains(name)) {
        throw new IllegalArgumentException(
            "--play: no fault or scenario '" + name + "'; there are " + TrialRun.names());
      }
    }
  }

  /**
   * Starts busy processes, which end with the process namespace. Each has a session of its own, as
   * each etcd has, because the kernel may share the cores out by session.
   */
  private static void overload(int perCore) throws IOException {
    for (int i = 0; i < perCore * Runtime.getRuntime().availableProcessors(); i++) {
      new ProcessBuilder("setsid", "sh", "-c", "while :; do :; done").start();
    }
  }

  private static boolean run(Options options, PrintStream out) throws IOException {
    Path dir = Files.createTempDirectory("e2d-chaos");
    out.println("seed " + options.seed() + ", files in " + dir + " until the end");
    overload(options.overload());
    TrialRun play = new TrialRun(options.home(), dir, options.longest(), options.family(), out);
    List<String> names = options.play().isEmpty() ? TrialRun.anyTime() : options.play();
    try {
      boolean unharmed =
          options.seconds() == 0
              ? play.inOrder(options.machines(), options.nodes(), options.seed(), names)
              : play.atRandom(
                  options.nodes(), options.seed(), names, Duration.ofSeconds(options.seconds()));
      if (unharmed) {
        Trees.delete(dir);
      }
      return unharmed;
    } catch (IllegalStateException e) {
      out.println("chaos: " + e.getMessage());
      return false;
    }
  }
}
