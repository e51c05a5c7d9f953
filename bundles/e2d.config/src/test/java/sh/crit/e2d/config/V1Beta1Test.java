package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.config.Loading.loaded;
import static sh.crit.e2d.config.Loading.problems;
import static sh.crit.e2d.config.Loading.valid;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import sh.crit.e2d.config.ValueTypes.Recovery;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

class V1Beta1Test {
  private static final String HEADER = "apiVersion: e2d.crit.sh/v1beta1\n";

  private static String converted(String document) throws Exception {
    return ConfigurationLoader.convert(new ConfigurationSource.StandardInput(document)).document();
  }

  @Test
  void conversionKeepsValuesAndSortsKeys() throws Exception {
    String before =
        """
        # of the Go program
        snapshot: {compression: true, interval: 10m, s3: {pathStyle: yes}}
        healthCheckTimeout: 10m
        requiredClusterSize: 3   # three
        discovery:
          initialPeers: [10.0.0.1:7980, "10.0.0.2"]
        clientAddr: 10.0.0.1:4001
        name: "007"
        """;

    assertEquals(
        """
        apiVersion: e2d.crit.sh/v1beta1
        kind: Configuration
        name: '007'
        cluster:
          size: 3
          healthCheckTimeout: 10m
        listen:
          client: 10.0.0.1:4001
        discovery:
          initialPeers: ['10.0.0.1:7980', 10.0.0.2]
        snapshot:
          interval: 10m
          compression: true
          s3:
            pathStyle: yes
        """,
        converted(before));
    assertEquals(valid(before), valid(converted(before)));
  }

  @Test
  void aPasswordIsNeverShown() throws Exception {
    String both = HEADER + "etcd: {user: node, password: 12hush}\n";
    Configuration configuration = valid(both);

    assertEquals("12hush", configuration.get(Keys.ETCD_PASSWORD));
    assertFalse(configuration.toString().contains("hush"));
    assertEquals(
        List.of(
            "standard input:2: etcd.password: is set without etcd.user; set etcd.user to the user"
                + " of this password"),
        problems(HEADER + "etcd: {password: hush}\n", Map.of()));
  }

  @ParameterizedTest
  @MethodSource("sh.crit.e2d.config.ExamplesTest#files")
  void convertedExamplesMeanTheSame(Path file, @TempDir Path pki) throws Exception {
    Files.writeString(pki.resolve("ca.crt"), "certificate");
    Files.writeString(pki.resolve("ca.key"), "key");
    String text = Files.readString(file).replace("/etc/e2d/pki", pki.toString());

    assertEquals(valid(text), valid(converted(text)));
  }

  @Test
  void newKeysHaveAnEffect() {
    Configuration read =
        valid(
            HEADER
                + """
                cluster: {recovery: manual}
                etcd:
                  flags: {quota-backend-bytes: 8589934592, auto-compaction-mode: periodic}
                snapshot:
                  file: file:///var/backups/x
                  drillInterval: 24h
                  keep: {all: 2h, hourly: 48h, daily: 0, atLeast: 5}
                """);

    assertEquals(Recovery.MANUAL, read.get(Keys.RECOVERY));
    assertEquals(
        Map.of("quota-backend-bytes", "8589934592", "auto-compaction-mode", "periodic"),
        read.get(Keys.ETCD_FLAGS));
    assertEquals(
        List.<Object>of(Duration.ofHours(2), Duration.ofHours(48), Duration.ZERO, 5),
        List.of(
            read.get(Keys.KEEP_ALL),
            read.get(Keys.KEEP_HOURLY),
            read.get(Keys.KEEP_DAILY),
            read.get(Keys.KEEP_AT_LEAST)));
    Map<String, Map<String, Object>> pids = ConfigAdminProperties.of(read);
    assertEquals("manual", pids.get("sh.crit.e2d.core").get("recovery"));
    assertEquals(2, ((String[]) pids.get("sh.crit.e2d.etcd").get("flags")).length);
    assertEquals(7_200_000L, pids.get("sh.crit.e2d.snapshot").get("keepAllMillis"));
    assertEquals(86_400_000L, pids.get("sh.crit.e2d.snapshot").get("drillIntervalMillis"));
  }

  /** The suggested correction must use the key names of the file's version. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cluster: {size: 4}  | standard input:2: cluster.size: 4 is not a valid cluster"
            + " size; use 1, 3, 5 or 7",
        "cluster: {size: 3}  | standard input:2: cluster.size: 3 needs a way to find peers; set"
            + " discovery.initialPeers or discovery.type",
        "snapshot: {encryption: true} | standard input:2: snapshot.encryption: true needs"
            + " a key; set snapshot.keyFile to a file from e2d keys generate, or set tls.caKey",
        "listen: {peer: ':2379'} | standard input:2: listen.peer: has the port 2379 of"
            + " listen.client on the same host; choose another port",
        "cluster: {healthCheckInterval: 2s, healthCheckTimeout: 1s} | standard input:2:"
            + " cluster.healthCheckTimeout: 1s is less than cluster.healthCheckInterval, 2s; write"
            + " at least that",
        "cluster: {recovery: yes} | standard input:2: cluster.recovery: yes is a boolean, not text;"
            + " put it in quotes: \"yes\"",
        "cluster: {recovery: hand} | standard input:2: cluster.recovery: hand is not a recovery"
            + " mode; write automatic or manual",
        "requiredClusterSize: 3 | standard input:2: requiredClusterSize: is not a key of this"
            + " version; write it as cluster.size",
        "caKey: /x | standard input:2: caKey: is not a key of this version; write it as tls.caKey",
        "healthCheckTimout: 5m | standard input:2: healthCheckTimout: is not a key here; did you mean"
            + " cluster.healthCheckTimeout?",
        "bootstrapAddrs: [a] | standard input:2: bootstrapAddrs: is not a key of this version;"
            + " write it as discovery.initialPeers",
        "snapshot: {keep: {atLeast: 0}} | standard input:2: snapshot.keep.atLeast: 0 is not a"
            + " number of backups; write one from 1 to 9999",
        "etcd: {flags: {--name: a}} | standard input:2: etcd.flags.--name: is set by another key;"
            + " remove it and set name",
        "etcd: {flags: {listen-peer-urls: a}} | standard input:2: etcd.flags.listen-peer-urls: is"
            + " set by another key; remove it and set listen.peer",
        "etcd: {flags: {force-new-cluster: true}} | standard input:2:"
            + " etcd.flags.force-new-cluster: is set by e2d, which bootstraps and joins"
            + " clusters; remove it",
      })
  void messagesUseTheNamesOfTheFile(String line, String message) {
    assertEquals(List.of(message), problems(HEADER + line + "\n", Map.of()));
  }

  @Test
  void doesNotRenameValuesThatLookLikeKeys() {
    assertEquals(
        List.of(
            "standard input:2: cluster.recovery: caKey is not a recovery mode; write automatic or"
                + " manual"),
        problems(HEADER + "cluster: {recovery: caKey}\n", Map.of()));
  }

  @Test
  void refusesNewKeysInTheFirstVersion() {
    for (String line : List.of("etcd: {flags: {a: b}}", "cluster: {size: 3}", "tls: {caKey: x}")) {
      List<String> problems =
          problems("apiVersion: e2d.crit.sh/v1alpha1\n" + line + "\n", Map.of());
      assertEquals(1, problems.size());
      assertTrue(
          problems.get(0).contains("belongs to e2d.crit.sh/v1beta1; set that as apiVersion"),
          problems.toString());
    }
  }

  @Test
  void reportsDeprecatedKeysWithTheirReplacement() {
    LoadResult.Loaded first =
        loaded("healthCheckTimeout: 5m\nclusterToken: b\n", Map.of("E2D_CLIENT_ADDR", ":2379"));

    assertEquals(
        List.of(
            "standard input:2: clusterToken: is deprecated; e2d.crit.sh/v1beta1 calls it"
                + " cluster.token, and e2d config convert updates the file"),
        Loading.lines(Conversion.deprecated(first)));
    assertEquals(List.of(), first.warnings());
    assertEquals(
        List.of(), Conversion.deprecated(loaded(HEADER + "cluster: {token: b}\n", Map.of())));
  }

  @Test
  void showsValuesWithTheKeyNamesOfTheFile() {
    Set<String> names =
        Setting.of(loaded(HEADER, Map.of())).stream().map(Setting::key).collect(Collectors.toSet());

    assertTrue(names.containsAll(Set.of("cluster.size", "tls.caKey", "snapshot.keep.all")));
    assertTrue(!names.contains("requiredClusterSize"));
  }
}
