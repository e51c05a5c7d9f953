package sh.crit.e2d.keyspace.internal.controlplane;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import sh.crit.e2d.keyspace.internal.controlplane.manifest.YamlValue;

/** Tests whether the files of kubeadm or kubespray are complete and belong to this cluster. */
final class KubeadmCheck {
  private final KubeadmLayout layout;
  private final HostFileSet files;
  private final FileFindings findings;

  KubeadmCheck(KubeadmLayout layout, FileFindings findings) {
    this.layout = layout;
    this.files = layout.files();
    this.findings = findings;
  }

  void run(KubernetesState state, EncryptionProviders providers) {
    String config = state.entry(KubernetesState.KUBEADM_CONFIG, "ClusterConfiguration", providers);
    boolean localEtcd =
        YamlValue.parse(config.getBytes(UTF_8)).get("etcd").get("local").isPresent();
    KubeadmLayout.PODS.stream()
        .filter(pod -> localEtcd || !pod.equals("etcd"))
        .forEach(this::checkManifest);
    layout.inputs().forEach(this::require);
    String directory = layout.certificatesDir();
    checkCa(directory + "/ca");
    checkCa(directory + "/front-proxy-ca");
    if (localEtcd) {
      checkCa(directory + "/etcd/ca");
    }
    checkTokenKey(
        layout.apiServerFile("service-account-signing-key-file").orElse(directory + "/sa.key"));
    if (files.has(directory + "/ca.crt")) {
      checkClusterInfo(
          directory + "/ca.crt",
          state.entry(KubernetesState.CLUSTER_INFO, "kubeconfig", providers));
    }
  }

  private boolean require(String path) {
    if (!files.has(path)) {
      findings.missing(path);
    }
    return files.has(path);
  }

  private void checkManifest(String pod) {
    if (require(layout.manifest(pod)) && layout.pod(pod).isEmpty()) {
      findings.fail(layout.manifest(pod) + " is not a valid pod manifest");
    }
  }

  /** Checks a CA. Like kubeadm, treats a CA without a key as an external CA. */
  private void checkCa(String name) {
    if (!require(name + ".crt")) {
      return;
    }
    if (keys(name + ".crt").publicKeys().isEmpty()) {
      findings.fail(name + ".crt is not a valid certificate");
    } else if (!files.has(name + ".key")) {
      findings.note(
          name + ".crt is an external CA, whose key is not in the backups; keep that key");
    }
  }

  private void checkTokenKey(String signingKey) {
    List<String> publicKeys = layout.tokenKeys();
    if (!publicKeys.stream().allMatch(this::require) || !require(signingKey)) {
      return;
    }
    PemKeyMaterial key = keys(signingKey);
    if (publicKeys.stream().map(this::keys).anyMatch(key::matches)) {
      findings.note("the service account key matches its public key");
    } else {
      findings.fail(signingKey + " does not match " + String.join(" or ", publicKeys));
    }
  }

  /**
   * Checks that the saved CA is the one in the cluster-info ConfigMap. Only the public keys are
   * compared, because a CA certificate that was renewed with the same key is still trusted.
   */
  private void checkClusterInfo(String ca, String kubeconfig) {
    List<SubjectPublicKeyInfo> published =
        YamlValue.parse(kubeconfig.getBytes(UTF_8)).get("clusters").items().stream()
            .map(cluster -> cluster.get("cluster").get("certificate-authority-data").text())
            .flatMap(data ->
                PemKeyMaterial.parse(EncryptionProviders.base64(data)).publicKeys().stream())
            .toList();
    if (published.isEmpty()) {
      findings.note(ca + " was not compared with cluster-info, which is absent or unreadable");
    } else if (keys(ca).publicKeys().stream().anyMatch(published::contains)) {
      findings.note(ca + " is the CA that cluster-info publishes");
    } else {
      findings.fail(ca + " is not the CA that cluster-info publishes");
    }
  }

  private PemKeyMaterial keys(String path) {
    return PemKeyMaterial.parse(files.bytes(path));
  }
}
