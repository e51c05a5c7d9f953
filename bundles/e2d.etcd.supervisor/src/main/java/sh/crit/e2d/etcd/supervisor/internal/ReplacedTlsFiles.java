package sh.crit.e2d.etcd.supervisor.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.etcd.internal.binary.EtcdSettings;
import sh.crit.e2d.etcd.internal.binary.LaunchRecord;
import sh.crit.e2d.etcd.internal.binary.TlsFiles;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.PrivateKeys;

/**
 * Reports mistakes in the files that a running etcd reads for each connection. etcd then refuses
 * every new connection, and only its log says why. Thread-safe.
 */
final class ReplacedTlsFiles {
  private final EtcdSettings settings;
  private List<Object> checked = List.of();
  private List<String> problems = List.of();

  ReplacedTlsFiles(EtcdSettings settings) {
    this.settings = settings;
  }

  /** Returns the mistakes. The files are read again only if one has changed. */
  synchronized List<String> problems(LaunchRecord running) {
    List<TlsFiles> sides =
        Stream.of(settings.server(), settings.peer()).filter(TlsFiles::present).toList();
    List<Object> stamps =
        Stream.concat(
                sides.stream().flatMap(side -> Stream.of(side.cert(), side.key())).map(Path::of),
                Stream.of(PortRules.ofClients(running.flags()), PortRules.ofPeers(running.flags()))
                    .flatMap(rules -> rules.revocations().stream()))
            .map(ReplacedTlsFiles::stamp)
            .toList();
    if (!stamps.equals(checked)) {
      checked = stamps;
      problems =
          Stream.concat(
                  sides.stream().flatMap(side -> mismatch(side).stream()),
                  PortRules.problemOf(running.flags(), running.binary().version().text()).stream())
              .distinct()
              .map("etcd refuses new connections: "::concat)
              .toList();
    }
    return problems;
  }

  private static Object stamp(Path file) {
    try {
      return Files.readAttributes(file, "unix:ino,ctime");
    } catch (IOException e) {
      return file;
    }
  }

  private static Optional<String> mismatch(TlsFiles side) {
    try {
      PublicKey key = PemFile.read(Path.of(side.cert())).chain().getFirst().getPublicKey();
      return PrivateKeys.match(PemFile.read(Path.of(side.key())).privateKey(), key)
          ? Optional.empty()
          : Optional.of(
              side.cert() + " is not the certificate of " + side.key() + "; replace both files");
    } catch (IOException | GeneralSecurityException e) {
      // The node's status already reports an unreadable certificate.
      return Optional.empty();
    }
  }
}
