package sh.crit.e2d.itests.chaos.pods;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static sh.crit.e2d.itests.chaos.pods.ControlPlane.CORE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.itests.harness.Commands;

/** A release with a company's CA, authentication and a backup key. */
final class CompanyCase {
  private static final String NAME = "company-etcd";
  private static final String VALUE = "a-value-that-only-etcd-may-show";

  private final PlayedCluster cluster;
  private final HelmRelease release;
  private final PlayedIssuer issuer;

  CompanyCase(PlayedCluster cluster) throws IOException {
    this.cluster = cluster;
    release = new HelmRelease(cluster, NAME);
    issuer = new PlayedIssuer(cluster);
  }

  void play() throws IOException {
    cluster.api.send(
        "POST",
        CORE + "/persistentvolumeclaims",
        "metadata: {name: store}\nspec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}");
    release.install(
        "tls.certManager.issuerRef.name=company,auth.rootPassword=secret,"
            + "extraVolumes[0].name=store,extraVolumes[0].persistentVolumeClaim.claimName=store,"
            + "extraVolumeMounts[0].name=store,extraVolumeMounts[0].mountPath=/store");
    issuer.issueAll();
    release.awaitSettled();
    assertTrue(release.helm("test").contains("Succeeded"));
    etcdctl("put kept " + VALUE);
    callAsClient(release.pods().getFirst(), 2379).orFail();
    assertNotEquals(0, callAsClient(release.pods().getFirst(), 2380).exit());
    renew();
    enableBackups();
    release.replaceAll(true);
    assertTrue(etcdctl("get kept").contains(VALUE));
    for (PlayedPod pod : release.pods()) {
      assertFalse(pod.output().contains("e2d: warning"), "the configuration has warnings");
      cluster.journal.await(
          "a healthy " + pod.name, () -> pod.attempt("e2d", "health").exit() == 0);
    }
    release.uninstall();
  }

  private void renew() throws IOException {
    List<PlayedPod> pods = release.pods();
    issuer.issueAll();
    String renewed = Files.readAllLines(issuer.dir.resolve(NAME + "-server-cert.crt")).get(1);
    for (PlayedPod pod : pods) {
      cluster.journal.await(
          "the new certificate in " + pod.name,
          () -> callAsClient(pod, 2379).out().contains(renewed));
    }
    assertEquals(pods, release.pods());
  }

  /** The old pods can write to the store, but lack the key. */
  private void enableBackups() throws IOException {
    String key = Commands.run(List.of(), "openssl rand -base64 32").strip();
    cluster.api.send(
        "POST", CORE + "/secrets", "metadata: {name: key}\nstringData: {keys: '" + key + "'}");
    release.upgrade("backup.url=file:///store/etcd/etcd.snapshot,backup.keySecret=key");
    release.awaitSettled();
    cluster.journal.await(
        "a backup", () -> release.pods().getFirst().attempt("e2d", "snapshot").exit() == 0);
    try (Stream<Path> store = Files.walk(cluster.kubelet.volume("store").orElseThrow())) {
      for (Path file : store.filter(Files::isRegularFile).toList()) {
        assertFalse(Files.readString(file, ISO_8859_1).contains(VALUE), file + " is readable");
      }
    }
  }

  /** Asks a port for etcd's version with the client's certificate, and prints the server's. */
  private Commands.Result callAsClient(PlayedPod pod, int port) {
    String curl =
        ("env -C %s curl -sS -m 20 --noproxy * -w %%{certs} --cacert root.crt --cert %s-client-tls.crt"
                + " --key %2$s-client-tls.key --resolve %s:%d:%s https://%3$s:%4$d/version")
            .formatted(issuer.dir, NAME, pod.nameInDns(), port, pod.address());
    return Commands.attempt(List.of(curl.split(" ", -1)));
  }

  private String etcdctl(String words) {
    PlayedPod pod = release.pods().getFirst();
    String line =
        "env -C /etc/e2d/pki /usr/lib/e2d/etcd/etcdctl --cacert=ca.crt --cert=server.crt --key=server.key"
            + " --user=root:secret --command-timeout=30s --endpoints=https://%s:2379 %s"
                .formatted(pod.nameInDns(), words);
    return pod.exec(line.split(" ", -1));
  }
}
