package sh.crit.e2d.itests.chaos.fault;

import static sh.crit.e2d.itests.harness.EtcdConnection.timed;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import sh.crit.e2d.itests.chaos.cluster.ChaosCluster;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;
import sh.crit.e2d.itests.chaos.cluster.StatusAnswer;
import sh.crit.e2d.itests.chaos.plan.Factor;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Clientele;

/** The databases get much free space, and the maintenance window decides what e2d does about it. */
public final class Fragmentation {
  private static final int MIB = 1 << 20;

  /** e2d defragments when 64 MiB and half of the file are free, or when 200 MiB are. */
  private static final long MIN_MIB = 70;

  private static final long MAX_MIB = 220;
  private static final int COMMITS = 3;
  private static final int DONE_SECONDS = 180;
  private static final Duration LONG_ENOUGH_TO_BEGIN = Duration.ofSeconds(45);
  private static final Duration FIRST_CHECK = Duration.ofSeconds(20);
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private Fragmentation() {}

  /**
   * Sets a window that stays open or closed for ten hours. Read as UTC, it would be the reverse.
   */
  public static void setWindow(ChaosCluster cluster, boolean open) {
    ZoneOffset zone = ZoneOffset.ofHours(12);
    LocalTime start = LocalTime.now(zone).plusHours(open ? -2 : 10);
    cluster.set("etcd.maintenanceWindow", "%tR-%tR %s".formatted(start, start.plusHours(12), zone));
  }

  static void play(Scene scene) {
    ChaosCluster cluster = scene.cluster();
    String window = scene.stage().setUp().get(Factor.WINDOW);
    restartAppliances(scene);
    long limit = fragment(scene);
    if (window.equals("closed")) {
      requireUntouched(scene, limit, "outside the window");
      setWindow(cluster, true);
      scene.atEnd(() -> setWindow(cluster, false));
    } else if (window.equals("none") && scene.stage().hasCompanions()) {
      cluster.appliances().get(0).e2d("defrag", "--all");
      requireUntouched(scene, limit, "without a window or a confirmation");
      Ordered.defrag(scene);
    } else if (window.equals("none") && scene.members().size() == 1) {
      requireUntouched(scene, limit, "as the only member, far below its quota");
      Ordered.defrag(scene);
    }
    scene.begun();
    scene.within(
        DONE_SECONDS,
        "all members are defragmented",
        () -> scene.members().stream().allMatch(member -> isSmaller(member, limit)));
  }

  /** Ends the long pauses that e2d makes after a defragmentation or a change of members. */
  private static void restartAppliances(Scene scene) {
    for (ChaosNode node : scene.cluster().appliances()) {
      scene.excuses().mute(node.name());
      node.killJvm();
      Waits.until(node.name() + " to stop", () -> !node.isOn());
      node.run();
      if (scene.members().contains(node)) {
        Waits.until(
            node.name() + " to run",
            () -> StatusAnswer.of(node, PATIENCE).state().equals("running"));
      }
    }
    // A node that finds free space at its first check takes its member for a new one, and waits.
    Waits.pass(FIRST_CHECK);
  }

  /** Returns a file size below which only a defragmentation brings a member. */
  private static long fragment(Scene scene) {
    EtcdConnection etcd = scene.currentLeader().endpoint();
    long inUse = etcd.status(PATIENCE).getDbSizeInUse();
    long mebibytes = Math.min(MAX_MIB, MIN_MIB + inUse / MIB);
    String value = "v".repeat(MIB);
    for (long i = 0; i < mebibytes; i++) {
      etcd.put("garbage", value, PATIENCE);
    }
    Clientele clients = scene.stage().clients();
    clients.awaitWrite();
    CompactionRequest request =
        CompactionRequest.newBuilder()
            .setRevision(clients.history().lastWritten())
            .setPhysical(true)
            .build();
    clients.checkWatch();
    etcd.call(c -> timed(KVGrpc.newBlockingStub(c), PATIENCE).compact(request));
    // etcd counts the free pages only after further commits, which silent clients do not cause.
    for (int i = 0; i < COMMITS; i++) {
      Waits.pass(Duration.ofSeconds(1));
      clients.awaitWrite();
    }
    return inUse + mebibytes * MIB / 2;
  }

  private static void requireUntouched(Scene scene, long limit, String when) {
    Waits.pass(LONG_ENOUGH_TO_BEGIN);
    scene.members().stream()
        .filter(member -> isSmaller(member, limit))
        .forEach(member -> scene.violate(member.name() + " was defragmented " + when));
  }

  private static boolean isSmaller(ChaosNode member, long limit) {
    try {
      return member.endpoint().status(PATIENCE).getDbSize() < limit;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
