package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

/** The values of a valid configuration, and the resulting properties of components. */
class ConfigurationTest {
  @Test
  void aMemberKeepsTheAddressThatItsClusterKnows(@TempDir Path dir) throws Exception {
    String yaml = "dataDir: " + dir + "\n";
    Files.createDirectories(dir.resolve("e2d"));
    Files.writeString(dir.resolve("e2d/address"), "10.3.0.3\n");
    assertEquals(Loading.HOST, Loading.valid(yaml).host(), "it has no data");
    Files.createDirectories(dir.resolve("member"));
    assertEquals("10.3.0.3", Loading.valid(yaml).host());
    assertEquals("10.4.0.4", Loading.valid(yaml + "host: 10.4.0.4\n").host());
  }

  /** Peers get the address that a name has here, and 127.0.1.1 leads them to themselves. */
  @Test
  void gossipTellsNoAddressOfTheHostsFile() {
    Configuration.Network network = Loading.valid("host: debian").network();
    assertEquals("http://debian:2380", network.peer().advertisedUrl());
    assertEquals(new HostPort(Loading.HOST, 7980), network.gossip().advertised());
    String named =
        "{listen: {peer: 'debian:2380'}, cluster: {size: 3}, discovery: {initialPeers:"
            + " [node-1.example]}}";
    ValueTypes.Listener peer = Loading.valid(named).network().peer();
    assertEquals("0.0.0.0", peer.bindHost(), "others must reach it");
    assertEquals("http://debian:2380", peer.advertisedUrl());
    String here = "{host: debian, discovery: {initialPeers: ['localhost:1']}}";
    assertEquals("debian", Loading.valid(here).network().gossip().advertised().host());
  }

  @Test
  void theAddressOfAContainerStandsForItsNameWithUnderscores() {
    Configuration.Network told = Loading.valid("host: shop_node_1").network();
    assertEquals("http://10.0.0.1:2380", told.peer().advertisedUrl());
    assertEquals(new HostPort("10.0.0.1", 7980), told.gossip().advertised());
    ValueTypes.Listener client = Loading.valid("clientAddr: shop_node_1").network().client();
    assertEquals("10.0.0.1", client.bindHost());
    assertEquals("http://10.0.0.1:2379", client.advertisedUrl());
  }

  @Test
  void aForgottenSizeIsWarnedOf() {
    String peers = "discovery: {initialPeers: [a, b, c]}\n";
    List<String> warnings = Loading.lines(Loading.loaded(peers, Map.of()).warnings());
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("requiredClusterSize: is not set"), warnings.get(0));
    String others = "discovery: {initialPeers: [10.0.0.2, 10.0.0.3]}\n";
    assertEquals(1, Loading.loaded(others, Map.of()).warnings().size(), "it leaves itself out");
    String both = "discovery: {initialPeers: [10.0.0.2, " + Loading.HOST + "]}\n";
    assertEquals(List.of(), Loading.loaded(both, Map.of()).warnings());
    assertEquals(
        List.of(), Loading.loaded(peers + "requiredClusterSize: 1\n", Map.of()).warnings());
  }

  @Test
  void defaultsGiveWayToWhatIsWritten() {
    Configuration quick = Loading.valid("healthCheckTimeout: 10s");
    assertEquals(Duration.ofSeconds(10), quick.get(Keys.HEALTH_CHECK_INTERVAL));
    assertEquals(Duration.ofSeconds(10), quick.get(Keys.HEALTH_CHECK_TIMEOUT));
    Configuration slow = Loading.valid("healthCheckInterval: 10m");
    assertEquals(Duration.ofMinutes(10), slow.get(Keys.HEALTH_CHECK_TIMEOUT));
  }

  @Test
  void hasDefaults() {
    Configuration read = Loading.valid("");
    assertEquals("", read.get(Keys.NAME));
    assertEquals(Path.of("/var/lib/etcd"), read.dataDir());
    assertEquals("e2d", read.get(Keys.CLUSTER_TOKEN));
    assertEquals(1, read.requiredClusterSize());
    assertEquals(Loading.HOST, read.host());
    assertEquals("http://0.0.0.0:2379", read.network().client().listenUrl());
    assertEquals("http://10.9.8.7:2379", read.network().client().advertisedUrl());
    assertEquals("http://10.9.8.7:2380", read.network().peer().advertisedUrl());
    assertEquals(new HostPort(Loading.HOST, 7980), read.network().gossip().advertised());
    assertEquals(Duration.ofMinutes(30), read.get(Keys.BOOTSTRAP_TIMEOUT));
    assertEquals(Duration.ofMinutes(1), read.get(Keys.HEALTH_CHECK_INTERVAL));
    assertEquals(Duration.ofMinutes(5), read.get(Keys.HEALTH_CHECK_TIMEOUT));
    assertEquals("static", read.get(Keys.DISCOVERY_TYPE));
    assertEquals(Duration.ofMinutes(5), read.get(Keys.SNAPSHOT_INTERVAL).period());
    assertTrue(read.get(Keys.SNAPSHOT_FILE).isEmpty());
    assertEquals(ValueTypes.Compression.NONE, read.get(Keys.SNAPSHOT_COMPRESSION));
    assertEquals(ValueTypes.Format.SEALED, read.get(Keys.SNAPSHOT_FORMAT));
    assertEquals(Duration.ofSeconds(10), read.get(Keys.SNAPSHOT_DELTA_INTERVAL));
    assertFalse(read.get(Keys.SNAPSHOT_ENCRYPTION));
    assertEquals(
        List.<Object>of(Optional.empty(), "", false, "", ""),
        List.of(
            read.get(Keys.S3_ENDPOINT),
            read.get(Keys.S3_REGION),
            read.get(Keys.S3_PATH_STYLE),
            read.get(Keys.S3_ROLE_ARN),
            read.get(Keys.S3_ROLE_SESSION_NAME)));
  }

  @Test
  void readsEveryKey() {
    Configuration read =
        Loading.valid(
            """
            name: node-1
            dataDir: /somewhere/../data
            host: node-1.example
            clientAddr: ":3379"
            peerAddr: node-1.example:3380
            gossipAddr: "[::]:8980"
            requiredClusterSize: 5
            bootstrapTimeout: 1h30m
            healthCheckInterval: 300ms
            healthCheckTimeout: 1.5h
            clusterToken: "2024"
            caCert: /etc/hostname
            caKey: /etc/hostname
            serverCert: /etc/hostname
            serverKey: /etc/hostname
            etcd: {binary: /usr/bin/etcd}
            discovery:
              type: aws/tags
              initialPeers: [":7980", 10.0.0.2, "10.0.0.3:1", "0.0.0.0:8980", "[fd00::1]:7"]
              matches: {Name: a, Role: "b=c"}
            snapshot:
              interval: 0
              file: "s3://b/k"
              compression: yes
              encryption: on
              format: e2d
              deltaInterval: 0s
              s3:
                endpoint: https://minio.example:9000
                region: eu-central-1
                pathStyle: on
                roleArn: arn:aws:iam::123456789012:role/path/backup
                roleSessionName: e2d@node-1
            """);
    assertEquals(Path.of("/data"), read.dataDir());
    assertEquals("https://0.0.0.0:3379", read.network().client().listenUrl());
    assertEquals("https://node-1.example:3379", read.network().client().advertisedUrl());
    assertEquals("https://10.0.0.1:3380", read.network().peer().listenUrl());
    assertEquals("https://node-1.example:3380", read.network().peer().advertisedUrl());
    assertEquals("::", read.network().gossip().bindHost());
    assertEquals(Duration.ofMinutes(90), read.get(Keys.BOOTSTRAP_TIMEOUT));
    assertEquals(Duration.ofMillis(300), read.get(Keys.HEALTH_CHECK_INTERVAL));
    assertEquals(Duration.ofMinutes(90), read.get(Keys.HEALTH_CHECK_TIMEOUT));
    assertEquals(
        List.of(
            new HostPort("node-1.example", 7980),
            new HostPort("10.0.0.2", 8980),
            new HostPort("10.0.0.3", 1),
            new HostPort("node-1.example", 8980),
            new HostPort("fd00::1", 7)),
        read.get(Keys.INITIAL_PEERS));
    assertEquals(Duration.ZERO, read.get(Keys.SNAPSHOT_INTERVAL).period());
    assertEquals(ValueTypes.Compression.GZIP, read.get(Keys.SNAPSHOT_COMPRESSION));
    assertEquals(ValueTypes.Format.E2D, read.get(Keys.SNAPSHOT_FORMAT));
    assertTrue(read.get(Keys.SNAPSHOT_ENCRYPTION));
    assertEquals(
        List.<Object>of(
            Optional.of(URI.create("https://minio.example:9000")),
            "eu-central-1",
            true,
            "arn:aws:iam::123456789012:role/path/backup",
            "e2d@node-1"),
        List.of(
            read.get(Keys.S3_ENDPOINT),
            read.get(Keys.S3_REGION),
            read.get(Keys.S3_PATH_STYLE),
            read.get(Keys.S3_ROLE_ARN),
            read.get(Keys.S3_ROLE_SESSION_NAME)));
  }

  @Test
  void withoutAUrlBackupsHaveNoConfiguration() {
    assertFalse(ConfigAdminProperties.of(Loading.valid("")).containsKey("sh.crit.e2d.snapshot"));
  }

  @Test
  void configuresBackupsForTheirBundle() {
    Map<String, Object> backups =
        ConfigAdminProperties.of(
                Loading.valid(
                    "snapshot: {file: 's3://b/k', interval: 90s, compression: true, deltaInterval: 2s}"))
            .get("sh.crit.e2d.snapshot");
    assertEquals("s3://b/k", backups.get("url"));
    assertEquals(90_000L, backups.get("intervalMillis"));
    assertEquals("gzip", backups.get("compression"));
    assertEquals(false, backups.get("encryption"));
    assertEquals("sealed", backups.get("format"));
    assertEquals(2_000L, backups.get("deltaIntervalMillis"));
    assertEquals("http://10.9.8.7:2379", backups.get("clientUrl"));
  }

  @ParameterizedTest
  @CsvSource({
    "none, NONE",
    "false, NONE",
    "no, NONE",
    "gzip, GZIP",
    "GZIP, GZIP",
    "true, GZIP",
    "on, GZIP",
    "'\"true\"', GZIP",
    "zstd, ZSTD",
  })
  void compressionIsAWordOrTheGoProgramsBoolean(String written, ValueTypes.Compression expected) {
    Configuration read = Loading.valid("snapshot: {compression: " + written + "}");
    assertEquals(expected, read.get(Keys.SNAPSHOT_COMPRESSION));
  }

  /** Settings for the server of the backup's URL must not be used for another server. */
  @ParameterizedTest
  @CsvSource({
    "s3://b/k, http://h:1, ''",
    "https://ams3.digitaloceanspaces.com/b/k, '', http://h:1",
    "https://AMS3.DigitalOceanSpaces.com, '', http://h:1",
    "file:///b, http://h:1, ''",
  })
  void theEndpointIsThatOfTheBackupsUrl(String url, String amazon, String spaces) {
    Map<String, Object> s3 =
        ConfigAdminProperties.of(
                Loading.valid("snapshot: {file: '" + url + "', s3: {endpoint: 'http://h:1'}}"))
            .get("sh.crit.e2d.storage.s3");
    assertEquals(amazon, s3.get("endpoint"));
    assertEquals(spaces, s3.get("spacesEndpoint"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "file: 'file:///b', s3: {endpoint: 'http://h'}"
            + " | snapshot.s3.endpoint: has no effect without an s3:// URL in snapshot.file",
        "file: 'file:///b', s3: {pathStyle: true}"
            + " | snapshot.s3.pathStyle: has no effect without an s3:// URL in snapshot.file",
        "file: 'https://ams3.digitaloceanspaces.com/b', s3: {region: ams3}"
            + " | snapshot.s3.region: has no effect with DigitalOcean Spaces; remove it",
        "file: 'file:///b', compression: zstd, encryption: true"
            + " | snapshot.compression: has no effect on encrypted backups;"
            + " remove it, or set snapshot.compressEncrypted",
        "interval: 5m | snapshot.interval: has no effect: no backups are taken without"
            + " snapshot.file; set it to the URL of the backup",
      })
  void whatHasNoEffectIsWarnedOf(String snapshot, String warning) {
    String keys = "caCert: /etc/hostname\ncaKey: /etc/hostname\n";
    assertEquals(
        List.of("standard input:3: " + warning),
        Loading.lines(Loading.loaded(keys + "snapshot: {" + snapshot + "}", Map.of()).warnings()));
  }

  @Test
  void warnsAboutMatchesWithoutAType() {
    assertEquals(
        List.of(
            "standard input:1: discovery.matches: has no effect without discovery.type; set the"
                + " type"),
        Loading.lines(Loading.loaded("discovery: {matches: {a: b}}", Map.of()).warnings()));
  }

  @Test
  void keepsOrigins() {
    LoadResult.Loaded read =
        Loading.loaded("\nsnapshot:\n  interval: 1m\n", Map.of("E2D_NAME", "a"));
    assertEquals(
        "standard input:3: snapshot.interval", read.origin("snapshot.interval").toString());
    assertEquals("environment: E2D_NAME", read.origin("name").toString());
    assertEquals("standard input: dataDir", read.origin("dataDir").toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "file:///a/b",
        "s3://bucket/b",
        "https://ams3.digitaloceanspaces.com/space/b",
        "gs://of-a-plugin/b"
      })
  void supportedBackupUrls(String url) {
    Configuration read = Loading.valid("snapshot: {file: '" + url + "'}");
    assertEquals(url, read.get(Keys.SNAPSHOT_FILE).orElseThrow());
  }

  @Test
  void warnsOfCapitalsInTheNameOfABucket() {
    String yaml = "snapshot: {file: '%s'}";
    List<String> warnings =
        Loading.lines(Loading.loaded(yaml.formatted("s3://Backups/e2d"), Map.of()).warnings());
    assertEquals(1, warnings.size());
    assertTrue(warnings.get(0).contains("check whether it is backups"), warnings.get(0));
    assertEquals(
        List.of(), Loading.loaded(yaml.formatted("s3://backups/E2D"), Map.of()).warnings());
  }
}
