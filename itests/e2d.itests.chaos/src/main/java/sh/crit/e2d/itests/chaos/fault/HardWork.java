package sh.crit.e2d.itests.chaos.fault;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import io.etcd.jetcd.api.DefragmentRequest;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Repeater;
import sh.crit.e2d.itests.harness.Waits;

/** Members that are healthy but have much to do. Nothing justifies an action against them. */
final class HardWork {
  private static final int WRITERS = 300;
  private static final String VALUE = "v".repeat(256);
  private static final Duration DEADLINE = Duration.ofSeconds(20);
  private static final Duration MAX = Duration.ofMinutes(10);

  /** Longer than an etcd that hangs may be silent. */
  private static final Duration SILENCE = Duration.ofSeconds(45);

  private HardWork() {}

  /** Each writer sends its next write as soon as it has the answer. */
  static void fullLoad(Scene scene) {
    AtomicLong writes = new AtomicLong();
    for (int i = 0; i < WRITERS; i++) {
      EtcdConnection member = scene.members().get(i % scene.members().size()).endpoint();
      String key = "load/" + i;
      scene.repeat(Duration.ofNanos(1), () -> writes.addAndGet(write(member, key)));
    }
    Waits.pass(SILENCE);
    scene.say(writes.get() / SILENCE.toSeconds() + " writes a second");
  }

  private static int write(EtcdConnection member, String key) {
    try {
      member.put(key, VALUE, DEADLINE);
      return 1;
    } catch (StatusRuntimeException e) {
      return 0;
    }
  }

  /** The database is loaded from a disk that reads slowly. */
  static void slowStart(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.silence(victim);
    victim.stop();
    Commands.run(List.of(), "dd iflag=nocache count=0 if=" + victim.files().database());
    throttled(
        scene,
        victim,
        "read_bps",
        () -> {
          victim.run();
          scene.within((int) MAX.toSeconds(), "it serves", victim.endpoint()::serves);
        });
  }

  /** Somebody defragments a member by hand, on a disk that writes slowly. It may stop leading. */
  static void slowDefragmentation(Scene scene) {
    ChaosNode victim = scene.victim();
    scene.excuses().justify(victim.name(), Excuses.UNHEALTHY_LEADER);
    scene.silence(victim);
    DefragmentRequest request = DefragmentRequest.getDefaultInstance();
    throttled(
        scene,
        victim,
        "write_bps",
        () ->
            victim
                .endpoint()
                .call(c -> timed(MaintenanceGrpc.newBlockingStub(c), MAX).defragment(request)));
  }

  private static void throttled(Scene scene, ChaosNode victim, String what, Runnable work) {
    long bytes = 1_000_000L * scene.stage().setUp().number(Factor.DATABASE);
    UnhealthyDisks.throttle(scene, victim, what, bytes / SILENCE.toSeconds());
    // The work may go through the database several times, and that would prove nothing more.
    scene.atEnd(new Repeater(SILENCE, MAX, () -> UnhealthyDisks.limit(victim, what, 0))::close);
    scene.begun();
    long start = System.nanoTime();
    work.run();
    Duration took = Waits.since(start);
    scene.say("the work took " + Waits.seconds(took));
    if (took.compareTo(SILENCE.multipliedBy(2).dividedBy(3)) < 0) {
      scene.violate("that was too fast to be mistaken for a hang");
    }
  }
}
