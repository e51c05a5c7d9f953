package sh.crit.e2d.etcd.client.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics;
import sh.crit.e2d.internal.etcd.client.EtcdStatistics.Reaction;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.transport.EtcdUser;

class ReactionTest {
  private static final Duration SHORT = Duration.ofMillis(500);
  private static final Duration LONG = Duration.ofSeconds(30);

  @Test
  void blamesOnlyAMemberThatIsConnectedAndSaysNothing(@TempDir Path dir) throws Exception {
    try (EtcdClient client = new EtcdClient(new PemFiles("", "", ""));
        RealEtcd etcd = new RealEtcd("a", dir, "http")) {
      EtcdStatistics asker = client.statistics();
      assertEquals(Reaction.UNKNOWN, asker.reaction(etcd.clientUrl, LONG), "nobody listens");

      etcd.foundAlone("--bcrypt-cost=4").awaitServing();
      assertEquals(Reaction.ANSWER, asker.reaction(etcd.clientUrl, LONG));
      assertEquals(Reaction.UNKNOWN, asker.reaction(etcd.clientUrl.replace("http", "https"), LONG));

      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("auth", "enable");
      assertEquals(Reaction.ANSWER, asker.reaction(etcd.clientUrl, LONG));

      assertEquals(Reaction.ANSWER, asker.lastingReaction(etcd.clientUrl, LONG));
      etcd.freeze();
      await().atMost(LONG).until(() -> asker.reaction(etcd.clientUrl, SHORT) == Reaction.SILENCE);
      await()
          .atMost(LONG)
          .until(() -> asker.lastingReaction(etcd.clientUrl, SHORT) == Reaction.STUCK);
    }
  }

  /** A defragmentation waits with all locks for a snapshot that nobody reads. */
  @Test
  void aRefusalDoesNotHideADeadlock(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd =
            new RealEtcd("a", dir, "http").foundAlone("--bcrypt-cost=4").awaitServing();
        EtcdClient client = asRoot();
        EtcdClient other = asRoot()) {
      for (int i = 0; i < 24; i++) {
        etcd.put("large" + i, new byte[1_000_000]);
      }
      etcd.etcdctl("user", "add", "root:secret");
      etcd.etcdctl("auth", "enable");
      try (Snapshot unread = other.content().snapshot(etcd.clientUrl, LONG)) {
        assertTrue(unread.stream().read() >= 0);
        assertTrue(unread.memberAnswers(LONG));
        await()
            .atMost(LONG)
            .until(() -> {
              try {
                client.cluster().defragment(etcd.clientUrl, SHORT);
                return false;
              } catch (E2dException e) {
                return client.statistics().reaction(etcd.clientUrl, SHORT) == Reaction.STUCK;
              }
            });
        assertFalse(unread.memberAnswers(SHORT));
      }
      await()
          .atMost(LONG)
          .until(() -> client.statistics().reaction(etcd.clientUrl, LONG) == Reaction.ANSWER);
    }
  }

  private static EtcdClient asRoot() {
    return new EtcdClient(
        PemFiles.NONE,
        new EtcdUser("root", "secret"),
        List.of(),
        Optional.empty(),
        () -> 0,
        Optional.empty(),
        PemFiles.NONE);
  }
}
