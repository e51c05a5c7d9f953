package sh.crit.e2d.itests.chaos.trial;

import io.grpc.StatusRuntimeException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.chaos.plan.Covering;
import sh.crit.e2d.itests.chaos.plan.PairLedger;
import sh.crit.e2d.itests.chaos.plan.Round;
import sh.crit.e2d.itests.chaos.plan.SetUp;
import sh.crit.e2d.itests.harness.Trees;
import sh.crit.e2d.itests.harness.Waits;

/** One run of the tool: it goes through set-ups and their rounds, and writes the report. */
public final class TrialRun {
  private static final int SHOWN = 8;

  private final Path home;
  private final Path dir;
  private final Abilities abilities;
  private final PairLedger ledger;
  private final int slack;
  private final PrintStream out;
  private final List<String> replays = new ArrayList<>();
  private long seed;
  private int setUps;

  /**
   * Creates it; nothing runs yet.
   *
   * @param home the unpacked appliance
   * @param dir for the nodes' files; those of a set-up with a violation are kept
   * @param seed of the first round; each further one has the next number
   * @param slack the factor for all bounds of time
   */
  public TrialRun(
      Path home,
      Path dir,
      Abilities abilities,
      PairLedger ledger,
      long seed,
      int slack,
      PrintStream out) {
    this.home = home;
    this.dir = dir;
    this.abilities = abilities;
    this.ledger = ledger;
    this.seed = seed;
    this.slack = slack;
    this.out = out;
  }

  /** Plays each round once. After a violation, it goes on with a new cluster. */
  public void inOrder(SetUp setUp, List<Round> rounds) {
    Deque<Round> left = new ArrayDeque<>(rounds);
    while (!left.isEmpty()) {
      play(setUp, () -> Optional.ofNullable(left.poll()));
    }
  }

  /**
   * Begins the rounds that bring most for a time, of which no set-up gets more than half for its
   * rounds.
   */
  public void covering(Covering covering, Duration time) {
    long start = System.nanoTime();
    BooleanSupplier goesOn = () -> Waits.since(start).compareTo(time) < 0;
    while (goesOn.getAsBoolean() && !(ledger.isKept() && covering.isComplete())) {
      SetUp setUp = covering.nextSetUp();
      long bootstrapped = System.nanoTime();
      Duration share = time.dividedBy(2).plus(Installer.ageing(setUp));
      play(
          setUp,
          () ->
              goesOn.getAsBoolean() && Waits.since(bootstrapped).compareTo(share) < 0
                  ? covering.nextRound(setUp)
                  : Optional.empty());
    }
  }

  private void play(SetUp setUp, Supplier<Optional<Round>> rounds) {
    Optional<Round> first = rounds.get();
    if (first.isEmpty()) {
      return;
    }
    out.println("== " + setUp);
    int failures = replays.size();
    Path files = dir.resolve(Integer.toString(++setUps));
    Installer installer = new Installer(setUp, home, files, abilities);
    long start = System.nanoTime();
    try (ChaosCluster cluster = installer.machines()) {
      installer.start(cluster);
      out.println("    ready after " + Waits.seconds(Waits.since(start)));
      try (Trial trial =
          new Trial(setUp, installer, cluster, slack, line -> out.println("    " + line))) {
        Optional<Round> next = first;
        while (next.isPresent()) {
          next =
              passes(trial, setUp, next.get()) && trial.isAsSetUp()
                  ? rounds.get()
                  : Optional.empty();
        }
        out.println("  " + trial.totals());
      }
    } catch (IllegalStateException | StatusRuntimeException | UncheckedIOException e) {
      fail(setUp, first.get(), List.of("outside of a round: " + e));
    }
    if (replays.size() == failures) {
      Trees.delete(files);
    } else {
      Stream.of(ChaosStore.values()).forEach(store -> Trees.delete(files.resolve(store.folder())));
      out.println("  the logs are in " + files);
    }
  }

  private boolean passes(Trial trial, SetUp setUp, Round round) {
    out.printf("  %s, at %tT%n", round, LocalTime.now(ZoneOffset.UTC));
    long start = System.nanoTime();
    List<String> violations = trial.play(round, seed);
    if (violations.isEmpty()) {
      ledger.add(round, setUp, Waits.since(start));
    } else {
      fail(setUp, round, violations);
    }
    seed++;
    return violations.isEmpty();
  }

  private void fail(SetUp setUp, Round round, List<String> violations) {
    violations.stream()
        .distinct()
        .limit(SHOWN)
        .forEach(line -> out.println("    VIOLATION: " + line));
    String replay =
        "itests/chaos 0 --seed "
            + seed
            + " --play "
            + round
            + (setUp.special().isEmpty() ? "" : " --set " + String.join(",", setUp.special()))
            + (slack == 1 ? "" : " --slack " + slack);
    out.println("    replay: " + replay);
    replays.add(replay);
  }

  /** Returns a command for each round that had a violation. */
  public List<String> replays() {
    return List.copyOf(replays);
  }
}
