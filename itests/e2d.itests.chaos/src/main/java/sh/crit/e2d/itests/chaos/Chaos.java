package sh.crit.e2d.itests.chaos;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.fault.FaultCatalog;
import sh.crit.e2d.itests.chaos.plan.Covering;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.chaos.plan.PairLedger;
import sh.crit.e2d.itests.chaos.trial.Abilities;
import sh.crit.e2d.itests.chaos.trial.TrialRun;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Trees;

/**
 * The test of crossings. It runs whole appliances in set-ups that it draws, plays faults on them,
 * and judges what their clients saw. It must run in its own network, mount and process namespaces.
 *
 * <p>Exit codes: 0 no violation; 1 a violation; 2 wrong usage.
 */
public final class Chaos {
  /**
   * gRPC logs to standard error at its start; the logger is kept in a field, so that its level
   * stays set.
   */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private Chaos() {}

  /** The head of {@code itests/chaos} describes the options. */
  public static void main(String[] words) throws IOException {
    GRPC.setLevel(Level.OFF);
    PrintStream out = System.out;
    Options options;
    Abilities abilities;
    Programme programme;
    PairLedger ledger;
    try {
      options = Options.parse(words);
      abilities = Abilities.find(options.home());
      programme = Programme.of(options, abilities);
      ledger = new PairLedger(options.ledger());
    } catch (IllegalArgumentException e) {
      out.println("chaos: " + e.getMessage());
      System.exit(2);
      return;
    }
    out.println("seed " + options.seed());
    List<String> replays = run(options, abilities, programme, ledger, out);
    if (options.play().isEmpty() || options.ledger().isPresent()) {
      printPairs(abilities, ledger, out);
    }
    out.println("rounds with violations: " + replays.size());
    replays.forEach(replay -> out.println("  " + replay));
    System.exit(replays.isEmpty() ? 0 : 1);
  }

  private static List<String> run(
      Options options, Abilities abilities, Programme programme, PairLedger ledger, PrintStream out)
      throws IOException {
    Path dir = Files.createTempDirectory("e2d-chaos");
    // Nodes leave notes in the appliance's directory, and libfaketime leaves shared memory.
    for (Path place : List.of(Trees.make(options.home().resolve("run")), Path.of("/dev/shm"))) {
      Commands.run(List.of(), "mount -t tmpfs e2d-chaos " + place);
    }
    overload(options.overload());
    TrialRun run =
        new TrialRun(options.home(), dir, abilities, ledger, options.seed(), options.slack(), out);
    if (options.time().isZero()) {
      run.inOrder(programme.setUps().get(0), programme.rounds());
    } else {
      run.covering(
          new Covering(programme.setUps(), programme.rounds(), ledger, options.seed()),
          options.time());
    }
    if (run.replays().isEmpty()) {
      Trees.delete(dir);
    }
    return run.replays();
  }

  /**
   * Starts busy processes, which end with the process namespace. Each has a session of its own, as
   * each etcd has, because the kernel may share the cores out by session.
   */
  private static void overload(int perCore) {
    for (int i = 0; i < perCore * Runtime.getRuntime().availableProcessors(); i++) {
      Commands.start(List.of("setsid", "sh", "-c", "while :; do :; done"));
    }
  }

  private static void printPairs(Abilities abilities, PairLedger ledger, PrintStream out) {
    out.println();
    out.println(ledger.table(FaultCatalog.drawn()));
    Stream.concat(
            FaultCatalog.drawn().stream().flatMap(fault -> abilities.obstacle(fault).stream()),
            Stream.of(Factor.values())
                .flatMap(f ->
                    f.drawn().stream().flatMap(value -> abilities.obstacle(f, value).stream())))
        .forEach(obstacle -> out.println("not played on this machine: " + obstacle));
  }
}
