package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.files.NodeFiles;
import sh.crit.e2d.config.Configuration.Certificates;
import sh.crit.e2d.config.internal.model.Draft;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.config.internal.schema.Key;
import sh.crit.e2d.spi.crypto.OwnHosts;

/** Determines the certificates that the node uses, and whether it issues them itself. */
final class CertificateValues {
  /** A certificate with a shorter life could expire before it is renewed. */
  private static final Duration SHORTEST = Duration.ofMinutes(1);

  private final Draft draft;
  private final ValueParser values;
  private final Problems problems;
  private final NodeFiles files;
  private final boolean plaintext;

  CertificateValues(Draft draft, ValueParser values, Problems problems, Path dataDir) {
    this.draft = draft;
    this.values = values;
    this.problems = problems;
    this.files = new NodeFiles(dataDir);
    this.plaintext = values.flag(Key.ALLOW_PLAINTEXT);
  }

  Certificates certificates() {
    Optional<Path> caCert = values.file(Key.CA_CERT);
    Optional<Path> caKey = values.file(Key.CA_KEY);
    Duration life = life();
    boolean issues = caCert.isPresent() && caKey.isPresent() && !life.isZero();
    boolean server = issues && ownPair("server", Key.SERVER_CERT, Key.SERVER_KEY);
    boolean peer = issues && ownPair("peer", Key.PEER_CERT, Key.PEER_KEY);
    return new Certificates(
        caCert,
        caKey,
        server ? own("server.crt") : file(Key.SERVER_CERT, issues),
        server ? own("server.key") : file(Key.SERVER_KEY, issues),
        peer ? own("peer.crt") : file(Key.PEER_CERT, issues),
        peer ? own("peer.key") : file(Key.PEER_KEY, issues),
        life,
        serverNames(issues),
        plaintext);
  }

  private List<String> serverNames(boolean issues) {
    List<GivenValue.Scalar> names =
        draft.items(Key.SERVER_NAMES).map(GivenValue.Items::items).orElse(List.of());
    for (GivenValue.Scalar name : names) {
      String text = name.text();
      if (!OwnHosts.isName(text) && !(Address.isHost(text) && Address.isLiteral(text))) {
        values.refuse(
            Key.SERVER_NAMES, name, "is no host name or address; write it without port or scheme");
      } else if (!issues) {
        problems.warn(name.origin(), "has no effect, because this node issues no certificates");
      }
    }
    return names.stream().map(GivenValue.Scalar::text).toList();
  }

  private Duration life() {
    Duration life = values.duration(Key.CERT_LIFE, true);
    if (!life.isZero() && life.compareTo(SHORTEST) < 0) {
      draft
          .scalar(Key.CERT_LIFE)
          .ifPresent(
              value ->
                  values.refuse(
                      Key.CERT_LIFE,
                      value,
                      "is too short to be renewed in time; write 1m or more, or 0 to have none"
                          + " issued"));
    }
    return life;
  }

  /**
   * Whether this side of etcd uses certificates without any configured files. Data that was created
   * without TLS continues without it until the operator starts to change that: the members know
   * each other by http URLs, and clients may have no certificates.
   */
  private boolean ownPair(String side, Key cert, Key key) {
    if (values.given(cert) || values.given(key)) {
      return false;
    }
    if (hadPair(side) || Files.notExists(files.member()) || plaintext) {
      return true;
    }
    draft
        .scalar(Key.CA_KEY)
        .ifPresent(
            value ->
                problems.warn(
                    value.origin(),
                    "does not secure the "
                        + side
                        + " side of etcd, whose data was created without TLS; to change the"
                        + " cluster, begin with "
                        + problems.nameOf(Key.ALLOW_PLAINTEXT)
                        + ": true on all nodes"));
    return false;
  }

  /** A pair that was moved away is made anew, as long as etcd was last started with one. */
  private boolean hadPair(String side) {
    Path certificate = files.pki().resolve(side + ".crt");
    try {
      return Files.exists(certificate)
          || Files.readString(files.etcdLaunch()).contains("=" + certificate);
    } catch (IOException e) {
      return false;
    }
  }

  private Optional<Path> own(String name) {
    return Optional.of(files.pki().resolve(name));
  }

  /** A missing file is accepted if the node issues certificates and the file's directory exists. */
  private Optional<Path> file(Key key, boolean issued) {
    Optional<Path> path = issued ? values.path(key) : Optional.empty();
    boolean toBeMade =
        path.filter(Files::notExists)
            .filter(file -> Files.isDirectory(file.resolveSibling(".")))
            .isPresent();
    return toBeMade ? path : values.file(key);
  }
}
