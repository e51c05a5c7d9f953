package sh.crit.e2d.itests.appliance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static sh.crit.e2d.itests.harness.Waits.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.itests.harness.Commands;
import sh.crit.e2d.itests.harness.Distribution;
import sh.crit.e2d.testkit.cloud.RealApiServer;
import sh.crit.e2d.testkit.net.FreePorts;
import sh.crit.e2d.testkit.slots.Slots;

/**
 * The packed chart with helm 3 and 4, and a real API server that enforces the restricted Pod
 * Security Standard. No pod runs. With {@code -De2d.manual.write}, the manifest of the manual is
 * written again.
 */
@Tag("long")
@Slots(Slots.CPU)
class ChartIT {
  private static final String DEFINITIONS =
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

  @TempDir static Path dir;
  private static RealApiServer server;
  private static Helm helm3;
  private static Helm helm4;

  @BeforeAll
  static void start() throws Exception {
    helm3 = new Helm(3, dir);
    helm4 = new Helm(4, dir);
    assumeTrue(RealApiServer.program().isPresent(), "SKIPPED: no kube-apiserver on PATH");
    server = new RealApiServer(dir);
    Files.writeString(dir.resolve("kubeconfig"), server.kubeconfig());
    server.awaitReady();
    define("cert-manager.io", "Issuer");
    define("cert-manager.io", "Certificate");
    define("monitoring.coreos.com", "ServiceMonitor");
    define("monitoring.coreos.com", "PrometheusRule");
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"defaults", "production", "password", "standby", "single"})
  void helmKubernetesAndE2dAccept(String name, @TempDir Path root) throws Exception {
    helm3.onChart("lint --strict", "-f", values(name)).orFail();
    helm4.onChart("lint --strict", "-f", values(name)).orFail();
    List<JsonObject> objects = render(name);
    create(name, objects);
    validate(objects, root);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          size=4                                                    | size
          replicaCount=3                                            | replicaCount
          image.repository=                                         | image.repository is not set
          storage.size=10GB                                         | storage.size
          resources.limits.memory=1G                                | resources.limits.memory is less
          resources.limits.cpu=0.2                                  | resources.limits.cpu is less
          backup.url=s3:///etcd.snapshot                            | backup.url has no bucket
          backup.url=https://a.blob.core.windows.net/               | backup.url has no bucket
          backup.url=gcs://b                                        | backup.url is not a built-in type of store
          backup.url=s3://user:secret@b                             | backup.url contains credentials
          backup.url=file:///tmp/b                                  | backup.url is not on a shared volume
          backup.s3.region=east                                     | backup.s3 needs backup.url
          backup.url=s3://b,backup.encryption=true,tls.enabled=false | backup.encryption needs a CA
          backup.secondary=s3://a                                   | backup.secondary needs backup.url
          backup.url=s3://b,backup.secondary=s3://b                 | backup.secondary needs another store
          backup.url=s3://b,backup.secondary=s3://a,standby.follow=s3://a | backup.secondary needs another store
          backup.url=s3://b,backup.secondary=file:///a/b            | backup.secondary is not on a shared volume
          backup.url=s3://b,config.snapshot.secondary=s3://a        | use the value backup.secondary
          backup.restoreFrom=s3://a                                 | backup.restoreFrom needs another store
          backup.url=s3://b,backup.restoreFrom=s3://b               | backup.restoreFrom needs another store
          backup.url=s3://b?secretKey=a                             | a query with unknown settings
          backup.url=s3://b,backup.s3.kmsKeyId=a,backup.s3.serverSideEncryption=AES256 | are mutually exclusive
          backup.url=s3://b,backup.restoreFrom=file:///a/b          | backup.restoreFrom is not on a shared volume
          backup.url=s3://b,backup.restoreFrom=s3://a,standby.follow=s3://a | are mutually exclusive
          backup.url=s3://b,backup.restoreFrom=s3://a,companion.of=k3s | backup.restoreFrom
          backup.url=s3://b,backup.restoreFrom=s3://a,backup.encryption=true | CA in tls.existingSecret
          backup.url=s3://b,standby.follow=s3://b                   | standby.follow needs another store
          backup.url=s3://b,backup.encryption=true,standby.follow=s3://a | CA in tls.existingSecret
          backup.url=s3://b,config.snapshot.deltaInterval=1d        | config.snapshot.deltaInterval
          tls.existingSecret=a,tls.certManager.enabled=true         | tls.existingSecret and tls.certManager.enabled
          tls.certManager.issuerRef.name=a                          | could read and write all keys
          tls.certManager.issuerRef.kind=ClusterIssuer              | issuerRef
          tls.certManager.issuerRef.name=a,tls.existingSecret=b     | tls.existingSecret is for a CA with its key
          tls.certManager.issuerRef.name=a,tls.enabled=false        | needs tls.enabled
          tls.certManager.issuerRef.name=a,tls.clients={bad-etcd-peers.default.svc} | common name of a member
          tls.certManager.issuerRef.name=a,config.etcd.flags.peer-cert-allowed-cn=b | set to "bad-etcd-peers.default.svc"
          tls.certManager.issuerRef.name=a,backup.url=s3://b,backup.encryption=true | or a key in backup.keySecret
          tls.serverSecret=a                                        | both tls.serverSecret and tls.peerSecret
          tls.serverSecret=a,tls.peerSecret=b                       | would open the peer port
          tls.serverSecret=a,tls.peerSecret=b,tls.peerCaCert.secret=a | would open the peer port
          tls.serverSecret=a,tls.serverNames={b}                    | tls.serverNames cannot change
          tls.serverSecret=a,config.tls.certLife=9d                 | config.tls accepts only
          tls.serverSecret=a,companion.of=k3s                       | a company CA in tls is only for
          tls.caCert.configMap=a                                    | tls.caCert needs
          tls.caCert.key=a                                          | caCert
          backup.keySecret=a                                        | backup.keySecret needs backup.url
          backup.url=s3://b,config.snapshot.keyFile=/a              | use the value backup.keySecret
          config.cluster.size=5                                     | use the value size
          config.cluster.recover=manual                             | recover
          config.etcd.flags.data-dir=/a                             | config.etcd.flags.data-dir
          companion.of=talos,backup.url=s3://b                      | companion.of
          companion.of=k3s                                          | companion.of needs backup.url
          companion.etcdDataDir=/a                                  | companion.etcdDataDir needs companion.of
          config.companion.caCert=/a                                | config.companion needs companion.of
          companion.of=k3s,backup.url=s3://b,size=5                 | size is only for a release that runs etcd
          companion.of=k3s,backup.url=s3://b,resources.limits.cpu=1 | use the value companion.resources
          companion.of=k3s,backup.url=s3://b,backup.encryption=true | backup.encryption needs tls.existingSecret
          companion.saveFiles=true                                  | companion.saveFiles needs companion.of
          companion.of=k3s,companion.saveFiles=true                 | companion.saveFiles needs backup.encryption
          companion.of=k3s,config.companion.saveFiles=true          | use the value companion.saveFiles
          companion.of=k3s,companion.certificatesDir=/a             | needs companion.of=kubeadm
          companion.of=k3s,companion.extraPaths={/a/b}              | extraPaths needs companion.saveFiles
          companion.of=k3s,companion.extraPaths={/etc/keys.yaml}    | would mount /etc over
          companion.of=k3s,companion.extraPaths={/etc/e2d/pki/}     | would mount /etc/e2d/pki over
          companion.of=k3s,companion.extraPaths={/a/../b}           | extraPaths.0
          companion.of=k3s,companion.extraPaths={/a/$(b)/}          | extraPaths.0
          config.etcd.maintenanceWindow=02:00-25:00                 | maintenanceWindow must be
          """)
  void valuesThatCannotWorkAreNamed(String values, String pattern) {
    assertRefused(helm3.onChart("install bad", "--set", values), pattern);
    assertRefused(helm4.onChart("template bad", "--set", values), pattern);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void nothingReplacesTheCa(int major) throws Exception {
    Helm helm = new Helm(major, dir);
    String release = " etcd -n life-" + major;
    String secrets = namespace("life-" + major) + "/secrets/";
    helm.onChart("install" + release).orFail();
    JsonElement ca = data(secrets + "etcd-ca");
    JsonElement client = data(secrets + "etcd-client-tls");

    helm.onChart("upgrade" + release, "--set", "tls.clients={client,second}").orFail();
    assertEquals(at(ca, "ca.crt"), at(data(secrets + "etcd-second-tls"), "ca.crt"));
    assertRefused(
        helm.onChart("upgrade" + release, "--set", "tls.existingSecret=copy"), "would replace");
    server.must("POST", secrets, "{metadata: {name: copy}, data: " + ca + "}");
    helm.onChart("upgrade" + release, "--set", "tls.existingSecret=copy").orFail();
    helm.run("rollback" + release, 1).orFail();
    assertEquals(client, data(secrets + "etcd-client-tls"));
    helm.run("uninstall" + release).orFail();
    helm.onChart("install" + release).orFail();

    JsonObject blind = first(Helm.objects(helm.onChart("template" + release)), "Secret");
    assertTrue(
        server.send("PUT", secrets + "etcd-ca", blind.toString()).body().contains("Forbidden"));
    assertEquals(ca, data(secrets + "etcd-ca"));
    server.must("DELETE", secrets + "etcd-ca", "");
    assertRefused(helm.onChart("upgrade" + release), "CA is gone");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void anUpgradeReplacesACertificateWithoutAnAddress(int major) throws Exception {
    Helm helm = new Helm(major, dir);
    String release = " etcd -n earlier-" + major;
    String secret = namespace("earlier-" + major) + "/secrets/etcd-client-tls";
    helm.run("install" + release, Path.of("src/test/resources/chart/earlier")).orFail();
    JsonElement earlier = data(secret);

    helm.onChart("upgrade" + release).orFail();
    JsonElement safe = data(secret);
    assertNamesOnlyNobody(safe);
    assertEquals(at(earlier, "ca.crt"), at(safe, "ca.crt"));
    assertNotEquals(at(earlier, "tls.key"), at(safe, "tls.key"));
    helm.onChart("upgrade" + release).orFail();
    assertEquals(safe, data(secret));
    helm.run("rollback" + release, 1).orFail();
    assertEquals(earlier, data(secret));
    helm.run("rollback" + release, 3).orFail();
    assertEquals(safe, data(secret));

    assertRefused(
        helm.onChart("upgrade" + release, "--set", "extraEnv[0].name=E2D_PEER_CERT"), "both names");
    assertRefused(
        helm.onChart("upgrade" + release, "--set", "size=5,config.cluster.token=a"),
        "size=3 first");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void noUpgradeSetsTheMembersOfACompanyCaApart(int major) throws Exception {
    Helm helm = new Helm(major, dir);
    String secrets = namespace("company-" + major) + "/secrets/";
    String set = " -n company-" + major + " --set ";
    String company = "tls.certManager.issuerRef.name=first,tls.allowAllClients=true";
    helm.onChart("install own" + set + "size=3").orFail();
    assertRefused(helm.onChart("upgrade own" + set + company), "cannot change between");
    String notes = helm.onChart("install etcd" + set + company).orFail();
    assertTrue(notes.contains("etcd-client-tls") && !notes.contains("copy of the CA"), notes);
    assertFalse(server.send("GET", secrets + "etcd-ca", "").ok());
    assertRefused(helm.onChart("upgrade etcd" + set + "size=3"), "cannot change between");
    assertRefused(helm.onChart("upgrade etcd" + set + "tls.enabled=false"), "cannot be disabled");

    String upgrade = "upgrade etcd --reuse-values" + set;
    server.must("POST", secrets, "{metadata: {name: etcd-server-cert}, stringData: {tls.crt: a}}");
    assertRefused(helm.onChart(upgrade + "size=3"), "lacks ca.crt; set tls.caCert");
    String second = "tls.certManager.issuerRef.name=second";
    assertRefused(
        helm.onChart(upgrade + second + ",tls.caCert.configMap=both"), "all pods at once");
    helm.onChart(upgrade + "tls.caCert.configMap=both").orFail();
    helm.onChart(upgrade + second).orFail();

    String flag = "config.etcd.flags.peer-cert-allowed-cn=";
    String both = flag + "etcd-peers.company-" + major + ".svc\\,other";
    assertRefused(helm.onChart(upgrade + both + ",tls.peerCommonName=other"), "would reject");
    helm.onChart(upgrade + both).orFail();
    assertRefused(helm.onChart(upgrade + flag + "other,tls.peerCommonName=other"), "would reject");
    helm.onChart(upgrade + "tls.peerCommonName=other").orFail();
    helm.onChart(upgrade + flag + "other").orFail();
  }

  @Test
  void aLongPeerNameStaysUniqueAndCoversSevenPods() {
    String command =
        "template etcd --set tls.certManager.issuerRef.name=a,tls.allowAllClients=true -n ";
    List<JsonObject> objects = Helm.objects(helm4.onChart(command + "n".repeat(60) + "1"));
    JsonObject peer = all(objects, "Certificate").get(1);
    String name = text(peer, "spec/commonName");
    assertTrue(name.length() <= 64, name);
    assertTrue(configuration(objects).contains("peer-cert-allowed-cn: " + name + "\n"));
    assertFalse(helm4.onChart(command + "n".repeat(60) + "2").orFail().contains(name));
    assertEquals(7, at(peer, "spec/dnsNames").getAsJsonArray().size());
  }

  @Test
  void existingSecretsMayHaveAPeerCaOfTheirOwn() throws Exception {
    String values =
        "tls.serverSecret=a,tls.peerSecret=b,tls.peerCaCert.secret=b,tls.caCert.configMap=c,"
            + "tls.caCert.key=roots.pem,auth.existingSecret=root";
    List<JsonObject> objects =
        Helm.objects(helm3.onChart("template etcd -n existing", "--set", values));
    create("existing", objects);
    assertEquals(List.of(), all(objects, "Secret"));
    assertEquals(List.of(), all(objects, "Certificate"));
    String pod = template(objects).toString().replace("\"", "");
    assertTrue(pod.contains("configMap:{name:c,items:[{key:roots.pem,path:ca.crt}]"), pod);
    assertTrue(pod.contains("secret:{name:b,items:[{key:ca.crt,path:peer-ca.crt}]"), pod);
    assertTrue(pod.contains("E2D_PEER_CA_CERT,value:/etc/e2d/pki/peer-ca.crt"), pod);
  }

  @ParameterizedTest
  @CsvSource({
    "standby, standby.follow=s3://a",
    "companion, 'companion.of=k3s,companion.saveFiles=true'"
  })
  void noUpgradeLosesABackupKey(String name, String values) throws Exception {
    String secrets = namespace("key-" + name) + "/secrets/";
    String secret = "{metadata: {name: %s}, stringData: {%s: \"%s\"}}";
    server.must("POST", secrets, secret.formatted("old", "keys", "a".repeat(64)));
    server.must("POST", secrets, secret.formatted("new", "keys", "b".repeat(64)));
    server.must("POST", secrets, secret.formatted("misnamed", "key", "a".repeat(64)));
    String lines = "b".repeat(64) + "\\r\\n" + "a".repeat(64);
    server.must("POST", secrets, secret.formatted("both", "keys", lines));
    String upgrade =
        "upgrade -i etcd -n key-%s --set %s,backup.url=s3://b,backup.encryption=true,backup.keySecret="
            .formatted(name, values);

    assertRefused(helm4.onChart(upgrade + "misnamed"), "lacks the entry");
    assertTrue(helm4.onChart(upgrade + "old").orFail().contains("copy of the Secret old"));
    assertRefused(helm4.onChart(upgrade), "unreadable without the keys in the secret old");
    assertRefused(helm4.onChart(upgrade + "new"), "unreadable without the keys in the secret old");
    helm4.onChart(upgrade + "both").orFail();
  }

  @Test
  void aCompanionKeepsTheCaOfItsEarlierBackups() throws Exception {
    String secrets = namespace("earlier-key") + "/secrets/";
    server.must("POST", secrets, "{metadata: {name: ca}}");
    String upgrade =
        "upgrade -i e2d -n earlier-key --set companion.of=k3s,backup.url=s3://b,backup.encryption=true,";
    helm3.onChart(upgrade + "tls.existingSecret=ca").orFail();
    assertRefused(helm3.onChart(upgrade + "backup.keySecret=key"), "without the CA key");
    helm3.onChart(upgrade + "backup.keySecret=key,tls.existingSecret=ca").orFail();
    server.must("DELETE", secrets + "ca", "");
    helm3.onChart(upgrade + "backup.keySecret=key").orFail();
  }

  @Test
  void openShiftAssignsTheIdsUnlessVolumesOrValuesHaveOthers() throws Exception {
    String fixed = "[7980, 7980, 7980]";
    for (String name : List.of("refused", "running", "stopped")) {
      assertEquals(fixed, idsAfter(helm3, "install --create-namespace", name));
    }
    server.must("PATCH", statefulSet("running") + "/status", "{\"status\": {\"replicas\": 3}}");
    server.must("PATCH", statefulSet("stopped"), "{\"spec\": {\"replicas\": 0}}");
    define("security.openshift.io", "SecurityContextConstraint");
    try {
      assertEquals(fixed, idsAfter(helm3, "upgrade --reuse-values", "running"));
      assertEquals(fixed, idsAfter(helm4, "upgrade --reset-values", "running"));
      assertEquals(fixed, idsAfter(helm3, "upgrade", "stopped"));
      assertEquals("[]", idsAfter(helm3, "upgrade --reuse-values", "refused"));
      assertEquals("[]", idsAfter(helm4, "install --create-namespace", "new"));
      server.must("PATCH", statefulSet("new") + "/status", "{\"status\": {\"replicas\": 3}}");
      assertEquals("[]", idsAfter(helm4, "upgrade", "new"));
      assertEquals(
          "[7980, 7980, 5]", idsAfter(helm4, "upgrade --set podSecurityContext.fsGroup=5", "new"));
      assertEquals(
          fixed, idsAfter(helm3, "upgrade --set securityContext.runAsUser=7980", "refused"));
      String offline = helm4.onChart("template etcd -a security.openshift.io/v1").orFail();
      assertTrue(offline.contains("runAsUser: 7980"));
    } finally {
      server.must("DELETE", DEFINITIONS + "/securitycontextconstraints.security.openshift.io", "");
    }
  }

  /** The user and groups of the members' pods after a command of Helm. */
  private static String idsAfter(Helm helm, String command, String namespace) throws E2dException {
    helm.onChart(command + " etcd -n " + namespace).orFail();
    JsonObject set = server.must("GET", statefulSet(namespace), "");
    JsonObject context = at(set, "spec/template/spec/securityContext").getAsJsonObject();
    return Stream.of("runAsUser", "runAsGroup", "fsGroup")
        .filter(context::has)
        .map(context::get)
        .toList()
        .toString();
  }

  private static String statefulSet(String namespace) {
    return "/apis/apps/v1/namespaces/" + namespace + "/statefulsets/etcd";
  }

  private static void assertNamesOnlyNobody(JsonElement secret) throws CertificateException {
    InputStream pem = new ByteArrayInputStream(Base64.getDecoder().decode(text(secret, "tls.crt")));
    X509Certificate client =
        (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(pem);
    assertEquals("[[7, 0.0.0.0]]", String.valueOf(client.getSubjectAlternativeNames()));
  }

  @Test
  void noCertificateOfAClientOpensTheMembersPort() throws Exception {
    List<JsonObject> objects = render("defaults");
    assertNamesOnlyNobody(all(objects, "Secret").get(1).get("data"));
    assertTrue(configuration(objects).contains("peer-cert-allowed-cn: e2d-peer"));
    JsonObject ofCertManager = all(render("production"), "Certificate").get(1);
    assertEquals("0.0.0.0", text(ofCertManager, "spec/ipAddresses"));

    for (String values :
        List.of(
            "config.tls.peerCert=/a,config.tls.peerKey=/b",
            "extraEnvFrom[0].secretRef.name=unseen",
            "config.etcd.flags.peer-cert-allowed-hostname=a")) {
      String rendered = helm4.onChart("template etcd", "--set", values).orFail();
      assertFalse(rendered.contains("allowed-cn"), values);
    }
  }

  @Test
  void aCopyIsToldItsSource() {
    Commands.Result rendered =
        helm4.onChart("template etcd", "--set", "backup.url=s3://b,backup.restoreFrom=s3://a");
    assertTrue(configuration(Helm.objects(rendered)).contains("restoreFrom: s3://a"));
  }

  @ParameterizedTest
  @CsvSource({"'', StatefulSet", "k3s, DaemonSet"})
  void aSecondStoreHasItsOwnCredentialsAndCanBeRemoved(String companion, String kind) {
    String url = "s3://far/etcd?profile=far&caCert=/etc/e2d/credentials/far.crt";
    String values =
        "companion.of=%s,backup.url=s3://b,backup.existingSecret=stores,backup.secondary="
            .formatted(companion);

    List<JsonObject> with = Helm.objects(helm4.onChart("template etcd", "--set", values + url));
    List<JsonObject> off = Helm.objects(helm4.onChart("template etcd", "--set", values + "off"));

    assertTrue(text(first(with, "ConfigMap"), "data/e2d.yaml").contains("secondary: " + url));
    assertTrue(text(first(off, "ConfigMap"), "data/e2d.yaml").contains("secondary: \"off\""));
    String pods = first(with, kind).toString();
    assertTrue(pods.contains("\"mountPath\":\"/etc/e2d/credentials\""), pods);
    assertTrue(pods.contains("\"secretRef\":{\"name\":\"stores\"}"), pods);
    assertEquals(pods, first(off, kind).toString(), "the pods are not replaced");
  }

  @Test
  void theCaOfAnS3ServerLiesBesideTheConfiguration() {
    String values =
        "backup.url=s3://b,backup.s3.caCert=-----BEGIN CERTIFICATE-----,backup.s3.kmsKeyId=alias/a,"
            + "standby.follow=s3://b?region=eu-west-1&profile=far";

    Commands.Result rendered = helm4.onChart("template etcd", "--set", values);

    assertTrue(rendered.orFail().contains("s3-ca.crt: \"-----BEGIN CERTIFICATE-----\""));
    String configuration = configuration(Helm.objects(rendered));
    assertTrue(configuration.contains("caCert: /etc/e2d/config/s3-ca.crt"), configuration);
    assertTrue(configuration.contains("kmsKeyId: alias/a"), configuration);
  }

  @Test
  void secretsOfTheConfigurationAreOnlyInASecret() {
    Stream<String> hidden =
        Keys.all().stream()
            .filter(Key::hidden)
            .map(key -> key.fullName() + (key.equals(Keys.PLUGIN_SETTINGS) ? ".some.token" : ""));
    Stream<String> others =
        Stream.of(
            "discovery.type=a,config.discovery.matches.apiToken", "etcd.flags.discovery-password");
    for (String key : Stream.concat(hidden, others).toList()) {
      Commands.Result rendered =
          helm4.onChart("template etcd", "--set", "config." + key + "=http://zebra");
      assertFalse(rendered.orFail().contains("zebra"), key);
      assertTrue(configuration(Helm.objects(rendered)).contains("zebra"), key);
    }
  }

  @Test
  void aParentWithALongNameHoldsTwoClusters(@TempDir Path parent) throws Exception {
    Files.copy(Helm.chart(), Files.createDirectory(parent.resolve("charts")).resolve("e2d.tgz"));
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: parent
        version: 1.0.0
        dependencies:
          - {name: e2d, version: ">=0.0.0-0", alias: etcd, condition: etcd.enabled}
          - {name: e2d, version: ">=0.0.0-0", alias: events}
        """);
    Files.writeString(
        parent.resolve("values.yaml"),
        """
        global: {imagePullSecrets: [{name: registry}], other: 1}
        etcd: {enabled: true, image: {repository: "registry.example:5000/e2d:1"}}
        events: {image: {repository: e2d}}
        """);
    List<JsonObject> objects =
        Helm.objects(helm4.run("template -n parent", "1." + "x".repeat(51), parent));
    create("parent", objects);
    assertEquals(
        2,
        all(objects, "StatefulSet").stream()
            .map(set -> at(set, "spec/selector"))
            .distinct()
            .count());
  }

  @Test
  void aCompanionOnlyReadsItsMachine() throws Exception {
    helm3.onChart("lint --strict", "-f", values("companion")).orFail();
    List<JsonObject> objects = render("companion");
    String daemonSet = first(objects, "DaemonSet").toString();
    server.must("POST", "/api/v1/namespaces", "metadata: {name: companion}");
    server.must("POST", "/apis/apps/v1/namespaces/companion/daemonsets", daemonSet);
    assertEquals(
        "[DaemonSet, PrometheusRule, Secret, Service, ServiceAccount, ServiceMonitor]",
        objects.stream().map(each -> text(each, "kind")).distinct().sorted().toList().toString());
    JsonElement pod = at(first(objects, "DaemonSet"), "spec/template/spec");
    assertEquals("false", text(pod, "automountServiceAccountToken"));
    assertEquals(
        List.of("/var/lib/rancher/rke2/server/db/etcd", "/var/lib/rancher/rke2/server/tls/etcd"),
        readOnlyHostPaths(pod));
    assertEquals(1, at(first(objects, "ServiceMonitor"), "spec/endpoints").getAsJsonArray().size());
  }

  @Test
  void aCompanionWithoutTheDataDirectoryHasNoCapability() {
    String values = "companion.of=kubeadm,companion.etcdDataDir=off,backup.url=s3://b";
    List<JsonObject> objects = Helm.objects(helm3.onChart("template e2d", "--set", values));
    JsonElement pod = at(first(objects, "DaemonSet"), "spec/template/spec");
    assertEquals(
        List.of("/etc/kubernetes/pki/etcd", "/etc/kubernetes/manifests"), readOnlyHostPaths(pod));
    assertTrue(pod.toString().contains("\"capabilities\":{\"drop\":[\"ALL\"]}"), pod.toString());
    assertTrue(text(first(objects, "ConfigMap"), "data/e2d.yaml").contains("web: 127.0.0.1:"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          of=kubeadm certificatesDir=/pki/               | false | /pki/etcd /etc/kubernetes/manifests
          of=kubeadm certificatesDir=/pki saveFiles=true | true  | /pki/etcd /etc/kubernetes/manifests /etc/kubernetes /pki
          of=kubespray                                   | true  | /etc/etcd.env /etc/ssl/etcd/ssl
          of=kubespray saveFiles=true                    | true  | /etc/etcd.env /etc/ssl/etcd/ssl /etc/kubernetes
          of=rke2                                        | true  | /var/lib/rancher/rke2/server/tls/etcd
          of=k3s saveFiles=true                          | true  | /var/lib/rancher/k3s/server/tls/etcd /etc/rancher/k3s /var/lib/rancher/k3s/server
          of=kubespray saveFiles=true extraPaths={/a/b/c,/a/d,/ab/,/etc/kubernetes/e/} | true | /etc/etcd.env /etc/ssl/etcd/ssl /a /ab /etc/kubernetes
          """)
  void aCompanionMountsOnlyWhatItNeeds(String companion, boolean capability, String paths) {
    String values =
        "backup.url=s3://b,backup.encryption=true,tls.existingSecret=ca"
            + (" etcdDataDir=off " + companion).replace(" ", ",companion.");
    List<JsonObject> objects = Helm.objects(helm4.onChart("template e2d", "--set", values));
    JsonElement pod = at(first(objects, "DaemonSet"), "spec/template/spec");
    assertEquals(paths, String.join(" ", readOnlyHostPaths(pod)));
    assertEquals(capability, pod.toString().contains("DAC_OVERRIDE"));
    assertEquals("spc_t", text(pod, "securityContext/seLinuxOptions/type"));
  }

  @Test
  void onlyPodsWithTheMountsSaveFiles() throws Exception {
    String config = "/api/v1/namespaces/saving/configmaps/e2d-companion";
    String values =
        "companion.of=kubespray,backup.url=s3://b,backup.encryption=true,tls.existingSecret=ca,"
            + "config.etcd.maintenanceWindow=Sat 02:00-04:00";
    helm3.onChart("install e2d -n saving --create-namespace", "--set", values).orFail();
    JsonElement before = data(config);
    assertTrue(text(before, "e2d.yaml").contains("maintenanceWindow: Sat 02:00-04:00"));

    String saving = "companion.saveFiles=true,companion.extraPaths={/a/b,/c/}";
    helm3.onChart("upgrade e2d -n saving --reuse-values", "--set", saving).orFail();

    assertEquals(before, data(config));
    String pods =
        server
            .must("GET", "/apis/apps/v1/namespaces/saving/daemonsets", "")
            .toString()
            .replace("\"", "");
    assertTrue(pods.contains(Keys.COMPANION_SAVE_FILES.variables().get(0) + ",value:true"), pods);
    assertTrue(
        pods.contains(Keys.COMPANION_EXTRA_PATHS.variables().get(0) + ",value:/a/b,/c/"), pods);
    assertTrue(pods.contains("path:/etc/etcd.env,type:File"), pods);
  }

  /** With --reuse-values, Helm leaves out the defaults that the old chart did not have. */
  @ParameterizedTest
  @ValueSource(strings = {"companion.of=kubeadm,backup.url=s3://b", "tls.existingSecret=ca"})
  void theValuesOfTheFirstReleaseAreEnough(String values) {
    String absent =
        ",companion.saveFiles=null,companion.extraPaths=null,companion.certificatesDir=null,"
            + "backup.keySecret=null,backup.secondary=null,tls.certManager.issuerRef=null,tls.certManager.spec=null,"
            + "tls.serverSecret=null,tls.peerSecret=null,tls.peerCommonName=null,tls.caCert=null,"
            + "tls.peerCaCert=null,tls.allowAllClients=null";
    assertEquals(
        helm3.onChart("template e2d", "--set", values).orFail(),
        helm3.onChart("template e2d", "--set", values + absent).orFail());
  }

  @Test
  void aClusterDoesNotBecomeACompanion() throws Exception {
    namespace("turned");
    helm4.onChart("install shop -n turned").orFail();
    assertRefused(
        helm4.onChart("upgrade shop -n turned", "--set", "companion.of=k3s,backup.url=s3://b"),
        "would delete the etcd cluster shop-etcd");
  }

  /** The directories of the machine that a pod mounts. Each must be read-only, at the same path. */
  private static List<String> readOnlyHostPaths(JsonElement pod) {
    JsonElement container = at(pod, "containers").getAsJsonArray().get(0);
    Map<String, JsonElement> mounts = new HashMap<>();
    at(container, "volumeMounts")
        .getAsJsonArray()
        .forEach(mount -> mounts.put(text(mount, "name"), mount));
    List<JsonElement> volumes =
        at(pod, "volumes").getAsJsonArray().asList().stream()
            .filter(volume -> volume.getAsJsonObject().has("hostPath"))
            .toList();
    for (JsonElement volume : volumes) {
      JsonElement mount = mounts.get(text(volume, "name"));
      assertEquals("true", text(mount, "readOnly"));
      assertEquals(text(volume, "hostPath/path"), text(mount, "mountPath"));
    }
    return volumes.stream().map(volume -> text(volume, "hostPath/path")).toList();
  }

  @Test
  void textStaysText() {
    List<JsonObject> objects = render("production");
    Map<String, Map<String, Object>> config = new Yaml().load(configuration(objects));
    assertEquals("0123", config.get("cluster").get("token"));
    assertEquals("echo '{{ .Values }}' \"$HOME\": #yes", config.get("alerts").get("command"));
    assertEquals(
        "first\n---\nkind: {{ second }}", text(template(objects), "metadata/annotations/note"));
    assertEquals(
        "123456789012", text(first(objects, "ServiceAccount"), "metadata/annotations/account"));
  }

  @Test
  void onlyKeysThatNeedARestartReplaceThePods() {
    JsonElement usual = template(render("defaults"));
    String live =
        "size=5,config.alerts.after=2m,config.etcd.flags.snapshot-count=5,backup.url=s3://b";
    assertEquals(usual, template(Helm.objects(helm4.onChart("template etcd", "--set", live))));
    assertNotEquals(
        usual,
        template(Helm.objects(helm4.onChart("template etcd", "--set", "config.tls.certLife=9d"))));
  }

  @Test
  void rulesAndDashboardSeeOnlyTheirCluster() {
    List<JsonObject> objects = render("production");
    for (JsonObject object :
        List.of(first(objects, "PrometheusRule"), first(objects, "ConfigMap"))) {
      String queries = object.toString().replace("\\", "");
      String narrowed = "{namespace=\"production\", service=\"etcd-peers\", job=";
      assertTrue(queries.contains(narrowed), queries);
      assertFalse(queries.replace(narrowed, "").contains("job="), queries);
    }
  }

  @Test
  void theSchemaKnowsEveryKeyOfTheConfiguration() throws IOException {
    Path file = Distribution.sources().resolve("distribution/src/chart/e2d/values.schema.json");
    JsonElement schema = JsonParser.parseString(Files.readString(file));
    for (Key<?> key : Keys.all()) {
      String path =
          key.fullName().replace("snapshot.s3.", "backup.s3.").replace(".", "/properties/");
      String section = path.startsWith("backup/") ? "" : "definitions/config/";
      assertTrue(at(schema, section + "properties/" + path).isJsonObject());
    }
  }

  @Test
  void theChartHasTheVersionOfTheBuild() {
    Map<String, Object> chart = new Yaml().load(helm4.run("show chart", Helm.chart()).orFail());
    assertEquals(Distribution.home().getFileName().toString(), "e2d-" + chart.get("version"));
    assertEquals(chart.get("version"), chart.get("appVersion"));
  }

  @Test
  void theManifestOfTheManualIsGenerated() throws IOException {
    String rendered =
        helm3.onChart("template etcd --skip-tests", "--set", "tls.existingSecret=etcd-ca").orFail();
    String manifest =
        "# An etcd cluster of three pods; see chart.md. It needs the secret etcd-ca. ChartIT generates this file.\n"
            + rendered.replaceAll("(?m)\\A---\n|^(# Source: .*|  namespace: .*)?\n", "");
    Path file = Distribution.sources().resolve("docs/kubernetes/etcd.yaml");
    if (System.getProperty("e2d.manual.write") != null) {
      Files.writeString(file, manifest);
    }
    assertEquals(manifest, Files.readString(file), "run this test with -De2d.manual.write");
  }

  /** Validates the pod's file and variables, with its secrets below another root directory. */
  private static void validate(List<JsonObject> objects, Path root) throws IOException {
    JsonElement ca = first(render("defaults"), "Secret").get("data");
    for (String name : List.of("ca.crt", "ca.key")) {
      mount(root.resolve("etc/e2d/pki/" + name), Base64.getDecoder().decode(text(ca, name)));
    }
    mount(root.resolve("etc/e2d/root/password"), new byte[] {'p'});
    Map<String, String> environment = new HashMap<>();
    JsonElement container = at(template(objects), "spec/containers").getAsJsonArray().get(0);
    for (JsonElement variable : at(container, "env").getAsJsonArray()) {
      String value = variable.getAsJsonObject().has("value") ? text(variable, "value") : "etcd-0";
      environment.put(text(variable, "name"), below(root, value.replace("$(NAMESPACE)", "shop")));
    }
    // The pod's own name would be looked up in DNS.
    environment.put("E2D_HOST", "127.0.0.1");
    environment.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    environment.put("KUBERNETES_SERVICE_PORT", Integer.toString(server.port));
    // A port that is in use fails the validation, and this machine may run an etcd.
    for (String name : List.of("E2D_CLIENT_ADDR", "E2D_PEER_ADDR", "E2D_GOSSIP_ADDR")) {
      environment.put(name, "0.0.0.0:" + FreePorts.next());
    }
    String config = below(root, configuration(objects)).replace(":2381", ":" + FreePorts.next());
    Commands.attempt(
            List.of(Distribution.bin("e2d"), "config", "validate", "-c", "-"), environment, config)
        .orFail();
  }

  /** The file of the nodes, from the object that the pods mount. */
  private static String configuration(List<JsonObject> objects) {
    JsonElement volume = at(template(objects), "spec/volumes").getAsJsonArray().get(0);
    if (volume.getAsJsonObject().has("configMap")) {
      return text(first(objects, "ConfigMap"), "data/e2d.yaml");
    }
    return all(objects, "Secret").stream()
        .filter(each -> text(each, "metadata/name").equals(text(volume, "secret/secretName")))
        .map(each -> new String(Base64.getDecoder().decode(text(each, "data/e2d.yaml")), UTF_8))
        .findFirst()
        .orElseThrow();
  }

  private static String below(Path root, String text) {
    return text.replace("/etc/e2d/", root + "/etc/e2d/").replace("/var/lib/e2d/", root + "/");
  }

  private static void mount(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.setPosixFilePermissions(
        Files.write(file, content), PosixFilePermissions.fromString("r--r-----"));
  }

  /** Creates the objects in a new namespace, and a pod of each set as its controller would. */
  private static void create(String namespace, List<JsonObject> objects) throws E2dException {
    String path = namespace(namespace);
    for (JsonObject object : objects) {
      String version = text(object, "apiVersion");
      String group = (version.equals("v1") ? "/api/" : "/apis/") + version;
      server.must(
          "POST",
          group + "/namespaces/" + namespace + "/" + plural(text(object, "kind")),
          object.toString());
    }
    for (JsonObject set : all(objects, "StatefulSet")) {
      String name = text(set, "metadata/name");
      JsonElement pod = at(set, "spec/template").deepCopy();
      at(pod, "metadata").getAsJsonObject().addProperty("name", name + "-0");
      at(pod, "metadata/labels")
          .getAsJsonObject()
          .addProperty("controller-revision-hash", name + "-0123456789");
      at(pod, "spec/volumes")
          .getAsJsonArray()
          .add(JsonParser.parseString("{name: data, persistentVolumeClaim: {claimName: data}}"));
      server.must("POST", path + "/pods", pod.toString());
    }
  }

  /** Creates a restricted namespace, and returns its path. */
  private static String namespace(String name) throws E2dException {
    String labels = "{pod-security.kubernetes.io/enforce: restricted}";
    server.must(
        "POST", "/api/v1/namespaces", "metadata: {name: %s, labels: %s}".formatted(name, labels));
    String path = "/api/v1/namespaces/" + name;
    server.must("POST", path + "/serviceaccounts", "metadata: {name: default}");
    return path;
  }

  /** Defines a kind of another project without its schema, so that only the metadata is checked. */
  private static void define(String group, String kind) throws E2dException {
    server.must(
        "POST",
        DEFINITIONS,
        """
        metadata: {name: %3$s.%1$s}
        spec:
          group: %1$s
          scope: Namespaced
          names: {kind: %2$s, plural: %3$s}
          versions:
            - name: v1
              served: true
              storage: true
              schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
            .formatted(group, kind, plural(kind)));
    await().until(() -> server.send("GET", "/apis/" + group + "/v1/" + plural(kind), "").ok());
  }

  private static String plural(String kind) {
    return kind.toLowerCase(Locale.ROOT).replaceFirst("y$", "ie") + "s";
  }

  private static void assertRefused(Commands.Result result, String pattern) {
    assertNotEquals(0, result.exit(), pattern);
    assertTrue(Pattern.compile(pattern).matcher(result.err()).find(), result.err());
  }

  private static Path values(String name) {
    return Path.of("src/test/resources/chart", name + ".yaml");
  }

  private static List<JsonObject> render(String name) {
    return Helm.objects(helm4.onChart("template etcd -n " + name, "-f", values(name)));
  }

  private static JsonElement data(String secret) throws E2dException {
    return server.must("GET", secret, "").get("data");
  }

  private static JsonElement template(List<JsonObject> objects) {
    return at(first(objects, "StatefulSet"), "spec/template");
  }

  private static List<JsonObject> all(List<JsonObject> objects, String kind) {
    return objects.stream().filter(object -> text(object, "kind").equals(kind)).toList();
  }

  private static JsonObject first(List<JsonObject> objects, String kind) {
    return all(objects, kind).get(0);
  }

  private static String text(JsonElement from, String path) {
    return at(from, path).getAsString();
  }

  private static JsonElement at(JsonElement from, String path) {
    JsonElement found = from;
    for (String field : path.split("/", -1)) {
      assertTrue(found.getAsJsonObject().has(field), path + " is missing");
      found = found.getAsJsonObject().get(field);
    }
    return found;
  }
}
