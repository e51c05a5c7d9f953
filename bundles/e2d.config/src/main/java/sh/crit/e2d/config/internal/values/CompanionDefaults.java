package sh.crit.e2d.config.internal.values;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import sh.crit.e2d.client.tls.TlsClient;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.model.GivenValue;

/**
 * Gives a companion's keys their defaults, from the manifest or the usual places of the program
 * that runs etcd. They enter the draft like written values, so each is checked, and shows its
 * source.
 */
public final class CompanionDefaults {

  private static final Path KUBEADM = Path.of("/etc/kubernetes/manifests/etcd.yaml");
  private static final Path KUBEADM_PKI = Path.of("/etc/kubernetes/pki/etcd");
  private static final String LOCAL = "https://127.0.0.1:2379";

  /** The flags of etcd that its clients have to know. */
  private static final List<String> LIMITS =
      List.of("quota-backend-bytes", "max-request-bytes", "max-txn-ops");

  private final ValueParser values;
  private ValueOrigin origin = new ValueOrigin("default", 0, "of a companion");

  CompanionDefaults(ValueParser values) {
    this.values = values;
  }

  /** The manifest that a value of {@code companion.of} stands for, if any. */
  public static Optional<Path> manifest(String of) {
    if (of.equalsIgnoreCase("kubeadm")) {
      return Optional.of(KUBEADM);
    }
    return Optional.of(of).filter(text -> text.matches("/\\P{Cntrl}*")).map(Path::of);
  }

  void offer() {
    offer(Keys.DATA_DIR, "/var/lib/e2d-companion");
    offer(Keys.SNAPSHOT_INTERVAL, "auto");
    offer(Keys.SNAPSHOT_DRILL_INTERVAL, "24h");
    values.draft().scalar(Keys.COMPANION_OF).ifPresent(this::offerPlaces);
  }

  private void offerPlaces(GivenValue.Scalar of) {
    String word = of.text().toLowerCase(Locale.ROOT);
    Optional<Path> manifest = manifest(of.text());
    origin = of.origin();
    if (word.equals("k3s") || word.equals("rke2")) {
      Path server = Path.of("/var/lib/rancher", word, "server");
      offerFiles(
          server.resolve("tls/etcd"), "server-ca.crt", "server-client", server.resolve("db/etcd"));
    } else if (word.equals("kubeadm") && Files.notExists(KUBEADM)) {
      // The manifest is moved away during a restore.
      offerFiles(KUBEADM_PKI, "ca.crt", "healthcheck-client", Path.of("/var/lib/etcd"));
    } else if (manifest.isPresent()) {
      try {
        offerPod(manifest.get(), EtcdManifest.read(manifest.get()));
      } catch (IllegalArgumentException e) {
        values.refuse(Keys.COMPANION_OF, manifest.get() + " " + e.getMessage());
      }
    } else {
      values.refuse(
          Keys.COMPANION_OF,
          of,
          "is not known; write kubeadm, k3s, rke2 or the absolute path of etcd's manifest, or else"
              + " set companion.endpoints");
    }
  }

  private void offerFiles(Path pki, String authority, String client, Path data) {
    offerEndpoint(LOCAL);
    offer(Keys.COMPANION_CA_CERT, pki.resolve(authority).toString());
    offerPair(pki.resolve(client + ".crt"), pki.resolve(client + ".key"));
    offer(Keys.COMPANION_ETCD_DATA_DIR, data.toString());
  }

  private void offerPod(Path file, EtcdManifest pod) {
    origin = new ValueOrigin(file.toString(), 0, "of etcd");
    offerEndpoint(pod.endpoint());
    pod.hostPath("data-dir").ifPresent(dir -> offer(Keys.COMPANION_ETCD_DATA_DIR, dir.toString()));
    Optional<Path> authority = pod.hostPath("trusted-ca-file");
    if (authority.isPresent()) {
      offer(Keys.COMPANION_CA_CERT, authority.get().toString());
      Path client = authority.get().resolveSibling("healthcheck-client.crt");
      if (Files.notExists(client)) {
        // kubeadm's server certificate is also one for a client, but not everybody's is.
        String side =
            pod.hostPath("cert-file").filter(TlsClient::isForServersOnly).isPresent()
                ? "peer-"
                : "";
        pod.hostPath(side + "cert-file")
            .ifPresent(
                cert -> pod.hostPath(side + "key-file").ifPresent(key -> offerPair(cert, key)));
      }
      offerPair(client, client.resolveSibling("healthcheck-client.key"));
    }
    List<GivenValue.Pair> limits =
        LIMITS.stream()
            .flatMap(name -> pod.flag(name).map(v -> new GivenValue.Pair(name, scalar(v))).stream())
            .toList();
    values.draft().offer(Keys.ETCD_FLAGS, new GivenValue.Pairs(limits, origin));
  }

  private void offerEndpoint(String url) {
    values
        .draft()
        .offer(Keys.COMPANION_ENDPOINTS, new GivenValue.Items(List.of(scalar(url)), origin));
  }

  /** A certificate of the operator's own must not get the key of another. */
  private void offerPair(Path cert, Path key) {
    if (!values.given(Keys.COMPANION_CERT) && !values.given(Keys.COMPANION_KEY)) {
      offer(Keys.COMPANION_CERT, cert.toString());
      offer(Keys.COMPANION_KEY, key.toString());
    }
  }

  private void offer(Key<?> key, String text) {
    values.draft().offer(key, scalar(text));
  }

  private GivenValue.Scalar scalar(String text) {
    return new GivenValue.Scalar(text, origin);
  }
}
