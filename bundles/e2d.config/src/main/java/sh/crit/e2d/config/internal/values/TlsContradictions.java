package sh.crit.e2d.config.internal.values;

import java.nio.file.Files;
import java.util.stream.Stream;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.internal.files.NodeFiles;

/** Reports settings that require certificates which the node does not have. */
final class TlsContradictions {
  private final ValueParser values;

  TlsContradictions(ValueParser values) {
    this.values = values;
  }

  void check(Configuration configuration) {
    plaintext(configuration);
    page(configuration);
    halfSecured(configuration);
    values.memory().ifPresent(memory -> lostTls(configuration, memory.certificates()));
  }

  /**
   * Refuses to start a node without TLS if it has no etcd data and has used TLS before. Existing
   * member data enforces TLS, but a node without data would restore it and serve it to anybody.
   */
  private void lostTls(Configuration configuration, NodeMemory.Fact used) {
    if (!values.given(Keys.CA_CERT)
        && !configuration.isCompanion()
        && Files.notExists(new NodeFiles(configuration.dataDir()).member())
        && used.recall().isPresent()) {
      values.refuse(
          Keys.CA_CERT,
          "is not set, but this node has used TLS; set it again, or to serve without TLS, run "
              + used.commandToForget());
    }
  }

  /**
   * Rejects {@code tls.allowPlaintext} unless the node has both a server and a peer certificate,
   * because other nodes use TLS to find out whether this node has certificates.
   */
  private void plaintext(Configuration configuration) {
    Certificates files = configuration.certificates();
    boolean both = files.serverCert().isPresent() && files.peerCert().isPresent();
    if (files.plaintext() && !both) {
      String caCert = values.problems().nameOf(Keys.CA_CERT);
      values.refuse(
          Keys.ALLOW_PLAINTEXT,
          "true is for a cluster that is being changed to TLS; set "
              + caCert
              + " and "
              + values.problems().nameOf(Keys.CA_KEY)
              + " with it, or "
              + caCert
              + " and the pairs for server and peer");
    }
  }

  private void page(Configuration configuration) {
    if (configuration.get(Keys.LISTEN_PAGE).isPresent()
        && configuration.certificates().serverCert().isEmpty()) {
      values.refuse(
          Keys.LISTEN_PAGE,
          "is served with TLS only; set "
              + values.problems().nameOf(Keys.CA_CERT)
              + " and "
              + values.problems().nameOf(Keys.CA_KEY)
              + ", or reach the page by ssh: e2d page");
    }
  }

  /**
   * Warns if only some of the TLS files are set, because the user then probably wants TLS
   * everywhere.
   */
  private void halfSecured(Configuration configuration) {
    Certificates files = configuration.certificates();
    boolean server = files.serverCert().isPresent();
    boolean peer = files.peerCert().isPresent();
    boolean sound = Stream.of(Keys.CA_CERT, Keys.CA_KEY).allMatch(values::isValid);
    if (!values.given(Keys.CA_CERT) || !sound || files.caKey().isPresent() || (server && peer)) {
      return;
    }
    String missing =
        server || peer
            ? values.problems().nameOf(server ? Keys.PEER_CERT : Keys.SERVER_CERT)
                + " and "
                + values.problems().nameOf(server ? Keys.PEER_KEY : Keys.SERVER_KEY)
            : values.problems().nameOf(Keys.CA_KEY)
                + ", or certificates and keys for server and peer";
    values.warn(
        Keys.CA_CERT,
        "is set, but "
            + (server ? "members" : peer ? "clients" : "members and clients")
            + " talk to etcd in plain text; set "
            + missing);
  }
}
