package sh.crit.e2d.config.internal.values;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.internal.model.GivenValue;
import sh.crit.e2d.internal.crypto.CertificateIssuer;
import sh.crit.e2d.internal.crypto.OwnHosts;
import sh.crit.e2d.internal.files.NodeFiles;

/** Determines the certificates that the node uses, and whether it issues them itself. */
public final class CertificateValues {
  /** The minimum certificate lifetime. A shorter one could expire before it is renewed. */
  private static final Duration MIN = Duration.ofMinutes(1);

  private CertificateValues() {}

  private static boolean issues(ValueParser values) {
    return values.get(Keys.CA_CERT).isPresent()
        && values.get(Keys.CA_KEY).isPresent()
        && !values.get(Keys.CERT_LIFE).isZero();
  }

  public static List<String> serverNames(ValueParser values, Key<?> key) {
    List<GivenValue.Scalar> names =
        values.draft().items(key).map(GivenValue.Items::items).orElse(List.of());
    for (GivenValue.Scalar name : names) {
      String text = name.text();
      if (!OwnHosts.isName(text) && !(Address.isHost(text) && Address.isLiteral(text))) {
        values.refuse(key, name, "is not a host name or address; write it without port or scheme");
      } else if (!issues(values)) {
        values
            .problems()
            .warn(name.origin(), "has no effect, because this node issues no certificates");
      }
    }
    return names.stream().map(GivenValue.Scalar::text).toList();
  }

  /** Returns the absolute path of each client's certificate file, by client name. */
  public static Map<String, String> clients(ValueParser values, Key<?> key) {
    Map<String, String> files = new TreeMap<>();
    for (GivenValue.Pair client :
        values.draft().pairs(key).map(GivenValue.Pairs::pairs).orElse(List.of())) {
      GivenValue.Scalar name = new GivenValue.Scalar(client.name(), client.value().origin());
      CertificateIssuer.problemOfName(name.text())
          .ifPresent(problem -> values.refuse(key, name, problem));
      try {
        files.put(name.text(), clientFile(values, client.value(), files.values()));
      } catch (IllegalArgumentException e) {
        values.refuse(key, client.value(), e.getMessage());
      }
    }
    if (!files.isEmpty() && !issues(values)) {
      values.refuse(
          key,
          "needs a node that issues certificates; set tls.caCert and tls.caKey, and a tls.certLife other than 0");
    }
    return Collections.unmodifiableMap(files);
  }

  private static String clientFile(
      ValueParser values, GivenValue.Scalar written, Collection<String> others) {
    PathValues.warnOfVariable(values, written);
    String file = PathValues.absolute(written).toString();
    if (!file.endsWith(".crt") && !file.endsWith(".pem")) {
      throw new IllegalArgumentException(
          "is not a certificate file; write a path that ends in .crt or .pem");
    }
    String stem = file.substring(0, file.lastIndexOf('.'));
    Stream<String> ofNode =
        Stream.of(
                Keys.CA_CERT,
                Keys.CA_KEY,
                Keys.SERVER_CERT,
                Keys.SERVER_KEY,
                Keys.PEER_CERT,
                Keys.PEER_KEY)
            .flatMap(each -> values.get(each).stream())
            .map(Path::toString);
    if (Stream.concat(ofNode, others.stream())
        .anyMatch(Set.of(stem + ".crt", stem + ".pem", stem + ".key")::contains)) {
      throw new IllegalArgumentException(
          "or its key belongs to another certificate; give each client files of its own");
    }
    return file;
  }

  public static Duration life(ValueParser values, Key<?> key) {
    Duration life = values.read(key, Syntax.DURATION_OR_OFF);
    if (!life.isZero() && life.compareTo(MIN) < 0) {
      values
          .draft()
          .scalar(key)
          .ifPresent(value ->
              values.refuse(
                  key,
                  value,
                  "is too short to be renewed in time; write 1m or more, or 0 to disable issuing"));
    }
    return life;
  }

  /**
   * Reads the path of one of etcd's certificates or private keys. If neither file of a pair is set,
   * the node may generate both.
   */
  static Optional<Path> pairFile(ValueParser values, Key<?> key) {
    boolean server = key.equals(Keys.SERVER_CERT) || key.equals(Keys.SERVER_KEY);
    String side = server ? "server" : "peer";
    Key<Optional<Path>> certificate = server ? Keys.SERVER_CERT : Keys.PEER_CERT;
    if (!issues(values)
        || values.given(certificate)
        || values.given(server ? Keys.SERVER_KEY : Keys.PEER_KEY)) {
      return file(values, key);
    }
    return key.equals(certificate)
        ? ownCertificate(values, side)
        : values.get(certificate).map(file -> file.resolveSibling(side + ".key"));
  }

  /**
   * Returns the path of the server or peer certificate that the node issues if none is configured.
   * Empty if etcd's data was created without TLS and the operator has not started a migration: the
   * members know each other by http URLs, and clients may have no certificates.
   */
  private static Optional<Path> ownCertificate(ValueParser values, String side) {
    NodeFiles files = new NodeFiles(values.get(Keys.DATA_DIR));
    Path certificate = files.pki().resolve(side + ".crt");
    if (hadPair(files, certificate)
        || values
            .memory()
            .filter(memory -> new RememberedSettings(memory).issued(certificate))
            .isPresent()
        || Files.notExists(files.member())
        || values.get(Keys.ALLOW_PLAINTEXT)) {
      return Optional.of(certificate);
    }
    values.warn(
        Keys.CA_KEY,
        "does not secure the "
            + side
            + " side of etcd, whose data was created without TLS; to change the"
            + " cluster, begin with "
            + values.problems().nameOf(Keys.ALLOW_PLAINTEXT)
            + ": true on all nodes");
    return Optional.empty();
  }

  /**
   * Whether the certificate exists, or etcd was last started with it. The second case ensures that
   * a certificate that was moved away is issued again.
   */
  private static boolean hadPair(NodeFiles files, Path certificate) {
    try {
      return Files.exists(certificate)
          || Files.readString(files.etcdLaunch()).contains("=" + certificate);
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Reads the path of a file. A missing file is accepted if the node issues certificates and the
   * file's directory exists.
   */
  private static Optional<Path> file(ValueParser values, Key<?> key) {
    Optional<Path> path = issues(values) ? PathValues.path(values, key) : Optional.empty();
    boolean toBeMade =
        path.filter(Files::notExists)
            .filter(file -> Files.isDirectory(file.resolveSibling(".")))
            .isPresent();
    return toBeMade ? path : PathValues.file(values, key);
  }
}
