package sh.crit.e2d.etcd.data.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Clock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;

/** Whether anybody has used the data of a real single member. */
class UnusedMemberTest {
  @TempDir Path dir;

  static Stream<EtcdBinaries> versions() {
    return EtcdBinaries.all();
  }

  private boolean isUnused() {
    return new EtcdDataDirectory(new NodeFiles(dir.resolve("solo")), Clock.systemUTC()).isUnused();
  }

  @ParameterizedTest
  @MethodSource("versions")
  void lookingAtItIsNoUse(EtcdBinaries binaries) throws Exception {
    try (RealEtcd etcd = new RealEtcd(binaries, "solo", dir.resolve("solo"))) {
      etcd.foundAlone().awaitSettled();
      etcd.etcdctl("get", "any");
      etcd.etcdctl("alarm", "list");
      etcd.stop();
    }

    assertTrue(isUnused());
  }

  @ParameterizedTest
  @CsvSource({
    "put key value",
    "user add root:secret",
    "lease grant 600",
    "member add other --learner --peer-urls=http://127.0.0.1:1"
  })
  void eachChangeCountsEvenBeforeTheDatabaseHasIt(String command) throws Exception {
    try (RealEtcd etcd = new RealEtcd("solo", dir, "http")) {
      etcd.foundAlone("--backend-batch-interval=1h").awaitServing();
      etcd.etcdctl(command.split(" ", -1));
      etcd.kill();
    }

    assertFalse(isUnused());
  }

  @Test
  void missingDataProvesNothing() {
    assertFalse(isUnused());
  }
}
