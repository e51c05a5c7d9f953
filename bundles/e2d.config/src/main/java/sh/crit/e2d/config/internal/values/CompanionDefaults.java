package sh.crit.e2d.config.internal.values;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.ValueOrigin;
import sh.crit.e2d.config.internal.external.ExternalEtcd;
import sh.crit.e2d.config.internal.external.ExternalEtcdFinder;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.transport.tls.TlsClient;

/**
 * Provides the defaults for a companion's keys, from etcd's own configuration or from the usual
 * paths of the tool that runs etcd. The defaults are added to the raw values like configured ones,
 * so each is validated and shows its source.
 */
final class CompanionDefaults {

  private static final Path KUBEADM_PKI = Path.of("/etc/kubernetes/pki/etcd");
  private static final String LOCAL = "https://127.0.0.1:2379";

  /** The etcd flags that the companion, as a client, has to know. */
  private static final List<String> LIMITS =
      List.of("quota-backend-bytes", "max-request-bytes", "max-txn-ops", "listen-client-http-urls");

  private final ValueParser values;
  private ValueOrigin origin = new ValueOrigin("default", 0, "of a companion");

  CompanionDefaults(ValueParser values) {
    this.values = values;
  }

  void offer() {
    offer(Keys.DATA_DIR, "/var/lib/e2d-companion");
    offer(Keys.SNAPSHOT_INTERVAL, "auto");
    offer(Keys.SNAPSHOT_TEST_RESTORE_INTERVAL, "24h");
    values.draft().scalar(Keys.COMPANION_OF).ifPresent(this::offerPlaces);
  }

  private void offerPlaces(GivenValue.Scalar of) {
    origin = of.origin();
    String name = values.get(Keys.COMPANION_OF);
    try {
      new ExternalEtcdFinder()
          .find(name)
          .ifPresentOrElse(this::offerSettings, () -> offerUsualPlaces(name, of));
    } catch (IllegalArgumentException e) {
      values.refuse(Keys.COMPANION_OF, e.getMessage());
    }
  }

  private void offerUsualPlaces(String name, GivenValue.Scalar of) {
    switch (name) {
      case "k3s", "rke2" -> {
        Path server = Path.of("/var/lib/rancher", name, "server");
        offerFiles(
            server.resolve("tls/etcd"),
            "server-ca.crt",
            "server-client",
            server.resolve("db/etcd"));
      }
      // etcd's manifest was not found, but may only have been moved away during a restore, so use
      // the usual paths.
      case "kubeadm", "kubespray" ->
          offerFiles(KUBEADM_PKI, "ca.crt", "healthcheck-client", Path.of("/var/lib/etcd"));
      case "systemd" ->
          values.refuse(
              Keys.COMPANION_OF,
              "etcd.service is not installed; install etcd, or write the path of its unit");
      default ->
          values.refuse(
              Keys.COMPANION_OF,
              of,
              name.startsWith("/")
                  ? "does not exist or is empty; write the path of etcd's manifest, unit, environment file or configuration file"
                  : "is not known; write kubeadm, kubespray, k3s, rke2, systemd or an absolute path, or else set companion.endpoints");
    }
  }

  private void offerFiles(Path pki, String ca, String client, Path data) {
    offerEndpoints(List.of(LOCAL));
    offer(Keys.COMPANION_CA_CERT, pki.resolve(ca).toString());
    offerPair(pki.resolve(client + ".crt"), pki.resolve(client + ".key"));
    offer(Keys.COMPANION_ETCD_DATA_DIR, data.toString());
  }

  private void offerSettings(ExternalEtcd etcd) {
    origin = new ValueOrigin(etcd.source().toString(), 0, "of etcd");
    offerEndpoints(etcd.endpoints());
    etcd.dataDir().ifPresent(dir -> offer(Keys.COMPANION_ETCD_DATA_DIR, dir.toString()));
    etcd.walDir().ifPresent(dir -> offer(Keys.COMPANION_ETCD_WAL_DIR, dir.toString()));
    Optional<Path> ca = etcd.hostPath("trusted-ca-file");
    if (ca.isPresent()) {
      offer(Keys.COMPANION_CA_CERT, ca.get().toString());
      Path client = ca.get().resolveSibling("healthcheck-client.crt");
      if (Files.notExists(client)) {
        // Use etcd's server certificate as the client certificate, which works with kubeadm. In
        // other setups it may be valid for servers only, so use the peer certificate then.
        String side =
            etcd.hostPath("cert-file").filter(TlsClient::isForServersOnly).isPresent()
                ? "peer-"
                : "";
        etcd.hostPath(side + "cert-file")
            .ifPresent(
                cert -> etcd.hostPath(side + "key-file").ifPresent(key -> offerPair(cert, key)));
      } else {
        offerPair(client, client.resolveSibling("healthcheck-client.key"));
      }
    }
    List<GivenValue.Pair> limits =
        LIMITS.stream()
            .flatMap(
                name -> etcd.flag(name).map(v -> new GivenValue.Pair(name, scalar(v))).stream())
            .toList();
    values.draft().offer(Keys.ETCD_FLAGS, new GivenValue.Pairs(limits, origin));
  }

  private void offerEndpoints(List<String> urls) {
    values
        .draft()
        .offer(
            Keys.COMPANION_ENDPOINTS,
            new GivenValue.Items(urls.stream().map(this::scalar).toList(), origin));
  }

  /**
   * Sets a default client certificate and private key only if the operator has set neither, so that
   * the operator's certificate is never paired with another certificate's key.
   */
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
