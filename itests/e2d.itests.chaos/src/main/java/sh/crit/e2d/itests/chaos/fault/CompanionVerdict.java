package sh.crit.e2d.itests.chaos.fault;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.ChaosStore;
import sh.crit.e2d.itests.chaos.cluster.StatusAnswer;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Waits;

/** What companions have to do. Each method throws an IllegalStateException if they do not. */
public record CompanionVerdict(Stage stage) {
  /** The manual promises another recorder within about 45 seconds. */
  private static final int FAILOVER_SECONDS = 60;

  /** An owner warns of another cluster for 90 seconds after that has gone. */
  private static final int SETTLED_SECONDS = 120;

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final Duration ELECTION = Duration.ofSeconds(8);

  /** Each question starts a JVM. */
  private static final Duration BETWEEN_QUESTIONS = Duration.ofSeconds(3);

  /** Demands one recorder, healthy companions, and an export with all that the clients wrote. */
  public void afterRound() {
    awaitStored();
    for (ChaosNode companion : stage.cluster().appliances()) {
      await(
          SETTLED_SECONDS,
          "e2d health passes on " + companion.name(),
          () -> companion.e2d("health").exit() == 0);
    }
    ChaosNode recorder = awaitRecorder();
    // Until the health has passed, changes may have been stored apart.
    long revision = awaitStored();
    List<ChaosNode> all = stage.cluster().appliances();
    Export.by(all.get((int) (revision % all.size())))
        .compare(stage, revision, Optional.of(recorder.endpoint()));
    if (stage.setUp().has(Factor.FILES)) {
      new SavedFileVerdict(stage, recorder).afterRound();
    }
  }

  /** Lets the clients write, and returns their last revision when every store has it. */
  public long awaitStored() {
    return awaitStored(stage.cluster().stores());
  }

  long awaitStored(List<ChaosStore> stores) {
    stage.clients().awaitWrite();
    long revision = stage.clients().history().lastWritten();
    awaitStored(SETTLED_SECONDS, stores, stage.cluster().appliances(), revision);
    return revision;
  }

  private void awaitStored(
      int seconds, List<ChaosStore> stores, List<ChaosNode> asked, long revision) {
    for (ChaosStore store : stores) {
      String where = stage.cluster().stores().size() > 1 ? " in " + store.label() : "";
      String what = "revision " + revision + " is stored" + where;
      say(
          what,
          await(seconds, what, () -> Losses.isStored(stage.cluster(), store, asked, revision)));
    }
  }

  /** Demands that a write is stored, if this member takes one. */
  void duringFault(ChaosNode member, List<ChaosNode> asked) {
    try {
      Waits.within(ELECTION, member.endpoint()::serves);
      awaitStored(
          FAILOVER_SECONDS,
          stage.cluster().stores(),
          asked,
          member.endpoint().put("during", "a fault", ELECTION).getHeader().getRevision());
    } catch (StatusRuntimeException e) {
      stage.report().accept(member.name() + " takes no write, so there is nothing to record");
    }
  }

  /** Waits until exactly one companion says that it records. */
  ChaosNode awaitRecorder() {
    List<ChaosNode> recorders = new ArrayList<>();
    await(
        FAILOVER_SECONDS,
        "exactly one companion records",
        () -> {
          recorders.clear();
          stage.cluster().appliances().stream()
              .filter(node -> StatusAnswer.of(node, PATIENCE).records())
              .forEach(recorders::add);
          return recorders.size() == 1;
        });
    return recorders.get(0);
  }

  /** Demands that {@code e2d health} fails because of the backups. */
  void awaitUnhealthy(ChaosNode companion) {
    Pattern failed = Pattern.compile("\"backup\",\\s*\"passed\": false");
    String what = "e2d health fails on " + companion.name();
    say(
        what,
        await(
            SETTLED_SECONDS,
            what,
            () -> failed.matcher(companion.e2d("health", "-o", "json").output()).find()));
  }

  /** Demands that {@code e2d health} fails on any companion. */
  void awaitAnyUnhealthy() {
    String what = "e2d health fails on a companion";
    List<ChaosNode> all = stage.cluster().appliances();
    say(
        what,
        await(
            SETTLED_SECONDS,
            what,
            () -> all.stream().anyMatch(node -> node.e2d("health").exit() != 0)));
  }

  /** Demands a backup that was begun after a time. */
  void awaitBackup(ChaosNode companion, Instant since) {
    Pattern time = Pattern.compile("\"time\": \"(.+?)\"");
    String what = "a new backup is listed";
    say(
        what,
        await(
            SETTLED_SECONDS,
            what,
            () ->
                time.matcher(companion.e2d("snapshot", "list", "-o", "json").output())
                    .results()
                    .anyMatch(found -> Instant.parse(found.group(1)).isAfter(since))));
  }

  Duration await(int seconds, String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (Waits.since(start).compareTo(stage.bound(seconds)) > 0) {
        throw new IllegalStateException(
            "not within " + stage.bound(seconds).toSeconds() + " s: " + what);
      }
      Waits.pass(BETWEEN_QUESTIONS);
    }
    return Waits.since(start);
  }

  void say(String what, Duration took) {
    stage.report().accept(what + " after " + Waits.seconds(took));
  }
}
