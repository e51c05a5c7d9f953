package sh.crit.e2d.keyspace.internal.controlplane.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.internal.etcd.data.Bytes;
import sh.crit.e2d.internal.snapshot.ControlPlaneFiles;
import sh.crit.e2d.internal.snapshot.ControlPlanes.RestoreGuide;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.YamlValue;

class RestoreStepsTest {
  private static final String CLUSTER =
      """
      apiVersion: kubeadm.k8s.io/v1beta4
      controlPlaneEndpoint: api.example:6443
      apiServer:
        certSANs: [10.0.0.1, 10.0.0.10]
        extraArgs: [{name: profiling, value: "false"}]
      """;
  private static final String API_SERVER =
      """
      spec:
        containers:
        - command: [kube-apiserver, --advertise-address=10.0.0.1, --profiling=false,
            --allow-privileged=true, --enable-admission-plugins=AlwaysPullImages,
            --etcd-keyfile=/pki/apiserver-etcd-client.key, --encryption-provider-config=/enc/keys]
          volumeMounts: [{name: enc, mountPath: /enc}, {name: k8s-certs, mountPath: /pki}]
        volumes:
        - {name: enc, hostPath: {path: /srv/enc}}
        - {name: k8s-certs, hostPath: {path: /etc/kubernetes/pki}}
      """;
  private static final String ETCD =
      """
      spec:
        containers:
        - command: [etcd, --name=first, --data-dir=/data]
          volumeMounts: [{name: etcd-data, mountPath: /data}]
        volumes: [{name: etcd-data, hostPath: {path: /srv/etcd}}]
      """;

  private final SortedMap<String, Bytes> files = new TreeMap<>();
  @TempDir Path dir;

  @Test
  void keepsManualFlagsAndTheirVolumes() {
    RestoreGuide guide = kubeadm(CLUSTER);

    YamlValue server = cluster(guide).get("apiServer");
    assertEquals("/enc/keys", server.get("extraArgs").items().get(4).get("value").text());
    assertEquals(
        List.of("/srv/enc"),
        server.get("extraVolumes").items().stream().map(v -> v.get("hostPath").text()).toList());
    assertEquals(
        List.of(
            "#   kube-apiserver --enable-admission-plugins",
            "#   kube-apiserver --encryption-provider-config"),
        lines(guide, "kube-apiserver --"));
    assertEquals(List.of("#   line 11: 10.0.0.1"), lines(guide, "  line "));
  }

  @Test
  void writesArgumentsAsAMapForOlderKubeadm() {
    YamlValue server = cluster(kubeadm("apiVersion: kubeadm.k8s.io/v1beta3")).get("apiServer");

    assertEquals("/enc/keys", server.get("extraArgs").get("encryption-provider-config").text());
  }

  @Test
  void leavesUnusualTargetsToTheOperator() {
    save("", "etc/cron.d/job", "srv/enc/keys");
    save("etc/kubernetes/", "../shadow", "a\n/etc/shadow", "admin.conf", "manifests/other.yaml");
    save("etc/kubernetes/pki/", "ca.key", "apiserver.crt", "apiserver-etcd-client.key");

    RestoreGuide guide = kubeadm(CLUSTER);

    assertEquals("/etc/kubernetes/pki/ca.key\n", guide.generated().get("new-address.list"));
    assertEquals(5, guide.generated().get("old-address.list").lines().count());
    assertEquals(2, lines(guide, "ls /srv/enc/keys").size());
    assertEquals(2, lines(guide, "ls /etc/kubernetes/pki/sa.key").size());
    assertEquals(2, lines(guide, "--data-dir=\"$DATA_DIR\"/restored").size());
  }

  @Test
  void requiresTheHostPathsThatThePodsNeed() {
    String scheduler =
        """
        spec:
          containers:
          - command: [kube-scheduler, --config=/a/config, --kubeconfig=/k]
            volumeMounts: [{name: a, mountPath: /a}, {name: b, mountPath: /b},
              {name: c, mountPath: /c}, {name: kubeconfig, mountPath: /k}]
          volumes:
          - {name: a, hostPath: {path: /srv/scheduler, type: DirectoryOrCreate}}
          - {name: b, hostPath: {path: /var/log/audit, type: Directory}}
          - {name: c, hostPath: {path: /etc/kubernetes/pki, type: Directory}}
          - {name: kubeconfig, hostPath: {path: /etc/kubernetes/scheduler.conf, type: File}}
        """;
    files.put("etc/kubernetes/manifests/kube-scheduler.yaml", Bytes.of(scheduler));
    save("etc/kubernetes/pki/", "ca.key");

    RestoreGuide guide = kubeadm(CLUSTER);

    assertEquals(2, lines(guide, "ls /srv/scheduler/config ").size());
    assertEquals(2, lines(guide, "ls /var/log/audit ").size());
    assertEquals(List.of(), lines(guide, "ls /etc/kubernetes/pki "));
    assertEquals(List.of(), lines(guide, "scheduler.conf"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --wal-dir=/log/w   | OTHER        | /fast/w     |
          --wal-dir=/data/w  | OTHER        | /srv/etcd/w | /srv/etcd/w
          --wal-dir=w        | OTHER        | /srv/etcd/w | /srv/etcd/w
          --logger=zap       | ETCD_WAL_DIR | /fast       |
          --config-file=/c   | OTHER        |             |
          """)
  void restoresTheLogWhereEachManifestExpectsIt(
      String flag, String variable, String saved, String regenerated) {
    String etcd =
        """
        spec:
          containers:
          - command: [etcd, --data-dir=/data, %s]
            env: [{name: %s, value: /log}]
            workingDir: /data
            volumeMounts: [{name: etcd-data, mountPath: /data}, {name: log, mountPath: /log}]
          volumes: [{name: etcd-data, hostPath: {path: /srv/etcd}}, {name: log, hostPath: {path: /fast}}]
        """;
    manifests(API_SERVER, etcd.formatted(flag, variable));
    String stored = "etcd: {local: {extraEnvs: [{name: ETCD_WAL_DIR, value: /log}]}}";

    RestoreGuide guide = guide("kubeadm", CLUSTER + stored, "first");

    String confirmation =
        saved == null ? "does not show where" : "WAL directory was " + saved + ".";
    assertEquals(regenerated == null ? 1 : 2, lines(guide, confirmation).size());
    assertEquals(regenerated == null ? 1 : 2, lines(guide, "*.wal \"$WAL_DIR\"").size());
    YamlValue local = cluster(guide).get("etcd").get("local");
    assertEquals(List.of(), local.get("extraEnvs").items());
    assertEquals(
        Stream.ofNullable(regenerated).toList(),
        local.get("extraArgs").items().stream()
            .filter(argument -> argument.get("name").text().matches("wal-dir|config-file"))
            .map(argument -> argument.get("value").text())
            .toList());
  }

  @ParameterizedTest
  @CsvSource({"data/member/wal, 0", "fast/wal, 1", "new/wal, 0"})
  void movesAnOldLogAside(String wal, long movedAside) throws Exception {
    Files.writeString(Files.createDirectories(dir.resolve("fast/wal")).resolve("7.wal"), "old");
    Files.writeString(Files.createDirectories(dir.resolve("data/member/wal")).resolve("0.wal"), "");
    StepsText text = new StepsText(dir, dir, dir);
    text.block(StepsText.replaceLog("data", wal));

    assertEquals(0, shell("-c", String.join("\n", text.guide().lines())));

    assertEquals(List.of("0.wal"), List.of(dir.resolve(wal).toFile().list()));
    try (Stream<Path> all = Files.walk(dir)) {
      assertEquals(
          movedAside, all.filter(file -> file.toString().matches(".*-former-\\d+/7.wal")).count());
    }
  }

  @Test
  void usesTheSavedManifestsOnlyWithAnOldNodeName() throws Exception {
    List<String> guards = lines(kubeadm(CLUSTER), "new name");

    assertEquals(1, guards.size());
    assertEquals(0, shell("-c", "NODE=first;" + guards.get(0) + " :"));
    assertEquals(1, shell("-c", "NODE=firs;" + guards.get(0) + " :"));
  }

  @Test
  void warnsIfTheEndpointMayBeAnotherMachine() {
    String hint = "was another control plane machine";

    assertEquals(1, lines(kubeadm(CLUSTER.replace("api.example", "10.0.0.2")), hint).size());
    assertEquals(List.of(), lines(kubeadm(CLUSTER.replace("api.example", "10.0.0.1")), hint));
    assertEquals(List.of(), lines(kubeadm(CLUSTER), hint));
  }

  @Test
  void keepsTheClientKeyOfAnExternalEtcd() {
    save("etc/", "ssl/etcd/ssl/ca.pem", "kubernetes/pki/apiserver-etcd-client.key");

    RestoreGuide guide = kubeadm(CLUSTER + "etcd: {external: {endpoints: [a]}}");

    assertEquals(1, lines(guide, "snapshot restore").size());
    assertEquals("/etc/ssl/etcd/ssl/ca.pem\n", guide.generated().get("etcd.list"));
    assertTrue(guide.generated().get("new-address.list").contains("apiserver-etcd-client.key"));
    assertFalse(cluster(guide).get("etcd").get("local").isPresent());
  }

  @Test
  void resetsRke2UnlessRancherManagesIt() {
    save("", "var/lib/rancher/rke2/server/token");
    assertEquals(1, lines(guide("rke2", "", "a"), "rke2 server --cluster-reset").size());
    assertEquals(List.of(), lines(guide("rke2", "", "a"), "classified"));

    save("", "etc/rancher/rke2/config.yaml.d/50-rancher.yaml");
    assertEquals(List.of(), lines(guide("rke2", "", "a"), "--cluster-reset"));
  }

  @Test
  void printsGeneralStepsForAnInvalidConfiguration() {
    for (String yaml : List.of("", "[", "text", "&a {*a : *a}", "a: !!int x", "a: !!map x")) {
      assertEquals(1, lines(kubeadm(yaml), "no usable kubeadm configuration").size(), yaml);
    }
  }

  @Test
  void printsStoredValuesAsInertText() throws Exception {
    String forged = "-x\nEVIL\rEVIL'EVIL$(EVIL)`EVIL`;EVIL\033EVIL";
    String escaped = forged.replace("\n", "\\n").replace("\r", "\\r").replace("\033", "\\e");
    save("", forged, forged + "/server/token", "etc/rancher/k3s/config.yaml" + forged);
    String values = "--[a-z-]+=[^,\\]]+|/srv/\\w+";
    String appended = "\"$0" + escaped.replace("\\", "\\\\").replace("$", "\\$") + "\"";
    manifests(API_SERVER.replaceAll(values, appended), ETCD.replaceAll(values, appended));
    String cluster =
        "{apiVersion: X, kubernetesVersion: X, controlPlaneEndpoint: X, certificatesDir: X}"
            .replace("X", "\"" + escaped + "\"");

    for (String system : List.of("kubeadm", "k3s", forged)) {
      String steps = String.join("\n", guide(system, cluster, forged).lines());
      assertFalse(steps.contains("no usable"), steps);
      assertFalse(steps.replace("_EVIL", "").contains("EVIL"), steps);
      assertEquals(0, shell("-nc", steps), steps);
    }
  }

  @Test
  void stopsInsteadOfOverwriting() throws Exception {
    Path target = dir.resolve("etc/key");
    Path saved = Path.of(dir + "/files" + target);
    Files.createDirectories(saved.getParent());
    Files.writeString(saved, "saved");
    StepsText text = new StepsText(dir, dir, dir);
    text.block(List.of(text.copy("list", List.of(target.toString())), "touch next"));
    Files.writeString(dir.resolve("list"), text.guide().generated().get("list"));
    String steps = String.join("\n", text.guide().lines());

    assertEquals(0, shell("-c", steps));
    assertEquals("saved", Files.readString(target));

    Files.delete(dir.resolve("next"));
    Files.writeString(target, "newer");
    assertEquals(1, shell("-c", steps));
    assertEquals("newer", Files.readString(target));
    assertFalse(Files.exists(dir.resolve("next")));
  }

  private static int shell(String option, String script) throws IOException, InterruptedException {
    return new ProcessBuilder("sh", option, script).start().waitFor();
  }

  private void save(String prefix, String... names) {
    Stream.of(names).forEach(name -> files.put(prefix + name, Bytes.of("classified")));
  }

  private void manifests(String apiServer, String etcd) {
    files.put("etc/kubernetes/manifests/kube-apiserver.yaml", Bytes.of(apiServer));
    files.put("etc/kubernetes/manifests/etcd.yaml", Bytes.of(etcd));
  }

  private RestoreGuide kubeadm(String cluster) {
    manifests(API_SERVER, ETCD);
    return guide("kubeadm", cluster, "first");
  }

  private RestoreGuide guide(String system, String cluster, String node) {
    return RestoreSteps.of(
        new ControlPlaneFiles(system, node, files, List.of(node)),
        new ClusterFacts(cluster, "", List.of(node)),
        dir.resolve("it's.db"),
        dir,
        Path.of("etcdutl"));
  }

  private static YamlValue cluster(RestoreGuide guide) {
    String document = guide.generated().get("kubeadm.yaml").split("---\n", -1)[1];
    return YamlValue.parse(Bytes.of(document).toArray());
  }

  private static List<String> lines(RestoreGuide guide, String part) {
    return guide.lines().stream().filter(line -> line.contains(part)).toList();
  }
}
