package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.etcd.data.internal.RecordReader;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlanes.Verification;
import sh.crit.e2d.keyspace.internal.controlplane.guide.ClusterFacts;
import sh.crit.e2d.testkit.etcd.RealEtcd;

class StateInspectionTest {
  private static final String ENCRYPTION = SampleMachine.ENCRYPTION;
  private static final String PKI = SampleMachine.PKI;
  private static final String SECRET = "/registry/secrets/default/a";

  private static RealEtcd etcd;

  @TempDir Path dir;
  private SampleMachine machine;

  @BeforeAll
  static void start(@TempDir Path data) {
    etcd = new RealEtcd("first", data, "http");
    etcd.foundAlone().awaitSettled();
  }

  @AfterAll
  static void stop() {
    etcd.close();
  }

  @BeforeEach
  void fill() throws IOException {
    clear();
    objects("objects.txt").forEach(etcd::put);
    machine = new SampleMachine(dir);
    machine.installKubeadm(PKI);
  }

  @Test
  void decryptsWhatTheApiServerWrote() throws E2dException {
    assertPasses(
        "kubeadm",
        "key1 (aescbc) decrypts «priorityclasses», «secrets»",
        "(secretbox) decrypts «configmaps»",
        "key3 (aesgcm) decrypts «apiservices», «nodes», «servicecidrs»",
        "is the CA that cluster-info publishes",
        "service account key matches",
        "2 private keys match");
    assertEquals(
        new ClusterFacts(
            "kind: ClusterConfiguration", "kind: KubeletConfiguration", List.of("cp1")),
        inspect().facts(machine.collect("kubeadm")));
  }

  @Test
  void namesAMissingKeyUntilItsLastObjectIsGone() throws Exception {
    machine.edit(ENCRYPTION, "key1", "key2");
    assertFails(
        "kubeadm", "the encryption key key1 (aescbc) for «secrets» is missing from " + ENCRYPTION);
    etcd.delete(SECRET);
    assertPasses("kubeadm");
  }

  @Test
  void findsAReusedNameBetweenGoodObjects() throws Exception {
    Map<String, byte[]> objects = objects("objects.txt");
    etcd.put(SECRET + "2", objects.get("/registry/priorityclasses/system-node-critical"));
    etcd.put(SECRET + "3", objects.get(SECRET));
    assertFails("kubeadm", "does not decrypt all «secrets»");
    machine.edit(
        ENCRYPTION,
        "\\[\\{",
        "[{<<: {name: key1}, secret: " + RealEtcd.base64("a short test key") + "}, {");
    assertPasses("kubeadm");
  }

  @Test
  void rejectsWrongSecretsOfEachProvider() throws Exception {
    machine.write(
        ENCRYPTION, SampleMachine.resource("encryption.yaml").replace("secret: d", "secret: e"));
    assertFails("kubeadm", "(aescbc) in", "(aesgcm) in", "(secretbox) in");
  }

  @Test
  void requiresProvidersForPlaintextAndKms() throws Exception {
    etcd.put(SECRET, "k8s\0".getBytes(UTF_8));
    etcd.put(SECRET + "2", "k8s:enc:kms:v2:vault:data".getBytes(UTF_8));
    assertFails("kubeadm", "no identity provider", "vault (kms) for «secrets» is missing");
    machine.edit(
        ENCRYPTION, "- aescbc.*", "- kms: {apiVersion: v2, name: vault}\n  - identity: {}");
    assertPasses("kubeadm", "vault (kms) for «secrets» is in a KMS");
  }

  @Test
  void survivesTruncatedValuesAndQuotesNoFile() throws Exception {
    etcd.put(SECRET, "k8s:enc:aescbc:v1:key1:".getBytes(UTF_8));
    etcd.put("/registry/pods/a/b", "k8s:enc:aesgcm:v1:key3:x".getBytes(UTF_8));
    etcd.put("/registry/configmaps/a/b", "k8s:enc:secretbox:v1:box:2:x".getBytes(UTF_8));
    assertFails("kubeadm", "«secrets»", "«pods»", "«configmaps»");
    machine.write(ENCRYPTION, "secret: [hunter2");
    String result = inspect().verify(machine.collect("kubeadm")).toString();
    assertTrue(result.contains("not a valid encryption configuration"), result);
    assertFalse(result.contains("hunter2"), result);
  }

  @Test
  void rejectsKeysOfAnotherCluster() throws Exception {
    machine.write(PKI + "/ca.crt", SampleMachine.resource("pki/front-proxy-ca.crt"));
    machine.write(PKI + "/sa.key", SampleMachine.resource("pki/ca.key"));
    assertFails("kubeadm", "sa.key does not match", "is not the CA", "ca.key does not match");
  }

  @Test
  void acceptsAnExternalCaButNoMissingFile() throws Exception {
    Files.delete(machine.at(PKI + "/ca.key"));
    assertPasses("kubeadm", "/ca.crt is an external CA");
    Files.delete(machine.at(PKI + "/ca.crt"));
    Files.delete(machine.at(PKI + "/sa.key"));
    assertFails("kubeadm", "ca.crt was not saved: ", "sa.key was not saved");
    assertEquals(
        SampleMachine.API_SERVER + " was not saved",
        inspect().verify(machine.collect("")).failures().get(0));
  }

  @Test
  void decryptsTheBootstrapDataOfK3s() throws Exception {
    objects("bootstrap.txt").forEach(etcd::put);
    String token = "/var/lib/rancher/k3s/server/token";
    machine.write(token, "K10" + "ab".repeat(32) + "::server:test::pass:word\n");
    assertPasses("k3s", "the server token decrypts", "key1 (aescbc) decrypts");
    machine.edit(token, "word", "rotated");
    assertFails("k3s", "token does not decrypt", "key1", "key3", "box");
  }

  @Test
  void requiresNothingForAPlainEtcd() throws Exception {
    clear();
    etcd.putMany("/service/a/", 3);
    assertFalse(inspect().isKubernetes());
    assertEquals(
        new Verification(List.of(), List.of()), inspect().verify(machine.collect("", "/srv")));
    assertEquals(1, inspect().verify(machine.collect("", "/none")).failures().size());
  }

  @Test
  void keepsFewOfManyObjectsButAlwaysTheOldestAndTheNewest() {
    EncryptionSamples samples = new EncryptionSamples();
    String key = "aescbc:v1:key1";
    for (int i = 1; i <= 100_001; i++) {
      samples.add("secrets", i, Bytes.of("k8s:enc:" + key + ":" + i));
    }
    List<Bytes> heads = samples.heads(new EncryptionSamples.Group("secrets", key));
    assertEquals(2 + 100_000 / 16, heads.size());
    assertEquals(
        List.of(Bytes.of("k8s:enc:" + key + ":1"), Bytes.of("k8s:enc:" + key + ":100001")),
        heads.subList(0, 2));
  }

  private static void clear() {
    etcd.call("kv/deleterange", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
  }

  private static Map<String, byte[]> objects(String file) throws IOException {
    return SampleMachine.resource(file)
        .lines()
        .filter(line -> line.startsWith("/"))
        .map(line -> line.split(" ", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> Base64.getDecoder().decode(pair[1])));
  }

  private StateInspection inspect() throws E2dException {
    Path file = dir.resolve("etcd.db");
    etcd.etcdctl("snapshot", "save", file.toString());
    return (StateInspection) new ControlPlanesComponent(RecordReader::new).inspect(file);
  }

  private void assertPasses(String of, String... notes) throws E2dException {
    Verification result = inspect().verify(machine.collect(of));
    assertEquals(List.of(), result.failures());
    assertMentions(result.notes(), notes);
  }

  private void assertFails(String of, String... failures) throws E2dException {
    List<String> found = inspect().verify(machine.collect(of)).failures();
    assertEquals(failures.length, found.size(), found.toString());
    assertMentions(found, failures);
  }

  private static void assertMentions(List<String> lines, String... parts) {
    for (String part : parts) {
      assertTrue(lines.stream().anyMatch(line -> line.contains(part)), part + " in " + lines);
    }
  }
}
