package sh.crit.e2d.itests.chaos.fault;

import java.util.Optional;
import java.util.function.Supplier;
import sh.crit.e2d.itests.chaos.cluster.ChaosNode;

/**
 * Orders of an operator at bad moments, through the commands of the package. A refused order is
 * reported as such, because a node may refuse.
 */
final class Ordered {
  private Ordered() {}

  /** An order after a fault, with the repair of both. */
  private record Order(String what, Supplier<Boolean> given, Runnable after) implements Fault {
    @Override
    public String begin() {
      return what + (given.get() ? "" : ", refused");
    }

    @Override
    public void end() {
      after.run();
    }
  }

  /** Its etcd is killed while the node is paused, so that it is not restarted. */
  static Fault pause(Fault.Scene scene) {
    ChaosNode victim = scene.victim();
    return new Order(
        victim.name() + " paused, then etcd killed",
        () -> {
          boolean done = victim.order("pause");
          victim.killEtcd();
          return done;
        },
        () -> victim.order("resume"));
  }

  /** It returns as another member, while a further one is killed. */
  static Fault leave(Fault.Scene scene) {
    ChaosNode victim = scene.victim();
    ChaosNode killed = Combined.another(scene, victim);
    return new Order(
        victim.name() + " leaves, " + killed.name() + " etcd killed",
        () -> {
          boolean done = victim.order("leave");
          killed.killEtcd();
          return done;
        },
        () -> victim.order("resume"));
  }

  /** The removed node is suspended, and must find out later. */
  static Fault remove(Fault.Scene scene) {
    ChaosNode victim = scene.victim();
    ChaosNode other = Combined.another(scene, victim);
    Optional<ProcessHandle> sleeper = victim.jvm();
    return new Order(
        victim.name() + " frozen and removed",
        () -> {
          sleeper.ifPresent(p -> victim.signal(p, "STOP"));
          return other.order("remove", victim.peerUrl());
        },
        () -> sleeper.filter(ProcessHandle::isAlive).ifPresent(p -> victim.signal(p, "CONT")));
  }

  /** One of the voters that could take over has just been killed. */
  static Fault moveLeader(Fault.Scene scene) {
    ChaosNode leader = scene.cluster().leader().orElseGet(scene::victim);
    ChaosNode killed = Combined.another(scene, leader);
    return new Order(
        leader.name() + " not to lead, " + killed.name() + " killed",
        () -> {
          killed.powerOff();
          return leader.order("move-leader");
        },
        killed::run);
  }

  /** Defragments all remaining members, while one is missing. */
  static Fault defrag(Fault.Scene scene) {
    ChaosNode killed = scene.victim();
    ChaosNode other = Combined.another(scene, killed);
    return new Order(
        killed.name() + " killed, others defragmented",
        () -> {
          killed.powerOff();
          return other.order("defrag", "--all");
        },
        killed::run);
  }
}
