package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.cluster.ClusterReading;
import sh.crit.e2d.internal.cluster.Member;
import sh.crit.e2d.internal.etcd.client.EtcdCluster.MemberStatus;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.transport.EtcdUser;

@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class EtcdClientTest {
  private static final Duration TIME = Duration.ofSeconds(15);

  @TempDir Path dir;
  private final List<RealEtcd> started = new ArrayList<>();
  private final EtcdClient client = new EtcdClient(new PemFiles("", "", ""));

  @AfterEach
  void endProcesses() {
    client.close();
    started.forEach(RealEtcd::kill);
  }

  private RealEtcd etcd(String name) {
    RealEtcd etcd = new RealEtcd(name, dir, "http");
    started.add(etcd);
    return etcd;
  }

  private RealEtcd single() {
    RealEtcd etcd = etcd("a");
    etcd.start("new", etcd.initialMember()).awaitServing();
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> read(etcd).leaderId() != 0);
    return etcd;
  }

  private ClusterReading read(RealEtcd etcd) throws E2dException {
    return client.cluster().read(List.of(etcd.clientUrl), TIME);
  }

  /** A node whose configuration is ahead of its etcd. */
  @Test
  void usesTheFallbackWhenNoNamedMemberIsReached() throws Exception {
    RealEtcd etcd = single();
    List<String> secured = List.of(etcd.clientUrl.replace("http:", "https:"));

    assertThrows(E2dException.class, () -> client.cluster().read(secured, TIME));
    try (EtcdClient node =
        new EtcdClient(
            PemFiles.NONE,
            new EtcdUser("", ""),
            List.of(etcd.clientUrl),
            Optional.empty(),
            () -> 0,
            Optional.empty(),
            PemFiles.NONE)) {
      assertEquals(etcd.clientUrl, node.cluster().read(secured, TIME).endpoint());
    }
  }

  @Test
  void readsAClusterOfOne() throws Exception {
    RealEtcd etcd = single();

    ClusterReading reading = read(etcd);
    MemberStatus status = client.cluster().status(etcd.clientUrl, TIME);

    assertEquals(1, reading.members().size());
    Member member = reading.members().get(0);
    assertEquals(
        new Member(member.id(), "a", List.of(etcd.peerUrl), List.of(etcd.clientUrl), false),
        member);
    assertEquals(member.id(), reading.leaderId());
    assertEquals(1, reading.revision());
    assertTrue(reading.term() >= 2);
    assertEquals(etcd.clientUrl, reading.endpoint());
    assertEquals(reading.clusterId(), status.clusterId());
    assertEquals(member.id(), status.memberId());
    assertEquals(member.id(), status.leaderId());
    assertEquals(reading.term(), status.term());
    assertTrue(status.index() > 0);
    assertTrue(status.dbSize() > 0);
    assertFalse(status.learner());
    assertTrue(status.version().startsWith("3."));
  }

  @Test
  void growsAndShrinks() throws Exception {
    RealEtcd a = single();
    RealEtcd b = etcd("b");
    List<String> endpoints = List.of(a.clientUrl);

    Member learner = client.cluster().addLearner(endpoints, b.peerUrl, TIME);
    assertTrue(learner.learner());
    assertFalse(learner.started());
    assertEquals(List.of(b.peerUrl), learner.peerUrls());
    assertTrue(client.cluster().known(a.clientUrl, TIME).contains(learner));
    assertCode(
        ErrorCode.REFUSED_FOR_NOW,
        () -> client.cluster().addLearner(endpoints, "http://127.0.0.9:1", TIME));
    assertCode(
        ErrorCode.PRECONDITION_FAILED,
        () -> client.cluster().addLearner(endpoints, b.peerUrl, TIME));
    assertCode(
        ErrorCode.REFUSED_FOR_NOW, () -> client.cluster().promote(endpoints, learner.id(), TIME));

    b.start("existing", a.initialMember() + "," + b.initialMember()).awaitServing();
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> client.cluster().status(b.clientUrl, TIME).learner() && knows(b, a));
    assertCode(ErrorCode.REFUSED_FOR_NOW, () -> client.cluster().read(List.of(b.clientUrl), TIME));
    assertEquals(
        a.clientUrl, client.cluster().read(List.of(b.clientUrl, a.clientUrl), TIME).endpoint());

    await().atMost(Duration.ofMinutes(2)).until(() -> promoted(endpoints, learner.id()));
    // The promoted member learns of it a moment after the leader has confirmed it.
    await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> read(b).voters() == 2);
    assertCode(
        ErrorCode.PRECONDITION_FAILED,
        () -> client.cluster().promote(endpoints, learner.id(), TIME));

    await().atMost(Duration.ofMinutes(2)).until(() -> removed(endpoints, learner.id()));
    assertEquals(1, read(a).members().size());
    assertCode(ErrorCode.NOT_FOUND, () -> client.cluster().remove(endpoints, learner.id(), TIME));
    assertCode(ErrorCode.NOT_FOUND, () -> client.cluster().promote(endpoints, learner.id(), TIME));
  }

  private boolean knows(RealEtcd member, RealEtcd leader) throws E2dException {
    return client.cluster().status(member.clientUrl, TIME).leaderId()
        == client.cluster().status(leader.clientUrl, TIME).memberId();
  }

  private boolean promoted(List<String> endpoints, long id) throws E2dException {
    return orRefused(() -> client.cluster().promote(endpoints, id, TIME));
  }

  private boolean removed(List<String> endpoints, long id) throws E2dException {
    return orRefused(() -> client.cluster().remove(endpoints, id, TIME));
  }

  private interface Change {
    void make() throws E2dException;
  }

  private static boolean orRefused(Change change) throws E2dException {
    try {
      change.make();
      return true;
    } catch (E2dException e) {
      if (e.code() == ErrorCode.REFUSED_FOR_NOW) {
        return false;
      }
      throw e;
    }
  }

  @Test
  void asksForADowngrade() throws Exception {
    assumeTrue(EtcdBinaries.provided().has("etcdutl"), "etcd 3.4 has no downgrades");
    List<String> endpoints = List.of(single().clientUrl);

    assertCode(ErrorCode.REFUSED_FOR_NOW, () -> client.cluster().downgrade(endpoints, "3.0", TIME));
    assertDoesNotThrow(
        () -> client.cluster().downgrade(endpoints, "", TIME), "there is none to end");
  }

  @Test
  @Timeout(300)
  void skipsADeadMemberAtOnceAndUsesItAgainLater() throws Exception {
    RealEtcd a = single();
    String dead = "http://127.0.0.1:" + FreePorts.next();
    read(a);

    Duration endless = Duration.ofHours(1);
    assertEquals(
        a.clientUrl, client.cluster().read(List.of(dead, a.clientUrl), endless).endpoint());
    assertCode(ErrorCode.UNREACHABLE, () -> client.cluster().status(dead, endless));

    a.kill();
    assertCode(ErrorCode.UNREACHABLE, () -> read(a));
    a.start("new", a.initialMember()).awaitServing();
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> read(a).members().size() == 1);
  }

  @Test
  @Timeout(180)
  void aHangingMemberCostsOnlyItsShareOfTheTime() throws Exception {
    RealEtcd a = single();
    try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + unresponsive.getLocalPort();
      Duration time = Duration.ofSeconds(10);

      assertEquals(a.clientUrl, client.cluster().read(List.of(url, a.clientUrl), time).endpoint());

      // If each of these got the whole time, the call would outlast the test.
      List<String> many = Collections.nCopies(100, url);
      assertCode(ErrorCode.UNREACHABLE, () -> client.cluster().read(many, Duration.ofSeconds(2)));
    }
  }

  @Test
  void aMinorityHasAStatusButNoQuorum() throws Exception {
    RealEtcd a = etcd("a");
    RealEtcd b = etcd("b");
    RealEtcd c = etcd("c");
    String all = a.initialMember() + "," + b.initialMember() + "," + c.initialMember();
    started.forEach(etcd -> etcd.start("new", all));
    started.forEach(RealEtcd::awaitServing);
    await().atMost(Duration.ofMinutes(2)).ignoreExceptions().until(() -> read(a).leaderId() != 0);
    assertEquals(3, read(a).voters());

    b.kill();
    c.kill();

    assertEquals(
        3, client.cluster().known(a.clientUrl, TIME).size(), "a local read needs no quorum");
    // Right after the loss the survivor may still consider a dead member the leader.
    assertCode(
        ErrorCode.NO_QUORUM,
        () -> client.cluster().read(List.of(a.clientUrl), Duration.ofSeconds(5)));
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> client.cluster().status(a.clientUrl, TIME).leaderId() == 0);
    assertCode(
        ErrorCode.NO_QUORUM, () -> client.cluster().read(List.of(b.clientUrl, a.clientUrl), TIME));
    assertCode(
        ErrorCode.NO_QUORUM,
        () -> client.cluster().addLearner(List.of(a.clientUrl), "http://127.0.0.9:1", TIME));
    assertNotEquals(0, client.cluster().status(a.clientUrl, TIME).term());
  }

  @Test
  void anInterruptEndsACall() throws Exception {
    try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + unresponsive.getLocalPort();
      List<E2dException> seen = new ArrayList<>();
      Thread caller =
          new Thread(() ->
              seen.add(
                  assertThrows(
                      E2dException.class,
                      () -> client.cluster().read(List.of(url, url), Duration.ofMinutes(5)))));
      caller.start();
      unresponsive.accept().close();
      unresponsive.accept();
      caller.interrupt();
      caller.join(TIME.toMillis());

      assertFalse(caller.isAlive());
      assertEquals(1, seen.size());
    }
  }

  @Test
  void aWrongUrlIsNamed() {
    E2dException refusal =
        assertThrows(E2dException.class, () -> client.cluster().read(List.of("127.0.0.1:1"), TIME));
    assertEquals(ErrorCode.BAD_CONFIGURATION, refusal.code());
    assertTrue(refusal.getMessage().contains("127.0.0.1:1"));
  }

  private static void assertCode(ErrorCode code, Executable call) {
    E2dException refusal = assertThrows(E2dException.class, call);
    assertEquals(code, refusal.code(), refusal.getMessage());
    assertEquals(1, refusal.getMessage().lines().count(), refusal.getMessage());
  }
}
