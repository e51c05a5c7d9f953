package sh.crit.e2d.itests.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.itests.build.Script.Outcome;

class AddEtcdTest {

  /** The Dockerfile tells by the missing etcd 3.6 that an archive must not be deployed. */
  @Test
  void aQuickBuildKeepsNoEtcdOfAFullOne(@TempDir Path directory) throws Exception {
    Path appliance = directory.resolve("appliance");
    Script.executable(appliance.resolve("etcd/etcd"));
    Script.executable(appliance.resolve("etcd/3.6/etcd"));
    Outcome run =
        new Script(directory)
            .run("distribution/src/build/add-etcd", appliance.toString(), "3.6.1", "3.5.1", "true");
    assertEquals(0, run.code(), run.err());
    assertFalse(Files.exists(appliance.resolve("etcd/3.6")));
    assertTrue(Files.exists(appliance.resolve("etcd/etcd")));
  }
}
