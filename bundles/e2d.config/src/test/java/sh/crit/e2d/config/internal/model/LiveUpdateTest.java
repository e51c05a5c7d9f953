package sh.crit.e2d.config.internal.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Loading;

class LiveUpdateTest {
  private static final Configuration RUNNING = Loading.valid("");

  private static List<String> afterRestart(LiveUpdate update) {
    return update.waiting().stream().map(LiveUpdate.Change::key).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "bootstrapTimeout: 1m",
        "healthCheckInterval: 1s",
        "healthCheckTimeout: 2m",
        "discovery: {initialPeers: [a]}",
        "discovery: {type: aws/tags}",
        "discovery: {type: aws/tags, matches: {a: b}}",
        "snapshot: {interval: 1m}",
        "snapshot: {file: 's3://a/b'}",
        "snapshot: {compression: true}",
        "snapshot: {format: e2d}",
        "snapshot: {deltaInterval: 2s}",
        "snapshot: {s3: {endpoint: 'http://h:1'}}",
        "caCert: /etc/hostname",
        "etcd: {binary: /a}",
        "{apiVersion: e2d.crit.sh/v1beta1, etcd: {defragment: false}}",
        "{apiVersion: e2d.crit.sh/v1beta1, etcd: {user: a, password: b}}",
        "snapshot: {s3: {roleArn: 'arn:aws:iam::123456789012:role/r'}}",
      })
  void live(String yaml) {
    Configuration fresh = Loading.valid(yaml);
    LiveUpdate update = LiveUpdate.of(RUNNING, fresh);
    assertEquals(List.of(), afterRestart(update));
    assertEquals(fresh, update.inForce());
    assertNotEquals(RUNNING, update.inForce());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "name: a | name",
        "dataDir: /a | dataDir",
        "clusterToken: a | cluster.token",
        "clientAddr: :1 | listen.client",
        "peerAddr: 10.0.0.1:2380 | listen.peer",
        "gossipAddr: :1 | listen.gossip",
      })
  void afterARestart(String yaml, String key) {
    LiveUpdate update = LiveUpdate.of(RUNNING, Loading.valid(yaml));
    assertEquals(List.of(key), afterRestart(update));
    assertEquals(RUNNING, update.inForce());
  }

  @Test
  void anotherAddressIsToldToOthersAtOnce() {
    Configuration fresh = Loading.valid("host: 10.1.1.1");
    LiveUpdate update = LiveUpdate.of(RUNNING, fresh);
    assertEquals(List.of(), afterRestart(update));
    assertEquals("10.1.1.1", update.inForce().network().peer().advertised().host());
    assertEquals(fresh, update.inForce());
  }

  /** A socket that takes no connections of the new family has to be opened again. */
  @Test
  void addressOfTheOtherFamilyWaits() {
    Configuration fresh = Loading.valid("host: fd00::1");
    LiveUpdate update = LiveUpdate.of(RUNNING, fresh);
    assertEquals(
        List.of("host", "listen.client", "listen.peer", "listen.gossip"), afterRestart(update));
    assertEquals(RUNNING, update.inForce());
  }

  @Test
  void nameForTheSameAddressIsAChange() {
    Configuration byAddress = Loading.valid("peerAddr: 10.0.0.1:2380");
    Configuration byName = Loading.valid("peerAddr: node-1.example:2380");
    assertEquals(List.of("listen.peer"), afterRestart(LiveUpdate.of(byAddress, byName)));
  }

  @Test
  void sizeAndRequiredPeersChangeTogether() {
    Configuration three = Loading.valid("requiredClusterSize: 3\ndiscovery: {initialPeers: [a]}\n");
    Configuration one = Loading.valid("healthCheckInterval: 1s");
    for (LiveUpdate update : List.of(LiveUpdate.of(three, one), LiveUpdate.of(one, three))) {
      assertEquals(List.of(), afterRestart(update));
    }
    assertEquals(one, LiveUpdate.of(three, one).inForce());
    assertEquals(three, LiveUpdate.of(one, three).inForce());
  }

  @Test
  void encryptionWaitsForTheKeyItNeeds() {
    Configuration fresh =
        Loading.valid(
            "caCert: /etc/hostname\ncaKey: /etc/hostname\nsnapshot: {encryption: true}\n");
    LiveUpdate update = LiveUpdate.of(RUNNING, fresh);
    assertEquals(
        List.of(
            "tls.caCert",
            "tls.caKey",
            "tls.serverCert",
            "tls.serverKey",
            "tls.peerCert",
            "tls.peerKey",
            "snapshot"),
        afterRestart(update));
    assertEquals(RUNNING, update.inForce());
  }
}
