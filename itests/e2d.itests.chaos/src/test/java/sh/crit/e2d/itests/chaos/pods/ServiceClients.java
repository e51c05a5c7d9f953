package sh.crit.e2d.itests.chaos.pods;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Access;
import sh.crit.e2d.itests.harness.EtcdConnection;
import sh.crit.e2d.itests.harness.Waits;
import sh.crit.e2d.itests.harness.history.Audit;
import sh.crit.e2d.itests.harness.history.Clientele;
import sh.crit.e2d.itests.harness.history.History;
import sh.crit.e2d.itests.harness.history.Load;

/** Clients that know only the Service. They hold a lock, write, watch, and observe the quorum. */
final class ServiceClients {
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final Duration LOOK = Duration.ofSeconds(2);

  /** Longer than etcd's own limit: 5 seconds and twice the election timeout. */
  private static final Duration DEADLINE = Duration.ofSeconds(26);

  /** An election fits into this time, but DNS does not forget an address in it. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(12);

  private final PlayedCluster cluster;
  private final Function<String, EtcdConnection> connect;
  private final List<EtcdConnection> connections;
  private final EtcdConnection observer;
  private final EtcdConnection auditor;
  private final Clientele lockAndWatch;
  private final History history;
  private Load load;
  private volatile long lastRead = System.nanoTime();
  private volatile List<Member> members = List.of();
  private volatile boolean running = true;
  private volatile boolean outage;

  /**
   * Takes the lock and starts all clients.
   *
   * @param connect opens a connection to an address
   */
  ServiceClients(
      PlayedCluster cluster, String serviceName, Function<String, EtcdConnection> connect) {
    this.cluster = cluster;
    this.connect = connect;
    String service = cluster.api.get(CORE + "/services/" + serviceName).text("spec.clusterIP");
    connections = Stream.generate(() -> connect.apply(service)).limit(Load.WRITERS).toList();
    observer = connect.apply(service);
    auditor = connect.apply(service);
    lockAndWatch = new Clientele(List.of(connect.apply(service)), true, LEASE);
    lockAndWatch.settle(auditor);
    history = lockAndWatch.history();
    load = new Load(history, connections, PAUSE, DEADLINE);
    lastRead = System.nanoTime();
    cluster.journal.aside(this::observe);
  }

  private void observe() {
    while (running) {
      if (!outage) {
        assertQuorum();
      }
      try {
        observer.get(Access.PREFIX, LOOK);
        lastRead = System.nanoTime();
        members = observer.members(LOOK).getMembersList();
      } catch (StatusRuntimeException e) {
        cluster.journal.say("a read has failed with " + e.getStatus().getCode());
      }
      Waits.pass(PAUSE);
    }
  }

  /** A majority of the voters must run, and must have answered a linearizable read. */
  private void assertQuorum() {
    assertTrue(Waits.since(lastRead).compareTo(MAX_SILENCE) < 0, "no quorum answers");
    List<String> voters =
        members.stream().filter(each -> !each.getIsLearner()).map(Member::getName).toList();
    long up =
        cluster.kubelet.pods().stream()
            .filter(pod -> pod.running() && voters.contains(pod.name))
            .count();
    assertTrue(voters.isEmpty() || up > voters.size() / 2, "only " + up + " of " + voters + " run");
  }

  /** Holds the writers back during work that ends the quorum. The lock may run out meanwhile. */
  void duringOutage(Runnable work) {
    load.close();
    lockAndWatch.checkWatch();
    outage = true;
    work.run();
    long end = System.nanoTime();
    cluster.journal.await("a read", () -> lastRead - end > 0);
    load = new Load(history, connections, PAUSE, DEADLINE);
    load.awaitWrite();
    if (lockAndWatch.hasLostLock(auditor)) {
      cluster.journal.say("the lease has run out");
    }
    lockAndWatch.settle(auditor);
    outage = false;
  }

  /** The same for work after which the cluster is restored, which must bring back every write. */
  void duringRestore(Runnable work) {
    duringOutage(() -> {
      lockAndWatch.expectLoss();
      work.run();
    });
    Audit.afterLoss(history, auditor, Long.MAX_VALUE);
  }

  /** Returns when some more writes have been acknowledged and watched. */
  void awaitWrites() {
    load.awaitWrite();
    lockAndWatch.checkWatch();
  }

  /** Checks the lock, and that the watch and each of these pods have all acknowledged writes. */
  void assertNothingLost(List<PlayedPod> pods) {
    awaitWrites();
    List<EtcdConnection> each = pods.stream().map(pod -> connect.apply(pod.address())).toList();
    Audit.of(history, each);
    each.forEach(EtcdConnection::close);
    assertFalse(lockAndWatch.hasLostLock(auditor), "the lock is lost");
    assertEquals(List.of(), history.violations());
    cluster.journal.requireNoFailure();
  }

  /** Returns the distinct errors of writes since the last outage. */
  Set<String> errors() {
    return load.failures();
  }

  long mostFailuresOfOneWriter() {
    return load.mostFailuresOfOneWriter();
  }

  /** Returns the members as they were at the last read. */
  List<Member> members() {
    return members;
  }

  StatusResponse status(PlayedPod pod) {
    try (EtcdConnection member = connect.apply(pod.address())) {
      return member.status(DEADLINE);
    }
  }

  void stop() {
    running = false;
    load.close();
    lockAndWatch.close();
    cluster.journal.say(
        history.written() + " writes, and " + history.withoutAnswer() + " others failed");
  }
}
