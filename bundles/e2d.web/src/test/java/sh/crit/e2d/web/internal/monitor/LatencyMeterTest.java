package sh.crit.e2d.web.internal.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class LatencyMeterTest {
  private final LatencyMeter meter = new LatencyMeter();

  private static List<String> fsyncs(String upTo1, String upTo2, String all) {
    String name = "etcd_disk_wal_fsync_duration_seconds_bucket";
    return List.of(
        name + "{le=\"0.001\"} " + upTo1,
        name + "{le=\"0.002\"} " + upTo2,
        name + "{le=\"+Inf\"} " + all);
  }

  @Test
  void onlyWhatCameSinceTheLastReadingCounts() {
    assertEquals(0.99, meter.next(fsyncs("1e+06", "1e+06", "1e+06")).fsync());
    assertEquals(1.98, meter.next(fsyncs("1.00005e+06", "1.0001e+06", "1.0001e+06")).fsync());
    assertNull(meter.next(fsyncs("1.00005e+06", "1.0001e+06", "1.0001e+06")).fsync());
  }

  @Test
  void aRestartedEtcdCountsFromZeroAndTheLastBoundIsTheMost() {
    meter.next(fsyncs("100", "100", "100"));

    assertEquals(2.0, meter.next(fsyncs("0", "0", "3")).fsync());
  }

  @Test
  void roundTripsToAllMembersCountTogether() {
    String name = "etcd_network_peer_round_trip_time_seconds_bucket{To=";
    List<String> lines =
        List.of(
            name + "\"a\",le=\"0.1\"} 50",
            name + "\"a\",le=\"0.2\"} 50",
            name + "\"a\",le=\"+Inf\"} 50",
            name + "\"b\",le=\"0.1\"} 0",
            name + "\"b\",le=\"0.2\"} 50",
            name + "\"b\",le=\"+Inf\"} 50",
            name + "broken");

    assertEquals(new Latency(null, null, 198.0), meter.next(lines));
  }
}
