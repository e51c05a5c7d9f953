package sh.crit.e2d.etcd.internal.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.spi.etcd.EtcdStatistics;
import sh.crit.e2d.spi.etcd.EtcdStatistics.Reaction;
import sh.crit.e2d.testkit.etcd.RealEtcd;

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

      etcd.freeze();
      await().atMost(LONG).until(() -> asker.reaction(etcd.clientUrl, SHORT) == Reaction.SILENCE);
    }
  }
}
