package sh.crit.e2d.etcd.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.testkit.etcd.RealEtcd;
import sh.crit.e2d.testkit.net.FreePorts;

class MetricsListenersTest {
  private static final Duration DEADLINE = Duration.ofSeconds(30);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | https://m:2379 | metrics=basic                                  | m:2379
          false | https://m:2379 | listen-client-http-urls=https://0.0.0.0:9      | 127.0.0.1:9 m:2379
          false | http://m:2379  | listen-metrics-urls=unix://file,http://[::]:9  | m:2379 [::1]:9
          true  | https://m:2379 | metrics=basic                                  | m:2379 127.0.0.1:2381 m:2383
          true  | https://m:4001 | listen-client-http-urls=https://10.0.0.1:9     | m:9 10.0.0.1:9 m:4001
          """)
  void listsTheLikelyOnesFirst(boolean companion, String url, String flag, String expected)
      throws E2dException {
    List<Endpoint> all = new MetricsListeners(List.of(flag), companion).of(Endpoint.parse(url));
    assertEquals(
        List.of(expected.split(" ")), all.stream().map(each -> each.target().toString()).toList());
  }

  @Test
  void readsOnlyTheMembersOwnMetricsWhenItsClientPortServesNoHttp(@TempDir Path dir)
      throws Exception {
    String http = "listen-client-http-urls=http://127.0.0.1:" + FreePorts.next();
    String metrics = "listen-metrics-urls=http://127.0.0.1:" + FreePorts.next();
    try (EtcdClient client = new EtcdClient(PemFiles.NONE);
        RealEtcd other = new RealEtcd("b", dir, "http").foundAlone().awaitServing();
        RealEtcd etcd = new RealEtcd("a", dir, "http")) {
      assumeFalse(
          client.cluster().status(other.clientUrl, DEADLINE).version().startsWith("3.4."),
          "early releases of etcd 3.4 have only one client port");
      etcd.foundAlone("--" + http, "--" + metrics).awaitServing();
      client.cluster().status(etcd.clientUrl, DEADLINE);
      assertEquals(List.of("etcd_server_has_leader 1"), read(client, etcd, http));
      assertEquals(List.of("etcd_server_has_leader 1"), read(client, etcd, metrics));

      String wrong = "listen-metrics-urls=" + other.clientUrl;
      String failure =
          assertThrows(E2dException.class, () -> read(client, etcd, wrong)).getMessage();
      assertTrue(failure.contains(etcd.clientUrl + "/metrics ("), failure);
      assertTrue(failure.endsWith("(they belong to another server)"), failure);
    }
  }

  private static List<String> read(EtcdClient client, RealEtcd etcd, String flag)
      throws E2dException {
    return client
        .statistics(() -> new MetricsListeners(List.of(flag), false))
        .metrics(etcd.clientUrl, List.of("etcd_server_has_leader"), DEADLINE);
  }
}
