package sh.crit.e2d.db.internal.etcd;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.E2dbConfig;
import sh.crit.e2d.db.testing.RealCluster;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.net.TestPki;

@Tag("long")
class LearnedMembersTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("a");

  @TempDir Path dir;

  private static Etcd connect(RealEtcd member) {
    return new Etcd(E2dbConfig.of(member.clientUrl).withTimeout(Duration.ofMinutes(2)));
  }

  @Test
  void oneMemberIsEnoughToFindTheOthers() {
    try (RealCluster cluster = new RealCluster(dir)) {
      RealEtcd leader = cluster.leader();
      try (Etcd etcd = learned(() -> connect(leader), 3)) {
        leader.kill();

        assertTrue(etcd.revision(KEY) > 0);
      }
    }
  }

  /** Without TLS, whoever answers there would get it. */
  @Test
  void aPasswordIsOnlySentToTheGivenMembers() {
    try (RealCluster cluster = new RealCluster(dir);
        Etcd etcd =
            new Etcd(E2dbConfig.of(cluster.leader().clientUrl).withUser("program", "secret"))) {
      new LearnedMembers(etcd, etcd.channels(), true).refresh();

      assertEquals(1, etcd.channels().count());
    }
  }

  @Test
  void aUserWithFewRightsLearnsMembersWithTls() throws Exception {
    TestPki pki = new TestPki(dir);
    pki.issue("server", TestPki.Form.PKCS8_EC);
    try (RealEtcd member = new RealEtcd("a", dir, "https")) {
      String urls = member.clientUrl + ",https://127.0.0.1:" + FreePorts.next();
      member
          .with("--listen-client-urls=" + urls)
          .with("--advertise-client-urls=" + urls)
          .with("--cert-file=" + pki.cert("server"))
          .with("--key-file=" + pki.key("server"))
          .foundAlone()
          .awaitServing();
      String ca = "--cacert=" + pki.caCert;
      member.etcdctl(ca, "user", "add", "root:secret");
      member.etcdctl(ca, "user", "add", "program:secret");
      member.etcdctl(ca, "auth", "enable");
      E2dbConfig config =
          E2dbConfig.of(member.clientUrl)
              .withTls(new E2dbConfig.Tls(pki.caCert, Optional.empty(), Optional.empty()))
              .withUser("program", "secret");
      try (Etcd etcd = learned(() -> new Etcd(config), 2)) {
        assertEquals(2, etcd.channels().count());
      }
    }
  }

  /** A cluster that changes to TLS is reached by both. */
  @Test
  void endpointsWithAndWithoutTlsAreUsedTogether() throws Exception {
    E2dbConfig.Tls tls =
        new E2dbConfig.Tls(new TestPki(dir).caCert, Optional.empty(), Optional.empty());
    try (RealEtcd member = new RealEtcd("a", dir, "http")) {
      member.found().awaitServing();
      String secured = member.clientUrl.replace("http:", "https:");
      try (Etcd etcd = new Etcd(E2dbConfig.of(secured, member.clientUrl).withTls(tls))) {
        assertTrue(etcd.revision(KEY) > 0);
      }
    }
  }

  /** Many clusters tell {@code localhost}, where a program may find another etcd, or none. */
  @Test
  void anUrlThatLeadsElsewhereIsNotUsed() {
    try (RealEtcd other = new RealEtcd("other", dir, "http");
        RealEtcd own = new RealEtcd("own", dir, "http")) {
      other.start("new", other.initialMember()).awaitServing();
      own.with("--advertise-client-urls=" + other.clientUrl)
          .start("new", own.initialMember())
          .awaitServing();
      try (Etcd etcd = connect(own)) {
        new LearnedMembers(etcd, etcd.channels(), true).refresh();

        assertEquals(1, etcd.channels().count());
      }
    }
  }

  /** A client whose first look found all; on a busy machine a member may answer one too late. */
  private static Etcd learned(Supplier<Etcd> clients, int members) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(
            clients::get,
            etcd -> {
              new LearnedMembers(etcd, etcd.channels(), true).refresh();
              boolean all = etcd.channels().count() == members;
              if (!all) {
                etcd.close();
              }
              return all;
            });
  }
}
