package sh.crit.e2d.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sh.crit.e2d.config.internal.model.ConfigAdminProperties;
import sh.crit.e2d.config.internal.model.LiveUpdate;
import sh.crit.e2d.testkit.net.TestPki;

class CompanionKeysTest {

  private static final String STORE = "\nsnapshot: {file: /backups/etcd.snapshot}\n";

  private static final String MANIFEST =
      """
      spec:
        containers:
        - command:
          - etcd
          - --cert-file=/pki/server.crt
          - --key-file=/pki/server.key
          - --data-dir
          - /var/lib/etcd
          - --listen-client-urls=https://0.0.0.0:2479,https://192.0.2.7:2479
          - --quota-backend-bytes=8589934592
          - --trusted-ca-file=/pki/ca.crt
          volumeMounts:
          - {mountPath: /var/lib/etcd, name: etcd-data}
          - {mountPath: /pki, name: etcd-certs}
        volumes:
        - {hostPath: {path: PKI}, name: etcd-certs}
        - {hostPath: {path: /srv/restored}, name: etcd-data}
      """;

  @TempDir Path dir;

  private static LoadResult load(String yaml) {
    return new ConfigurationLoader(Set.of())
        .load(new ConfigurationSource.StandardInput(yaml), Map.of());
  }

  private static void assertRefused(String problem, String yaml) {
    List<ConfigurationProblem> problems = load(yaml).problems();
    assertEquals(1, problems.size(), problems.toString());
    assertTrue(problems.toString().contains(problem), problems.toString());
  }

  @Test
  void aManifestGivesThePlacesOnTheMachine() throws Exception {
    Path manifest =
        Files.writeString(dir.resolve("etcd.yaml"), MANIFEST.replace("PKI", dir.toString()));
    String yaml = "companion: {of: " + manifest + "}" + STORE;
    Configuration read = load(yaml).configuration();
    assertEquals(List.of("https://127.0.0.1:2479"), read.get(Keys.COMPANION_ENDPOINTS));
    assertEquals(Optional.of(Path.of("/srv/restored")), read.get(Keys.COMPANION_ETCD_DATA_DIR));
    assertEquals(Optional.of(dir.resolve("server.key")), read.get(Keys.COMPANION_KEY));
    assertEquals(8L << 30, read.quotaBytes());

    Path client = Files.createFile(dir.resolve("healthcheck-client.crt"));
    assertEquals(Optional.of(client), load(yaml).configuration().get(Keys.COMPANION_CERT));
    assertRefused("is empty", "companion: {of: " + client + "}" + STORE);
    Files.writeString(manifest, "spec: {}");
    assertRefused("has no container", yaml);
  }

  @Test
  void writtenKeysWinOverThePlacesOfADistribution() throws Exception {
    Configuration read =
        load("companion: {of: RKE2, endpoints: '192.0.2.7, [2001:db8::1]:2479', etcdDataDir: off}"
                + STORE)
            .configuration();
    assertEquals(
        List.of("https://192.0.2.7:2379", "https://[2001:db8::1]:2479"),
        read.get(Keys.COMPANION_ENDPOINTS));
    assertEquals(Optional.empty(), read.get(Keys.COMPANION_ETCD_DATA_DIR));
    assertEquals(
        Optional.of(Path.of("/var/lib/rancher/rke2/server/tls/etcd/server-client.crt")),
        read.get(Keys.COMPANION_CERT));
    assertEquals(Path.of("/var/lib/e2d-companion"), read.dataDir());
    assertTrue(read.get(Keys.SNAPSHOT_INTERVAL).auto());
  }

  @Test
  void nothingThatManagesEtcdOrWritesToItIsConfigured() throws Exception {
    Set<String> pids =
        ConfigAdminProperties.of(load("companion: {of: k3s}" + STORE).configuration()).keySet();
    assertEquals(
        "companion etcd keyspace plugins shell snapshot storage.s3 web",
        pids.stream()
            .map(pid -> pid.replace("sh.crit.e2d.", ""))
            .sorted()
            .collect(Collectors.joining(" ")));
  }

  @Test
  void filesAreSavedOnlyWithEncryption() throws Exception {
    String saving = "companion: {of: K3s, saveFiles: true}";
    assertRefused("requires encryption", saving + STORE);
    TestPki pki = new TestPki(dir);
    Configuration encrypted =
        Loading.valid(
            saving
                + STORE.replace("}", ", encryption: true}")
                + "tls: {caCert: %s, caKey: %s}"
                    .formatted(pki.caCert, Files.createFile(dir.resolve("ca.key"))));
    Map<String, Object> snapshot = ConfigAdminProperties.of(encrypted).get("sh.crit.e2d.snapshot");
    assertEquals(true, snapshot.get("saveFiles"));
    assertEquals("k3s", snapshot.get("companionOf"));

    Configuration untilRestart =
        LiveUpdate.of(Loading.valid("companion: {of: k3s}" + STORE), encrypted).inForce();
    assertFalse(untilRestart.get(Keys.SNAPSHOT_ENCRYPTION));
    assertFalse(untilRestart.get(Keys.COMPANION_SAVE_FILES));
  }

  @Test
  void extraPathsKeepTheirCommasAndSpaces() {
    String yaml = "companion: {of: k3s, extraPaths: %s}" + STORE;
    for (Configuration read :
        List.of(
            Loading.valid(yaml.formatted("['/etc/a, b', /etc/c d/]")),
            Loading.valid(yaml.formatted("'/etc/a, b,/etc/c d,'")),
            Loading.loaded(
                    "companion: {of: k3s}" + STORE,
                    Map.of("E2D_COMPANION_EXTRA_PATHS", "['/etc/a, b', '/etc/c d']"))
                .configuration())) {
      Object paths = ConfigAdminProperties.of(read).get("sh.crit.e2d.snapshot").get("extraPaths");
      assertEquals(List.of("/etc/a, b", "/etc/c d"), List.of((String[]) paths));
    }
    assertRefused("is relative", yaml.formatted("[etc/a]"));
    assertRefused("is the root directory", yaml.formatted("[/etc/..]"));
  }

  @Test
  void nodesAndCompanionsGetTheWindow() {
    String window = "Sat,Sun 02:00-04:00 Europe/Berlin";
    String etcd = "etcd:\n  maintenanceWindow: " + window;
    String companion = "companion: {of: k3s}" + STORE + etcd;
    assertEquals(window, window("core", etcd));
    assertEquals(window, window("companion", companion));
    assertEquals("", window("companion", companion + "\n  defragment: false"));
    assertRefused("is not a maintenance window", companion.replace("Berlin", "Bonn"));
  }

  private static Object window(String pid, String yaml) {
    return ConfigAdminProperties.of(Loading.valid(yaml))
        .get("sh.crit.e2d." + pid)
        .get("maintenanceWindow");
  }

  @Test
  void refusesWhatCouldTouchEtcd() throws Exception {
    assertRefused("is not known", "companion: {of: k8s}" + STORE);
    assertRefused("is needed by a companion", "companion: {etcdDataDir: /srv/etcd}" + STORE);
    assertRefused("snapshot.file", "companion: {of: k3s}");
    assertRefused("contains a login", "companion: {endpoints: ['http://a:b@c']}" + STORE);
    assertRefused(
        "runs its own etcd", "companion: {of: k3s}\nfollow: /other/etcd.snapshot" + STORE);
    assertRefused(
        "belongs to etcd",
        "companion: {endpoints: [a], etcdDataDir: /srv/etcd}\ndataDir: /srv/etcd/e2d" + STORE);
    Files.createDirectory(dir.resolve("member"));
    assertRefused("belongs to etcd", "companion: {endpoints: [a]}\ndataDir: " + dir + STORE);
  }

  @Test
  void aStoreIsReadWithoutTheOtherFilesOfALostMachine() throws Exception {
    Path key = Files.writeString(dir.resolve("ca.key"), "-----BEGIN PRIVATE KEY-----\n");
    String yaml =
        "tls: {caCert: /gone/ca.crt, caKey: /gone/ca.key}\ncompanion: {of: /gone/etcd.yaml}"
            + STORE;
    Map<String, Object> snapshot =
        new StoreAccess(
                new ConfigurationSource.StandardInput(yaml), Optional.empty(), Optional.of(key))
            .properties(dir, Map.of(), new PluginSettings(List.of()))
            .get("sh.crit.e2d.snapshot");
    assertEquals("file:///backups/etcd.snapshot", snapshot.get("url"));
    assertEquals(key.toString(), snapshot.get("caKey"));
    assertEquals(true, snapshot.get("encryption"));
    assertEquals(
        List.of("", 0L), List.of(snapshot.get("clientUrl"), snapshot.get("intervalMillis")));
  }

  @Test
  void anExpiredCertificateIsInvalidButStopsNoStart() throws Exception {
    TestPki pki = new TestPki(dir.resolve("pki"));
    pki.issue("c", TestPki.Form.PKCS8_EC, Instant.now().minusSeconds(60));
    String yaml =
        "dataDir: %s%ncompanion: {endpoints: ['https://127.0.0.1'], caCert: %s, cert: %s, key: %s}%nsnapshot: {file: %s}"
            .formatted(
                dir.resolve("data"),
                pki.caCert,
                pki.cert("c"),
                pki.key("c"),
                dir.resolve("backup"));
    LoadResult.Loaded loaded = (LoadResult.Loaded) load(yaml);
    Preflight machine = new Preflight(Optional.empty(), Map.of());
    String expired = pki.cert("c") + " expired on ";

    assertTrue(
        machine.validate(loaded, dir.resolve("data")).problems().toString().contains(expired));
    assertTrue(machine.check(loaded).warnings().toString().contains(expired));
    pki.issueForClient("c");
    assertFalse(
        machine
            .validate(loaded, dir.resolve("data"))
            .problems()
            .toString()
            .contains(pki.cert("c").toString()));
  }
}
