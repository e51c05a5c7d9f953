package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;

/** What the bundles get from Config Admin. */
class PidPropertiesTest {
  @Test
  void everyPidHasAllItsProperties() {
    Map<String, Map<String, Object>> pids =
        ConfigAdminProperties.of(Loading.valid("snapshot: {file: file:///b/s}"));
    assertEquals(
        Set.of("dataDir", "url", "passphraseFile", "intervalMillis", "keep"),
        pids.remove("sh.crit.e2d.recovery").keySet());
    assertEquals(
        Set.of(
            "dataDir",
            "clientUrl",
            "peerUrl",
            "requiredClusterSize",
            "quotaBytes",
            "heartbeatMillis",
            "electionMillis"),
        pids.remove("sh.crit.e2d.vitals").keySet());
    assertEquals(Set.of("dataDir"), pids.remove("sh.crit.e2d.keyspace").keySet());
    Map<String, Set<String>> keys =
        Map.of(
            "sh.crit.e2d.web",
            Set.of(
                "host",
                "port",
                "loopbackAddress",
                "secureAddress",
                "advertisedHost",
                "dataDir",
                "caCert",
                "caKey",
                "portRules",
                "cert",
                "key",
                "alertWebhook",
                "alertFormat",
                "alertCommand",
                "alertMassDeletions",
                "keyNames",
                "alertAfterMillis"),
            "sh.crit.e2d.core",
            Set.of(
                "name",
                "dataDir",
                "requiredClusterSize",
                "sizeUndecided",
                "clusterToken",
                "bootstrapTimeoutMillis",
                "healthCheckIntervalMillis",
                "healthCheckTimeoutMillis",
                "peerUrl",
                "clientUrl",
                "gossipAddress",
                "discoveryType",
                "discoveryMatches",
                "recovery",
                "healing",
                "zone",
                "keepVolumes",
                "defragmenting",
                "maintenanceWindow",
                "follow",
                "backupUrl",
                "secondaryUrl"),
            "sh.crit.e2d.etcd",
            Set.of(
                "dataDir",
                "binary",
                "flags",
                "listenClientUrl",
                "listenPeerUrl",
                "advertiseClientUrl",
                "advertisePeerUrl",
                "caCert",
                "serverCert",
                "serverKey",
                "peerCert",
                "peerKey",
                "peerCaCert",
                "user",
                "password",
                "rootPasswordFile",
                "certificatesIssued"),
            "sh.crit.e2d.gossip",
            Set.of(
                "bindHost",
                "bindPort",
                "advertisedHost",
                "advertisedPort",
                "caKey",
                "plaintext",
                "caCert",
                "peerCert",
                "peerKey",
                "peerCaCert",
                "portRules",
                "serverCert"),
            "sh.crit.e2d.discovery.static",
            Set.of("initialPeers", "gossipPort"),
            "sh.crit.e2d.shell",
            Set.of("dataDir"),
            "sh.crit.e2d.plugins",
            Set.of("signers"),
            "sh.crit.e2d.db",
            Set.of("endpoints", "caCert", "cert", "key", "user", "password", "rootPasswordFile"),
            "sh.crit.e2d.storage.s3",
            Set.of(
                "endpoint",
                "spacesEndpoint",
                "region",
                "pathStyle",
                "caCert",
                "serverSideEncryption",
                "kmsKeyId",
                "roleArn",
                "roleSessionName"),
            "sh.crit.e2d.snapshot",
            Set.of(
                "url",
                "intervalMillis",
                "compression",
                "encryption",
                "encryptionUndecided",
                "format",
                "deltaIntervalMillis",
                "drillIntervalMillis",
                "intervalAuto",
                "compressEncrypted",
                "keepChangesMillis",
                "keepAllMillis",
                "keepHourlyMillis",
                "keepDailyMillis",
                "keepAtLeast",
                "storeEndpoint",
                "secondary",
                "restoreFrom",
                "companionOf",
                "saveFiles",
                "extraPaths",
                "keyFile",
                "caKey",
                "dataDir",
                "clientUrl"));
    assertEquals(keys.keySet(), pids.keySet());
    keys.forEach((pid, expected) -> assertEquals(expected, pids.get(pid).keySet(), pid));
  }

  @Test
  void propertiesHaveTheRightTypes() {
    Map<String, Map<String, Object>> pids =
        ConfigAdminProperties.of(
            Loading.valid(
                """
                requiredClusterSize: 3
                discovery: {type: aws/tags, initialPeers: [a, "b:1"], matches: {Name: x, t: ""}}
                snapshot: {file: "file:///b/s.tar.gz"}
                """));
    Map<String, Object> core = pids.get("sh.crit.e2d.core");
    assertEquals("", core.get("name"));
    assertEquals(3, core.get("requiredClusterSize"));
    assertEquals(1_800_000L, core.get("bootstrapTimeoutMillis"));
    assertEquals("10.9.8.7:7980", core.get("gossipAddress"));
    assertEquals("aws/tags", core.get("discoveryType"));
    assertArrayEquals(new String[] {"Name=x", "t="}, (String[]) core.get("discoveryMatches"));
    assertEquals("file:///b/s.tar.gz", core.get("backupUrl"));
    assertEquals("", pids.get("sh.crit.e2d.etcd").get("binary"));
    assertEquals("", pids.get("sh.crit.e2d.etcd").get("caCert"));
    assertEquals(7980, pids.get("sh.crit.e2d.gossip").get("bindPort"));
    assertEquals("0.0.0.0", pids.get("sh.crit.e2d.gossip").get("bindHost"));
    Map<String, Object> peers = pids.get("sh.crit.e2d.discovery.static");
    assertArrayEquals(new String[] {"a:7980", "b:1"}, (String[]) peers.get("initialPeers"));
  }

  @Test
  void coreLearnsWhatIsSaidOfTheMachine() {
    assertEquals(List.of("", false), machine("cluster: {size: 1}"));
    assertEquals(List.of("2", true), machine("{zone: 2, cluster: {keepVolumes: true}}"));
  }

  private static List<Object> machine(String file) {
    Map<String, Object> core =
        ConfigAdminProperties.of(Loading.valid(file)).get("sh.crit.e2d.core");
    return List.of(core.get("zone"), core.get("keepVolumes"));
  }
}
