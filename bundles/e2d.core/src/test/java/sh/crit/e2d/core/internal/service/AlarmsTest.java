package sh.crit.e2d.core.internal.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.core.internal.BenchEtcds.cluster;
import static sh.crit.e2d.core.internal.BenchEtcds.voter;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.core.internal.Observations;
import sh.crit.e2d.core.internal.OperationBench;
import sh.crit.e2d.internal.node.HealthChecksView;

/** If all members run but accept no writes, the cluster is not healthy. */
class AlarmsTest {
  private final OperationBench bench = new OperationBench();

  AlarmsTest() {
    bench.onDisk = Observations.intact(false);
    bench.running = true;
    bench.etcds.reading = Optional.of(cluster(voter(1)));
    bench.etcds.answering = Set.of(1L);
  }

  private HealthChecksView.Check check() {
    return bench.service().healthChecks().checks().stream()
        .filter(c -> c.name().equals("alarms"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void reportsAlarmsWithARemedy() {
    bench.etcds.problems =
        List.of(
            "memberID:1 alarm:NOSPACE ", "memberID:2 alarm:NOSPACE ", "memberID:1 alarm:CORRUPT ");

    assertTrue(bench.service().nodeStatus().has("alarm-nospace"));
    assertEquals("Unavailable", bench.service().healthChecks().assessment().condition());
    assertFalse(check().passed());
    List<String> warnings = bench.service().nodeStatus().warnings();
    assertEquals(1, warnings.stream().filter(w -> w.contains("etcdctl compact")).count());
    assertEquals(1, warnings.stream().filter(w -> w.contains("etcdctl alarm disarm")).count());
  }

  @Test
  void otherErrorsAreNotAlarms() {
    bench.etcds.problems = List.of("etcdserver: no leader");

    assertTrue(check().passed());
    assertEquals("no etcd alarm is known", check().detail());
  }
}
