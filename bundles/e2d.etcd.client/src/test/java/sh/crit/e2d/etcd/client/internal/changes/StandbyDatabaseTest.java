package sh.crit.e2d.etcd.client.internal.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.etcd.client.internal.EtcdClient;
import sh.crit.e2d.etcd.client.internal.TestClients;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Change;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Delete;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Put;
import sh.crit.e2d.internal.etcd.client.EtcdChanges.Revision;
import sh.crit.e2d.internal.etcd.client.EtcdStandby;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.testkit.etcd.RealEtcd;

@Tag("long")
class StandbyDatabaseTest {

  @Test
  void aFullDatabaseIsCompactedAndShortLeasesLastLonger(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd = new RealEtcd("n1", dir, "http").foundAlone().awaitServing();
        EtcdClient client = TestClients.of(PemFiles.NONE)) {
      EtcdStandby standby = client.standby(Duration.ofSeconds(20));
      List<String> urls = List.of(etcd.clientUrl);
      Optional<EtcdStandby.Position> begin = Optional.of(new EtcdStandby.Position(1, 0));
      assertTrue(standby.setRole(etcd.clientUrl, standby.read(urls), "standby", begin));
      Put lock = new Put(Bytes.of("lock"), Bytes.of(""), 7, 0, 1);
      standby
          .mirror(etcd.clientUrl)
          .apply(
              standby.read(urls),
              List.of(new Revision(2, Instant.EPOCH, List.of(lock))),
              Map.of(7L, 3L));
      assertEquals(10, etcd.call("lease/timetolive", "{\"ID\":7}").get("grantedTTL").getAsLong());
      etcd.call("maintenance/alarm", "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}");
      long last = standby.read(urls).revision();

      standby.compact(etcd.clientUrl, last, true);
      standby.compact(etcd.clientUrl, last - 1, false);

      String old = "{\"key\":\"AA==\",\"revision\":" + (last - 1) + "}";
      AssertionError gone = assertThrows(AssertionError.class, () -> etcd.call("kv/range", old));
      assertTrue(gone.getMessage().contains("has been compacted"), gone.getMessage());
    }
  }

  @Test
  void aLeaseWithMoreKeysThanAMessageHoldsIsKept(@TempDir Path dir) throws Exception {
    try (RealEtcd etcd = new RealEtcd("n1", dir, "http").foundAlone().awaitServing();
        EtcdClient client = TestClients.of(PemFiles.NONE)) {
      EtcdStandby standby = client.standby(Duration.ofSeconds(20));
      List<String> urls = List.of(etcd.clientUrl);
      Optional<EtcdStandby.Position> begin = Optional.of(new EtcdStandby.Position(1, 0));
      assertTrue(standby.setRole(etcd.clientUrl, standby.read(urls), "standby", begin));
      EtcdStandby.Mirror mirror = standby.mirror(etcd.clientUrl);
      for (int i = 0; i < 12; i++) {
        Bytes key = Bytes.of(i == 0 || i == 11 ? "short" : i + "k".repeat(500_000));
        Change change = i == 11 ? new Delete(key) : new Put(key, Bytes.of(""), 7, 0, 1);
        Revision revision = new Revision(2L + i, Instant.EPOCH, List.of(change));
        mirror.apply(standby.read(urls), List.of(revision), Map.of(7L, 600L));
      }

      mirror.dropUnusedLeases(standby.read(urls));

      assertEquals(600, etcd.call("lease/timetolive", "{\"ID\":7}").get("grantedTTL").getAsLong());
    }
  }

  @Test
  void theShortestLeaseGrowsWithTheStandbyUpToAMinute() {
    assertEquals(10, StandbyLeases.minTtlSeconds(100, 100L << 20));
    assertEquals(30, StandbyLeases.minTtlSeconds(10_000, 0));
    assertEquals(26, StandbyLeases.minTtlSeconds(0, 2L << 30));
    assertEquals(60, StandbyLeases.minTtlSeconds(100_000, 8L << 30));
  }
}
