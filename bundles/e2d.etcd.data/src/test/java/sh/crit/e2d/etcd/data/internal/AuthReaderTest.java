package sh.crit.e2d.etcd.data.internal;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

class AuthReaderTest {
  @TempDir Path dir;

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.testkit.etcd.EtcdBinaries#all")
  void everyChangeOfAccessShowsInTheFileOfARunningEtcd(EtcdBinaries binaries) throws Exception {
    Path database = dir.resolve("data/member/snap/db");
    try (RealEtcd etcd = new RealEtcd(binaries, "n1", dir.resolve("data"))) {
      etcd.foundAlone("--bcrypt-cost=4").awaitServing().put("key", new byte[1]);
      assertEquals(1, AuthReader.version(database));
      for (String command :
          List.of(
              "user add root:old",
              "role add root",
              "user grant-role root root",
              "role add r",
              "role grant-permission r read key",
              "role revoke-permission r key",
              "role delete r",
              "auth enable",
              "--user=root:old auth disable")) {
        expectChange(database, () -> etcd.etcdctl(command.split(" ", -1)));
      }
      expectChange(
          database,
          () -> etcd.call("auth/user/changepw", "{\"name\": \"root\", \"password\": \"new\"}"));
    }
  }

  @Test
  void aChangeBeforeARevisionIsAwaited() throws Exception {
    Path database = dir.resolve("data/member/snap/db");
    try (RealEtcd etcd = new RealEtcd(EtcdBinaries.provided(), "n1", dir.resolve("data"))) {
      etcd.foundAlone("--backend-batch-interval=500ms").awaitServing();
      for (int role = 1; role <= 2; role++) {
        etcd.call("auth/role/add", "{\"name\": \"r" + role + "\"}");
        etcd.put("key", new byte[1]);
        assertEquals(1 + 2 * role, AuthReader.versionAfter(database, 1 + role, 0));
      }
    }
  }

  private static void expectChange(Path database, Runnable change) throws E2dException {
    long before = AuthReader.version(database);
    change.run();
    await().until(() -> AuthReader.version(database) > before);
  }

  @Test
  void aMissingFileIsAnError() {
    assertThrows(E2dException.class, () -> AuthReader.version(dir.resolve("db")));
  }
}
