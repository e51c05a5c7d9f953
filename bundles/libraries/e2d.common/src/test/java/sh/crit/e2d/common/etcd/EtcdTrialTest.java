package sh.crit.e2d.common.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdTrialTest {
  private static final Path ETCD = Path.of(System.getProperty("e2d.etcd.dir"), "etcd");

  private static final EtcdTrial PLAIN = EtcdTrial.fitting(List.of());

  @ParameterizedTest
  @CsvSource({
    "--log-level=WARNING, unrecognized level",
    "--cipher-suites=FOO, unexpected TLS cipher suite",
    "--heartbeat-interval=900, should be at least as 5 times",
    "--auto-compaction-retention=1x, error parsing CompactionRetention",
    "--auth-token=foo, invalid auth options",
    "--no-such=1, not defined: -no-such",
    "--max-txn-ops=many, invalid value",
    "--max-txn-ops=0, too small",
    "--listen-metrics-urls=https://127.0.0.1:0, must be provided",
  })
  void tellsWhichValueEtcdRefuses(String flag, String why) throws Exception {
    String refusal = PLAIN.refusal(ETCD, List.of(flag)).orElseThrow();
    assertTrue(refusal.contains(why), refusal);
  }

  @Test
  void anEtcdThatCrashesWhileItGivesUpIsAskedAgain(@TempDir Path dir) throws Exception {
    Path crashesOnce =
        Files.writeString(
            dir.resolve("etcd"),
            """
            #!/bin/sh
            mkdir "$0.crashed" 2>/dev/null || exec '%s' "$@"
            echo 'panic: send on closed channel'
            exit 2
            """
                .formatted(ETCD));
    assertTrue(crashesOnce.toFile().setExecutable(true));
    String refusal = PLAIN.refusal(crashesOnce, List.of("--log-level=WARNING")).orElseThrow();
    assertTrue(refusal.contains("unrecognized level"), refusal);
  }

  @Test
  void certificatesThatAreNotIssuedYetAreNoWrongValue() throws Exception {
    List<String> flags = List.of("--listen-metrics-urls=https://127.0.0.1:0");
    assertEquals(Optional.empty(), EtcdTrial.fitting(flags).refusal(ETCD, flags));
    assertTrue(EtcdTrial.fitting(flags).refusal(ETCD, List.of("--auth-token=foo")).isPresent());
  }

  /** The port is that of the etcd whose flags are to change. */
  @Test
  void aPortInUseIsNoWrongValue() throws Exception {
    try (ServerSocket metrics = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> flags =
          List.of(
              "--quota-backend-bytes=8000000000",
              "--log-level=error",
              "--listen-metrics-urls=http://127.0.0.1:" + metrics.getLocalPort());
      assertEquals(Optional.empty(), PLAIN.refusal(ETCD, flags));
    }
  }
}
