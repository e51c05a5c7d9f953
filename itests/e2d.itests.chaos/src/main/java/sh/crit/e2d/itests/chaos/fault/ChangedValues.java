package sh.crit.e2d.itests.chaos.fault;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.MoveLeaderRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Waits;

/** Members whose database has another value than that of the others. */
public final class ChangedValues {
  /** The key that every set-up has. */
  public static final String KEY = "balance";

  /** Its value. */
  public static final String RIGHT = "the-balance-is-100";

  static final String HEALING = "cluster.healing";

  private static final String WRONG = "the-balance-is-900";
  private static final Duration DEADLINE = Duration.ofSeconds(1);

  /** A node reads its configuration a few seconds after it has changed. */
  private static final int UNTIL_CONFIGURED_SECONDS = 4;

  /** The members compare their data a few seconds after one of them has started. */
  private static final Duration AFTER_FIRST_COMPARISONS = Duration.ofSeconds(45);

  private ChangedValues() {}

  static void follower(Scene scene) {
    ChaosNode victim = scene.follower();
    startChanged(scene, victim);
    scene.begun();
    healed(scene, victim, 120);
  }

  /** Healing is manual at first, because the member could otherwise be healed before it leads. */
  static void leader(Scene scene) {
    ChaosNode victim = scene.follower();
    healByHand(scene);
    startChanged(scene, victim);
    Waits.until(victim.name() + " to lead", () -> takesLead(scene, victim));
    scene.begun();
    scene.named(victim, "data_differs: ");
    if (scene.stage().setUp().has(Factor.BACKUPS)) {
      victim.order("snapshot");
    }
    allowHealing(scene, victim);
  }

  /** e2d would not hand the leadership to a member that it knows to be unhealthy. */
  static boolean takesLead(Scene scene, ChaosNode victim) {
    try {
      long id = victim.endpoint().status(DEADLINE).getHeader().getMemberId();
      MoveLeaderRequest move = MoveLeaderRequest.newBuilder().setTargetID(id).build();
      for (ChaosNode leader : ChaosCluster.leader(scene.others()).stream().toList()) {
        leader
            .endpoint()
            .call(c -> timed(MaintenanceGrpc.newBlockingStub(c), DEADLINE).moveLeader(move));
      }
      return ChaosCluster.leader(List.of(victim)).isPresent();
    } catch (StatusRuntimeException e) {
      return isAlarm(e);
    }
  }

  /** The value changes under a running etcd, and the comparison before a backup finds it. */
  static void running(Scene scene) {
    ChaosNode victim = scene.victim();
    change(scene, victim);
    scene.stage().clients().awaitWrite();
    scene.others().get(0).order("snapshot");
    scene.begun();
    healed(scene, victim, 120);
  }

  /** Nothing but the regular comparison finds the value. */
  static void unnoticed(Scene scene) {
    Waits.pass(AFTER_FIRST_COMPARISONS);
    ChaosNode victim = scene.victim();
    change(scene, victim);
    scene.begun();
    healed(scene, victim, 600);
  }

  /** Healing is manual at first, so that etcd's own check is the first to act. */
  static void alarm(Scene scene) {
    ChaosNode victim = scene.follower();
    healByHand(scene);
    startChanged(scene, victim);
    Waits.until("etcd's alarm", () -> write(scene).filter(ChangedValues::isAlarm).isPresent());
    allowHealing(scene, victim);
  }

  static void healByHand(Scene scene) {
    scene.cluster().set(HEALING, "manual");
    Waits.pass(scene.stage().bound(UNTIL_CONFIGURED_SECONDS));
  }

  private static void allowHealing(Scene scene, ChaosNode victim) {
    if (isSetAside(victim)) {
      scene.violate("e2d has acted while healing was manual");
    }
    scene.cluster().set(HEALING, "automatic");
    scene.begun();
    healed(scene, victim, 90);
  }

  private static void healed(Scene scene, ChaosNode victim, int seconds) {
    if (scene.within(seconds, "the changed data is set aside", () -> isSetAside(victim))) {
      scene.begun();
      scene.within(60, "the cluster takes writes", () -> write(scene).isEmpty());
    }
  }

  private static boolean isSetAside(ChaosNode victim) {
    Path aside = victim.files().aside();
    return Files.exists(aside)
        && Commands.attempt(List.of("grep", "-rqaF", WRONG, aside.toString())).exit() == 0;
  }

  /** Returns why a write has failed. */
  private static Optional<StatusRuntimeException> write(Scene scene) {
    try {
      scene.others().get(0).endpoint().put("probe", "", DEADLINE);
      return Optional.empty();
    } catch (StatusRuntimeException e) {
      return Optional.of(e);
    }
  }

  private static boolean isAlarm(StatusRuntimeException e) {
    return e.getStatus().getCode() == Status.Code.DATA_LOSS;
  }

  private static void startChanged(Scene scene, ChaosNode victim) {
    victim.stop();
    change(scene, victim);
    victim.run();
  }

  /** Changes one character in the file, in each copy of the page that holds the value. */
  private static void change(Scene scene, ChaosNode victim) {
    scene.excuses().justify(victim.name(), Excuses.DATA_DIFFERS);
    if (scene.stage().setUp().has(Factor.CHECKS)) {
      scene.excuses().explainOutage();
    }
    Path database = victim.files().database();
    String found = Commands.run(List.of(), "grep -aboF " + RIGHT + " " + database);
    try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
      for (String line : found.lines().toList()) {
        file.seek(Long.parseLong(line.substring(0, line.indexOf(':'))));
        file.writeBytes(WRONG);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
