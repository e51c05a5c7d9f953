package sh.crit.e2d.etcd.supervisor.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.etcd.process.EtcdLaunch;

/** The check itests/checks/adoption does the same with other versions of etcd. */
class AdoptionTest {
  @ParameterizedTest
  @CsvSource({
    "3.4.0, 3.5.30, true, false",
    "3.4.0, 3.6.1, true, true",
    "3.5.0, 3.5.30, false, false",
    "3.0.0, 3.5.30, false, false",
    "'', 3.5.30, false, false"
  })
  void onlyAnotherMinorVersionNeedsAPlan(
      String data, String etcd, boolean planned, boolean impossible) {
    AdoptionPlan plan = new AdoptionPlan(data, etcd, 1, List.of());

    assertEquals(planned, !plan.effects().isEmpty());
    assertEquals(impossible, plan.skipsVersion());
  }

  @Test
  void foreignDataAboveTheQuotaStartsOnlyAfterAConfirmation(@TempDir Path dir) throws Exception {
    TestNode node = new TestNode("a", dir);
    try {
      node.serving().stop(TestNode.TIMEOUT);
      node.flags = new ArrayList<>(node.flags);
      node.flags.add("--quota-backend-bytes=1000");
      EtcdSupervisor supervisor = node.supervisor();
      assertEquals(List.of(), supervisor.binaryManager().adoptionPlan(), "e2d has run this data");
      assertFalse(supervisor.binaryManager().keepsHistory());

      Files.move(node.files.home(), dir.resolve("forgotten"));
      EtcdLaunch restart = node.launch(EtcdLaunch.Mode.RESTART);
      supervisor.binaryManager().confirmAdoption(List.of("another plan"));
      E2dException refusal = assertThrows(E2dException.class, () -> supervisor.start(restart));
      assertEquals(WaitingState.ADOPTION.code(), refusal.operation());

      supervisor.binaryManager().confirmAdoption(supervisor.binaryManager().adoptionPlan());
      supervisor.start(restart);
      node.awaitServing();
      assertEquals("OK\n", node.etcdctl("put", "key", "value"));
      assertEquals(List.of(), supervisor.binaryManager().difference().wanted());
      String[] arguments =
          ProcessHandle.of(supervisor.state().pid()).orElseThrow().info().arguments().orElseThrow();
      assertFalse(String.join(" ", arguments).contains("auto-compaction"));
      assertTrue(supervisor.binaryManager().keepsHistory());
    } finally {
      node.close();
    }
  }
}
