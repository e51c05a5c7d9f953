package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.model.MessageText;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.internal.gossip.PeerCertificates;
import sh.crit.e2d.transport.tls.CertificateNames;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.PortRules;
import sh.crit.e2d.transport.tls.RevocationList;

/**
 * Checks the flags with which etcd restricts certificates. With a mistake in them etcd starts, and
 * then refuses every client or this member.
 *
 * @param etcdRuns whether e2d starts beside a running etcd, which it must manage in any case
 */
public record PortRulesCheck(
    LoadResult.Loaded loaded, Occasion occasion, boolean etcdRuns, Problems problems) {
  /** The beginning of the line in {@link NodeFiles#etcdLaunch} that has the version. */
  private static final String VERSION = "etcd Version: ";

  /** Reports the mistakes. */
  public void check() {
    Configuration configuration = loaded.configuration();
    if (configuration.isCompanion()) {
      return;
    }
    List<String> flags =
        configuration.get(Keys.ETCD_FLAGS).entrySet().stream()
            .map(flag -> flag.getKey() + "=" + flag.getValue())
            .toList();
    PortRules ofPeers = PortRules.ofPeers(flags);
    List<X509Certificate> peer = chain(Keys.PEER_CERT);
    PortRules.problemOf(flags, etcdVersion())
        .ifPresent(why -> problems.add(!etcdRuns, loaded.origin(Keys.ETCD_FLAGS), why));
    PortRules.ofClients(flags).revocations().ifPresent(file -> revocations(file, Keys.SERVER_CERT));
    ofPeers.revocations().ifPresent(file -> revocations(file, Keys.PEER_CERT));
    if (!peer.isEmpty() && configuration.requiredClusterSize() > 1) {
      peerName(ofPeers, peer.getFirst());
    }
  }

  private void revocations(Path file, Key<Optional<Path>> own) {
    if (!file.isAbsolute()) {
      problems.warn(loaded.origin(Keys.ETCD_FLAGS), file + " is relative; write an absolute path");
    } else if (RevocationList.serials(file).stream().anyMatch(serials(own)::contains)) {
      problems.add(
          !etcdRuns,
          loaded.origin(own),
          "is revoked by " + file + "; issue a new certificate for this node");
    }
  }

  private List<BigInteger> serials(Key<Optional<Path>> key) {
    return chain(key).stream().map(X509Certificate::getSerialNumber).toList();
  }

  /**
   * Returns the version that has last run on the node's data, or else that of a new cluster. With
   * {@code etcd.binary}, it assumes the version that accepts most, and the start of etcd checks
   * again.
   */
  private String etcdVersion() {
    NodeFiles files = new NodeFiles(loaded.configuration().dataDir());
    String assumed = loaded.configuration().get(Keys.ETCD_BINARY).isPresent() ? "3.5.15" : "3.6.0";
    try {
      return Files.readAllLines(files.etcdLaunch()).stream()
          .filter(line -> line.startsWith(VERSION) && Files.exists(files.member()))
          .map(line -> line.substring(VERSION.length()))
          .findFirst()
          .orElse(assumed);
    } catch (IOException e) {
      return assumed;
    }
  }

  /** Refuses a peer certificate that the other members would not admit. */
  private void peerName(PortRules rules, X509Certificate peer) {
    String name = CertificateNames.commonName(peer);
    boolean restricted =
        new NodeMemory(loaded.configuration().dataDir(), List.of())
            .restrictedPeerPort()
            .recall()
            .isPresent();
    if (restricted && !name.equals(PeerCertificates.ISSUED_NAME)) {
      problems.add(
          !etcdRuns && !(rules.restrictsNames() && rules.allowsName(peer)),
          loaded.origin(Keys.PEER_CERT),
          "has the common name '%s', but the members admit only %s; first set etcd.flags.%s to \"%2$s,%1$s\" on all nodes, and wait until no restart is pending"
              .formatted(
                  MessageText.printable(name), PeerCertificates.ISSUED_NAME, PortRules.PEER_NAMES));
    } else if (!rules.allowsName(peer)) {
      problems.add(
          Stream.of(Keys.PEER_CERT, Keys.ETCD_FLAGS)
              .anyMatch(key -> occasion.changes(key, loaded.configuration())),
          loaded.origin(Keys.PEER_CERT),
          "has no name that etcd.flags allows on the peer port, so members with the same flags refuse this one; add its common name '%s' to %s on all nodes"
              .formatted(MessageText.printable(name), PortRules.PEER_NAMES));
    }
  }

  /** Returns no certificate if the file is unusable, which {@link CertificateCheck} reports. */
  private List<X509Certificate> chain(Key<Optional<Path>> key) {
    try {
      Optional<Path> file = loaded.configuration().get(key);
      return file.isEmpty() ? List.of() : PemFile.read(file.get()).chain();
    } catch (IOException | GeneralSecurityException e) {
      return List.of();
    }
  }
}
