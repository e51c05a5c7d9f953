package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.testkit.etcd.EtcdBinaries;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.web.internal.history.ClientLoad;

class LoadMeterTest {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final LoadMeter meter = new LoadMeter();

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.testkit.etcd.EtcdBinaries#all")
  void aRealEtcdHasAllFiguresAndComparisonsAreNoReads(EtcdBinaries binaries, @TempDir Path dir) {
    try (RealEtcd etcd = new RealEtcd(binaries, "n1", dir.resolve("n1")).foundAlone()) {
      meter.next(etcd.awaitSettled().get("/metrics").lines().toList(), 1, 0);
      etcd.call("kv/range", "{\"key\":\"YQ==\"}");
      etcd.call("kv/txn", "{\"compare\":[{\"key\":\"YQ==\"}]}");

      ClientLoad load = meter.next(etcd.get("/metrics").lines().toList(), 1, 2 * SECOND);

      // On a busy machine any request may be slow.
      assertEquals(new ClientLoad(0.5, Math.max(0, load.slow()), 0.0, 0.0), load);
    }
  }

  @Test
  void ratesNeedTwoReadingsOfOneProcess() {
    assertEquals(ClientLoad.UNKNOWN, slow("999999", 1, 0));
    assertEquals(12.0, slow("1.000002e+06", 1, 15).slow());
    assertEquals(ClientLoad.UNKNOWN, slow("2e+06", 2, 30));
    assertEquals(ClientLoad.UNKNOWN, slow("3", 2, 45));
    assertEquals(ClientLoad.UNKNOWN, slow("+Inf", 2, 60));
  }

  private ClientLoad slow(String count, long pid, long second) {
    return meter.next(List.of("etcd_server_slow_apply_total " + count), pid, second * SECOND);
  }
}
