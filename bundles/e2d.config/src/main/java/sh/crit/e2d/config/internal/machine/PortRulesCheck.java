package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import sh.crit.e2d.common.machine.NodeMemory;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.ValueOrigin;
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
  /** The line of {@link NodeFiles#etcdLaunch} for an etcd that also reads PEM and version 1. */
  private static final Pattern LENIENT_ETCD = Pattern.compile("etcd Version: 3\\.[45]\\..*");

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
    PortRules.ofClients(flags).revocations().ifPresent(file -> revocations(file, Keys.SERVER_CERT));
    ofPeers.revocations().ifPresent(file -> revocations(file, Keys.PEER_CERT));
    if (!peer.isEmpty() && configuration.requiredClusterSize() > 1) {
      peerName(ofPeers, peer.getFirst());
    }
  }

  private void revocations(Path file, Key<Optional<Path>> own) {
    ValueOrigin origin = loaded.origin(Keys.ETCD_FLAGS);
    if (!file.isAbsolute()) {
      problems.warn(origin, file + " is relative; write an absolute path");
      return;
    }
    try {
      RevocationList list = RevocationList.read(file);
      list.problem(file).ifPresent(why -> problems.add(!etcdRuns && !isEtcdLenient(), origin, why));
      if (chain(own).stream()
          .map(X509Certificate::getSerialNumber)
          .anyMatch(list.serials()::contains)) {
        problems.add(
            !etcdRuns,
            loaded.origin(own),
            "is revoked by " + file + "; issue a new certificate for this node");
      }
    } catch (IOException e) {
      problems.add(!etcdRuns, origin, e.getMessage());
    }
  }

  private boolean isEtcdLenient() {
    NodeFiles files = new NodeFiles(loaded.configuration().dataDir());
    try {
      return Files.exists(files.member())
          && Files.readAllLines(files.etcdLaunch()).stream()
              .anyMatch(LENIENT_ETCD.asMatchPredicate());
    } catch (IOException e) {
      return false;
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
          changes(Keys.PEER_CERT) || changes(Keys.ETCD_FLAGS),
          loaded.origin(Keys.PEER_CERT),
          "has no name that etcd.flags allows on the peer port, so members with the same flags refuse this one; add its common name '%s' to %s on all nodes"
              .formatted(MessageText.printable(name), PortRules.PEER_NAMES));
    }
  }

  private boolean changes(Key<?> key) {
    return occasion.sets(key)
        || occasion
            .before()
            .filter(old -> !old.get(key).equals(loaded.configuration().get(key)))
            .isPresent();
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
