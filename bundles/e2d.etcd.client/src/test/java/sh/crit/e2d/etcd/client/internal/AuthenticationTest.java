package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Feed;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;
import sh.crit.e2d.internal.etcd.client.EtcdLock;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.transport.EtcdUser;

/** An etcd with users and roles is managed like any other. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class AuthenticationTest {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final String ROOT = "--user=root:secret";

  @TempDir Path dir;
  private RealEtcd etcd;

  @BeforeEach
  void enableAuthentication() {
    etcd = new RealEtcd("a", dir, "http").foundAlone().awaitServing();
    etcd.etcdctl("user", "add", "root:secret");
    etcd.etcdctl("user", "add", "guest:secret");
    etcd.etcdctl("auth", "enable");
  }

  @AfterEach
  void endProcesses() {
    etcd.kill();
  }

  private static EtcdClient client(String name, String password) {
    return new EtcdClient(
        PemFiles.NONE,
        new EtcdUser(name, password),
        List.of(),
        Optional.empty(),
        () -> 0,
        Optional.empty(),
        PemFiles.NONE);
  }

  @Test
  void everythingIsDoneAsTheUserAlsoAfterARestart() throws Exception {
    List<String> endpoints = List.of(etcd.clientUrl);
    try (EtcdClient client = client("root", "secret")) {
      assertEquals(1, client.cluster().read(endpoints, TIME).members().size());

      // A restarted etcd has forgotten all tokens.
      etcd.stop();
      etcd.foundAlone().awaitServing();
      try (Snapshot snapshot = client.content().snapshot(etcd.clientUrl, TIME)) {
        assertEquals(
            snapshot.bytes().orElseThrow(), snapshot.stream().readAllBytes().length, "complete");
      }
      etcd.stop();
      etcd.foundAlone().awaitServing();
      try (Feed feed = client.changes().watch(etcd.clientUrl, 1, TIME)) {
        etcd.etcdctl("put", "key", "value", ROOT);
        assertEquals(2, feed.next(TIME).orElseThrow().number());
      }
      etcd.stop();
      etcd.foundAlone().awaitServing();
      client.cluster().defragment(etcd.clientUrl, TIME);
      EtcdLock.Answer lock = client.lock(TestClients::owner).take(endpoints, "test", TIME, TIME);
      assertTrue(lock instanceof EtcdLock.Answer.Taken, lock.toString());
      String peer = "http://127.0.0.1:" + FreePorts.next();
      assertTrue(client.cluster().addLearner(endpoints, peer, TIME).learner());
    }
  }

  /** A member without a quorum gives nobody a token. */
  @Test
  void othersAreAskedWhenAMemberIsCutOff() throws Exception {
    RealEtcd cutOff = new RealEtcd("b", dir, "http");
    RealEtcd gone = new RealEtcd("c", dir, "http");
    try (cutOff;
        gone;
        EtcdClient client = client("root", "secret")) {
      String both = cutOff.initialMember() + "," + gone.initialMember();
      cutOff.start("new", both, RealEtcd.STEADY);
      gone.start("new", both, RealEtcd.STEADY).awaitServing();
      cutOff.awaitServing();
      cutOff.etcdctl("user", "add", "root:secret");
      cutOff.etcdctl("auth", "enable");
      gone.kill();

      List<String> endpoints = List.of(cutOff.clientUrl, etcd.clientUrl);
      await().atMost(TIME).until(() -> !answers(client, cutOff));
      // Less than the 15 s after which etcd itself would give up the login.
      assertEquals(
          etcd.clientUrl, client.cluster().read(endpoints, Duration.ofSeconds(10)).endpoint());
    }
  }

  private static boolean answers(EtcdClient client, RealEtcd etcd) {
    try {
      return client.cluster().read(List.of(etcd.clientUrl), Duration.ofSeconds(1)).voters() > 0;
    } catch (E2dException e) {
      return false;
    }
  }

  @Test
  void aRefusalNamesTheRemedy() {
    assertRefused(client("", ""), "set etcd.user and etcd.password");
    assertRefused(client("guest", "secret"), "run etcdctl user grant-role guest root");
    assertRefused(client("root", "guessed"), "correct etcd.user and etcd.password");
  }

  @Test
  void aMemberTellsTheVersionOfUsersThatItsFileHas() throws Exception {
    try (EtcdClient root = client("root", "secret");
        EtcdClient nobody = client("", "")) {
      if (root.cluster().status(etcd.clientUrl, TIME).version().startsWith("3.4.")) {
        assertEquals(0, root.content().askAuthVersion(etcd.clientUrl, TIME), "3.4 cannot tell");
        return;
      }
      await().atMost(TIME).until(() -> root.content().askAuthVersion(etcd.clientUrl, TIME) > 0);
      long enabled = root.content().askAuthVersion(etcd.clientUrl, TIME);
      Path file = etcd.dataDir.resolve("member/snap/db");
      await().atMost(TIME).until(() -> root.content().authVersion(file) == enabled);
      E2dException refusal =
          assertThrows(
              E2dException.class, () -> nobody.content().askAuthVersion(etcd.clientUrl, TIME));
      assertEquals(ErrorCode.PRECONDITION_FAILED, refusal.code());

      etcd.etcdctl("auth", "disable", ROOT);
      assertEquals(enabled + 1, nobody.content().askAuthVersion(etcd.clientUrl, TIME));
    }
  }

  /** The question would end a member with etcd 3.4, which one that has never started may have. */
  @Test
  void aClusterThatMayHaveAnOldMemberIsNotAskedForItsUsers() throws Exception {
    try (RealEtcd b = new RealEtcd("b", dir, "http");
        RealEtcd c = new RealEtcd("c", dir, "http");
        RealEtcd absent = new RealEtcd("d", dir, "http");
        EtcdClient client = client("", "")) {
      String all = String.join(",", b.initialMember(), c.initialMember(), absent.initialMember());
      b.start("new", all);
      c.start("new", all).awaitSettled();
      assumeTrue(client.cluster().status(c.clientUrl, TIME).version().startsWith("3.5."));
      assertEquals(0, client.content().askAuthVersion(c.clientUrl, TIME));
    }
  }

  private EtcdClient rootClient(Path file) {
    RootUser root = new RootUser(file, etcd.clientUrl);
    return new EtcdClient(
        PemFiles.NONE,
        root.user(),
        List.of(),
        Optional.empty(),
        () -> 0,
        Optional.of(root),
        PemFiles.NONE);
  }

  @Test
  void theFirstReadingEnablesAuthenticationWithOrWithoutAUserRoot() throws Exception {
    etcd.etcdctl("auth", "disable", ROOT);
    for (String password : List.of("of an existing user", "of a new user ")) {
      try (EtcdClient client = rootClient(Files.writeString(dir.resolve("pw"), password + "\n"));
          EtcdClient stranger = client("", "")) {
        client.cluster().read(List.of(etcd.clientUrl), TIME);
        assertThrows(
            E2dException.class, () -> stranger.cluster().read(List.of(etcd.clientUrl), TIME));
      }
      etcd.etcdctl("auth", "disable", "--user=root:" + password);
      etcd.etcdctl("user", "delete", "root");
    }
  }

  @Test
  void theFileAndEtcdMayChangeTheirPasswordsInAnyOrder() throws Exception {
    List<String> endpoints = List.of(etcd.clientUrl);
    Path file = Files.writeString(dir.resolve("pw"), "wrong");
    try (EtcdClient client = rootClient(file)) {
      E2dException refusal =
          assertThrows(E2dException.class, () -> client.cluster().read(endpoints, TIME));
      assertTrue(refusal.getMessage().contains("etcd.rootPasswordFile"), refusal.getMessage());
      Files.writeString(file, "secret");
      client.cluster().read(endpoints, TIME);
      assertEquals(List.of(), client.warnings());

      Files.writeString(file, "next");
      changePassword("secret");
      client.cluster().read(endpoints, TIME);
      assertTrue(client.warnings().get(0).contains("etcd still has the old password"));
      changePassword("next");
      client.cluster().read(endpoints, TIME);
      assertEquals(List.of(), client.warnings());

      Files.delete(file);
      client.cluster().read(endpoints, TIME);
      assertTrue(client.warnings().get(0).contains("No such file"));
    }
  }

  @Test
  void aLoginThatTakesLongerThanAnyCallSucceedsInTheEnd() throws Exception {
    etcd.stop();
    etcd.start("new", etcd.initialMember(), "--bcrypt-cost=12").awaitServing();
    changePassword("slow");
    try (EtcdClient client = rootClient(Files.writeString(dir.resolve("pw"), "slow"))) {
      await()
          .atMost(TIME.multipliedBy(3))
          .ignoreException(E2dException.class)
          .until(() -> client.cluster().status(etcd.clientUrl, Duration.ofMillis(150)).term() > 0);
    }
  }

  /** This also ends all tokens. */
  private void changePassword(String password) {
    etcd.etcdctl("auth", "disable", ROOT);
    etcd.etcdctl("user", "delete", "root");
    etcd.etcdctl("user", "add", "root:" + password);
    etcd.etcdctl("user", "grant-role", "root", "root");
    etcd.etcdctl("auth", "enable");
  }

  private void assertRefused(EtcdClient client, String remedy) {
    try (client) {
      for (int call = 0; call < 2; call++) {
        E2dException refusal =
            assertThrows(
                E2dException.class, () -> client.cluster().defragment(etcd.clientUrl, TIME));
        assertEquals(ErrorCode.FAILED, refusal.code());
        assertTrue(refusal.getMessage().contains(remedy), refusal.getMessage());
        assertEquals(1, refusal.getMessage().lines().count());
      }
    }
  }
}
