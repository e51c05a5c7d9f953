package sh.crit.e2d.db;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.db.testing.EtcdBackup;
import sh.crit.e2d.db.testing.SharedEtcd;
import sh.crit.e2d.db.watch.Watch;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;

/** A gRPC proxy keeps a transaction's connection open while the cluster is restored. */
@Tag("long")
class GrpcProxyTest {
  record Score(@Id int id, @Index int rank) {}

  @TempDir private Path dir;
  private RealEtcd etcd;
  private Process proxy;
  private E2dbConfig proxied;
  private E2db direct;

  @BeforeAll
  static void requireTheTool() {
    assumeTrue(EtcdBinaries.provided().has("etcdutl"), "etcd 3.4 has no etcdutl");
  }

  @BeforeEach
  void open() throws IOException {
    etcd = SharedEtcd.alone(dir);
    direct = E2db.connect(E2dbConfig.of(etcd.clientUrl));
    String address = "127.0.0.1:" + FreePorts.next();
    proxied = E2dbConfig.of("http://" + address).withFixedEndpoints();
    proxy =
        new ProcessBuilder(
                EtcdBinaries.provided().etcd().toString(),
                "grpc-proxy",
                "start",
                "--endpoints=" + etcd.clientUrl,
                "--listen-addr=" + address,
                "--advertise-client-url=",
                "--data-dir=" + dir.resolve("proxy"))
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("proxy.log").toFile())
            .start();
  }

  @AfterEach
  void close() {
    direct.close();
    proxy.destroyForcibly().onExit().join();
    etcd.close();
  }

  @Test
  void aNewClusterIdRepeatsTheTransaction() {
    assertEquals(2, attemptsToDeleteAcross(EtcdBackup::restoreAsE2d));
  }

  @Test
  void aBumpedRevisionRepeatsTheTransaction() {
    assertEquals(2, attemptsToDeleteAcross(EtcdBackup::restoreAsExport));
  }

  @Test
  void aLowerRevisionRepeatsTheTransaction() {
    assertEquals(2, attemptsToDeleteAcross(EtcdBackup::restore));
  }

  @Test
  void aLowerTermRepeatsTheTransaction() {
    restart();
    Consumer<EtcdBackup> restoreAndCatchUp =
        backup -> {
          backup.restore();
          etcd.putMany("/other", 10);
        };
    assertEquals(2, attemptsToDeleteAcross(restoreAndCatchUp));
  }

  @Test
  void aRestartDoesNotRepeatTheTransaction() {
    assertEquals(1, attemptsToDeleteAcross(backup -> restart()));
  }

  /** The proxy would merge their watches, and tell the later ones no cluster ID. */
  @Test
  void watchesOfOneTableAreNotReset() {
    awaitProxy();
    try (E2db db = E2db.connect(proxied)) {
      E2dbTable<Score> scores = db.table(Score.class);
      try (Watch<Score> first = scores.query().watch();
          Watch<Score> second = scores.query().watch()) {
        int id = 0;
        for (Watch<Score> watch : List.of(first, second)) {
          assertTrue(watch.next(Duration.ofMinutes(1)).orElseThrow().reset());
          scores.insert(new Score(++id, 1));
          assertFalse(watch.next(Duration.ofMinutes(1)).orElseThrow().reset());
        }
      }
    }
  }

  private int attemptsToDeleteAcross(Consumer<EtcdBackup> outage) {
    AtomicInteger attempts = new AtomicInteger();
    awaitProxy();
    try (E2db db = E2db.connect(proxied)) {
      E2dbTable<Score> scores = db.table(Score.class);
      for (int id = 1; id <= 20; id++) {
        scores.insert(new Score(id, id));
      }
      EtcdBackup backup = EtcdBackup.of(etcd);
      direct.table(Score.class).update(new Score(1, 1000));
      db.execute(tx -> {
        tx.in(scores).query().delete();
        if (attempts.incrementAndGet() == 1) {
          outage.accept(backup);
          awaitProxy();
        }
      });
      assertEquals(List.of(), scores.find(Score::rank, 1));
      assertEquals(0, db.reindex(scores));
    }
    return attempts.get();
  }

  private void restart() {
    etcd.kill();
    etcd.foundAlone().awaitServing();
  }

  /** Uses another client, because a failed request would reveal the outage. */
  private void awaitProxy() {
    try (E2db other = E2db.connect(proxied)) {
      await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(() -> other.revision() > 0);
    }
  }
}
