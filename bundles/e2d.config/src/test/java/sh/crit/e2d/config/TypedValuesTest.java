package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What people type, paste and save means the same as what the manual shows. */
class TypedValuesTest {
  private static final String PEERS = "discovery: {initialPeers: [10.0.0.1, 'b:7', etcd-c]}";

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0001',
      value = {
        PEERS + " | discovery: {initialPeers: '10.0.0.1, b:7 etcd-c'}",
        PEERS + " | discovery: {initialPeers: ['10.0.0.1,b:7', etcd-c.]}",
        PEERS + " | discovery: {initialPeers: \"['10.0.0.1', 'b:7', 'etcd-c']\"}",
        PEERS
            + " | discovery: {initialPeers: ['http://10.0.0.1:7980/', 'https://b:7',"
            + " '\"etcd-c\"']}",
        "discovery: {type: aws/tags} | discovery: {type: AWS/Tags}",
        "discovery: {type: aws/tags} | discovery: {type: ec2-tags}",
        "discovery: {type: aws/tags, matches: {a: '1'}} | discovery: {type: aws/tags, matches: {a:"
            + " 1}}",
        "name: '007' | name: 007",
        "host: a.example | host: a.example.",
        "host: 10.0.0.1 | host: \u201c10.0.0.1\u201d",
        "host: 10.0.0.1 | host:\u00a010.0.0.1",
        "host: 10.0.0.1 | host:\t10.0.0.1",
        "host: 10.55.0.11 | host: 010.055.000.011",
        "discovery: {initialPeers: [10.0.0.1]} | discovery: {initialPeers: [010.000.000.001]}",
        "snapshot: {file: /b/k, interval: 20m, deltaInterval: 10m} | snapshot: {file: /b/k,"
            + " deltaInterval: 10m}",
        "host: 10.0.0.1 | \ufeffHOST: 10.0.0.1",
        "snapshot: {file: 's3://b/k'} | snapshot: {file: 'S3:/b/k'}",
        "snapshot: {file: 's3://b/k'} | snapshot: {file: 'arn:aws:s3:::b/k'}",
        "snapshot: {file: 'file:///b/k'} | snapshot: {file: /b/k}",
        "clientAddr: ':4001' | clientAddr: 4001",
        "{discovery: {type: aws/tags, matches: {a: b}}} |"
            + " {discovery: {type: aws/tags, matches: [a=b]}}",
        "dataDir: /d | data-dir: /d",
        "dataDir: /d | Data_Dir: /d",
        "snapshot: {s3: {pathStyle: true}} | snapshot.s3.path-style: 'true'",
        "snapshot: {interval: 5m} | snapshot: {interval: 5 min}",
        "snapshot: {interval: 0} | snapshot: {interval: never}",
        "snapshot: {format: sealed} | snapshot: {format: Sealed}",
        "requiredClusterSize: 1 | requiredClusterSize: '1'",
        "requiredClusterSize: 1 | cluster: {size: 1}",
        "requiredClusterSize: 1 | cluster.size: 1",
        "requiredClusterSize: 1 | {apiversion: v1beta1, Kind: configuration, cluster: {size: 1}}",
      })
  void meansTheSame(String shown, String typed) {
    assertEquals(Loading.valid(shown), Loading.valid(typed));
  }

  @Test
  void flagsInAVariableMayBeWrittenAsOnACommandLine() {
    Map<String, String> typed = Map.of("E2D_ETCD_FLAGS", "--a=1 --b=2");
    assertEquals(
        Map.of("a", "1", "b", "2"), Loading.loaded("", typed).configuration().get(Keys.ETCD_FLAGS));
  }

  @Test
  void aFlagInAVariableMayHaveAListAsItsValue() {
    Map<String, String> typed = Map.of("E2D_ETCD_FLAGS", "cipher-suites=A,B,C,snapshot-count=5000");
    assertEquals(
        Map.of("cipher-suites", "A,B,C", "snapshot-count", "5000"),
        Loading.loaded("", typed).configuration().get(Keys.ETCD_FLAGS));
  }

  @Test
  void ofAPasswordInAVariableOnlyTheQuotesAroundItGo() {
    Map<String, String> typed =
        Map.of("'it is'", "it is", "\"a'b\"", "a'b", "ends'", "ends'", " spaces ", " spaces ");
    typed.forEach((text, password) ->
        assertEquals(
            password,
            Loading.loaded("", Map.of("E2D_ETCD_USER", "root", "E2D_ETCD_PASSWORD", text))
                .configuration()
                .get(Keys.ETCD_PASSWORD)));
  }

  @ParameterizedTest
  @CsvSource({
    "quota-backend-bytes, 8GB, 8000000000",
    "quota-backend-bytes, 8 GiB, 8589934592",
    "quota-backend-bytes, 1.5Gi, 1610612736",
    "quota-backend-bytes, 8589934592, 8589934592",
    "max-request-bytes, 10M, 10000000",
    "heartbeat-interval, 100ms, 100",
    "election-timeout, 1 s, 1000",
    "election-timeout, 1.5s, 1500",
    "enable-pprof, on, true",
    "auto-compaction-retention, 1h, 1h",
    "auto-compaction-retention, 1 day, 24h",
    "auto-compaction-retention, off, 0",
    "auto-compaction-retention, 24 h, 24h",
    "auto-compaction-retention, 1d12H, 36h",
  })
  void flagsOfEtcdHaveItsUnits(String flag, String typed, String value) {
    String yaml = "apiVersion: e2d.crit.sh/v1beta1\netcd: {flags: {%s: %s}}\n";
    assertEquals(
        Map.of(flag, value), Loading.valid(yaml.formatted(flag, typed)).get(Keys.ETCD_FLAGS));
  }

  @ParameterizedTest
  @CsvSource({
    "heartbeat-interval: 500, election-timeout, 5000",
    "heartbeat-interval: 200, election-timeout,",
    "election-timeout: 300, heartbeat-interval, 30",
    "election-timeout: 5000, heartbeat-interval,",
  })
  void oneTimeOfElectionsGetsTheOtherToFit(String written, String other, String value) {
    String yaml = "{cluster: {size: 1}, etcd: {flags: {" + written + "}}}";
    assertEquals(value, Loading.valid(yaml).get(Keys.ETCD_FLAGS).get(other));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--snapshot-count", "ETCD_SNAPSHOT_COUNT"})
  void flagsOfEtcdHaveAnyOfTheirNames(String name) {
    String yaml = "{cluster: {size: 1}, etcd: {flags: {" + name + ": 7}}}";
    assertEquals(Map.of("snapshot-count", "7"), Loading.valid(yaml).get(Keys.ETCD_FLAGS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void filesHaveAnyEncodingOfUnicode(String charset, @TempDir Path dir) throws Exception {
    String yaml = "\ufeffhost: 10.0.0.1 # für Zoë\ndiscovery:\n\ttype: aws/tags\n";
    Path file = Files.write(dir.resolve("a.yaml"), yaml.getBytes(Charset.forName(charset)));
    LoadResult read = Loading.loader().load(new ConfigurationSource.File(file), Map.of());
    assertEquals(
        Loading.valid("{host: 10.0.0.1, discovery: {type: aws/tags}}"), read.configuration());
  }

  /** A node that ran with such a value must start with it again. */
  @ParameterizedTest
  @CsvSource({
    "dataDir: /x/$HOSTNAME, holds a variable",
    "snapshot: {file: 's3://b/${C}/k'}, holds a variable",
    "etcd.flags: 'max-wals=3 max_wals=4', already set in another spelling",
  })
  void doubtfulValuesAreWarnedOf(String yaml, String warning) {
    List<String> all =
        Loading.lines(Loading.loaded("cluster.size: 1\n" + yaml, Map.of()).warnings());
    assertEquals(1, all.stream().filter(line -> line.contains(warning)).count(), all.toString());
  }

  @Test
  void aPasswordIsTakenAsItIs() {
    String yaml = "{cluster: {size: 1}, etcd: {user: root, password: \" x7$kQ\\\" \"}}";
    assertEquals(" x7$kQ\" ", Loading.valid(yaml).get(Keys.ETCD_PASSWORD));
  }

  @Test
  void aMarkdownFenceIsNamedAsTheProblem() {
    String problems = Loading.problems("```yaml\nhost: 10.0.0.1\n```\n", Map.of()).toString();
    assertTrue(
        problems.contains("not readable as YAML at column 1: found character '`'"), problems);
  }

  /** A file of variables for containers keeps the quotes that a shell would remove. */
  @Test
  void variablesMayHaveQuotes() {
    Map<String, String> quoted =
        Map.of("E2D_HOST", "\"10.0.0.1\"", "E2D_INITIAL_PEERS", "\"10.0.0.2\",\"10.0.0.3\"");
    Map<String, String> json =
        Map.of("E2D_HOST", "10.0.0.1", "E2D_INITIAL_PEERS", "[\"10.0.0.2\", \"10.0.0.3\"]");
    for (Map<String, String> each : List.of(quoted, json)) {
      assertEquals(
          Loading.valid("{host: 10.0.0.1, discovery: {initialPeers: [10.0.0.2, 10.0.0.3]}}"),
          Loading.loaded("", each).configuration());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "E2D_CLUSTER_SIZE, E2D_REQUIRED_CLUSTER_SIZE",
    "E2D_SIZE, ''",
    "E2D_LISTEN_CLIENT, E2D_CLIENT_ADDR",
    "E2D_TLS_CA_CERT, E2D_CA_CERT",
    "e2d_host, E2D_HOST",
  })
  void aVariableNamedAfterItsKeyIsAnsweredWithTheRightOne(String typed, String right) {
    assertEquals(
        List.of(
            "environment: "
                + typed
                + ": is not a known variable and has no effect; "
                + (right.isEmpty() ? "remove it" : "did you mean " + right + "?")),
        Loading.lines(Loading.loaded("", Map.of(typed, "1")).warnings()));
  }

  @Test
  void variablesOfEtcdHaveTheirPlaceInItsFlags() {
    Map<String, String> set = Map.of("ETCD_SNAPSHOT_COUNT", "9", "ETCD_SERVICE_HOST", "10.0.0.1");
    assertEquals(
        List.of(
            "environment: ETCD_SNAPSHOT_COUNT: has no effect: etcd gets no variables; set"
                + " snapshot-count in etcd.flags"),
        Loading.lines(Loading.loaded("", set).warnings()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '\u0001',
      value = {
        "{requiredClusterSize: 3, host: 127.0.0.1, discovery: {initialPeers:"
            + " [10.0.0.1]}} | host: 127.0.0.1 would make the other nodes connect to"
            + " themselves; write an address of this machine that they can reach",
        "{requiredClusterSize: 3, host: localhost, discovery: {initialPeers:"
            + " [node-1.example]}} | host: localhost would make the other nodes connect to"
            + " themselves; write an address of this machine that they can reach",
        "host: fe80::1 | host: fe80::1 is a link-local address, which other machines cannot use"
            + " without the name of an interface; write another address of this machine",
        "peers: [a] | peers: is not a key here; did you mean discovery.initialPeers?",
        "snapshot: {s3: {accessKey: a}} | snapshot.s3.accessKey: is not a key: credentials are set"
            + " in the environment, for example E2D_AWS_ACCESS_KEY with E2D_AWS_SECRET_KEY",
        "host: shop_etcd_1 | host: shop_etcd_1 has an underscore, which URLs do not allow, and"
            + " resolves to no address that others reach; write an address, or give the machine or"
            + " container a name like shop-etcd-1",
        "clientAddr: shop_etcd_1 | clientAddr: shop_etcd_1 has an underscore, which URLs do not"
            + " allow, and resolves to no address that others reach; write an address, or give the"
            + " machine or container a name like shop-etcd-1",
        "snapshot: {file: 's3://b/k', s3: {endpoint: 'http://shop_minio_1:9000'}} |"
            + " snapshot.s3.endpoint: http://shop_minio_1:9000 has an underscore in its host, which"
            + " URLs do not allow; write the server's address, or give it another name",
        "discovery: {initialPeers: ['http://10.0.0.1:2380']} | discovery.initialPeers:"
            + " 10.0.0.1:2380 has a port of etcd, but nodes find each other at gossipAddr; write"
            + " 10.0.0.1:7980",
        "{cluster: {size: 1}, etcd: {flags: {quota-backend-bytes: 8}}} |"
            + " etcd.flags.quota-backend-bytes: is a number of bytes, and is far too small;"
            + " write a size, for example 8GB",
      })
  void whatIsNotPlainIsOneLine(String yaml, String expected) {
    assertEquals(List.of("standard input:1: " + expected), Loading.problems(yaml, Map.of()));
  }
}
