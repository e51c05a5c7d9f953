package sh.crit.e2d.transport.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertStore;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks certificates as one of etcd's ports does. The files are read at each check.
 *
 * @param caCert the file with the trusted CAs
 * @param rules the flags of the port
 */
public record PortTrust(Path caCert, PortRules rules) {
  /**
   * Whether a CA of peers trusts nothing that is known from the client port. The server certificate
   * counts too, because it reveals an issuing CA that serves everybody.
   *
   * @param ofClientPort the files with the CAs of clients and with the server certificate
   */
  public static boolean isSeparate(Path peerCaCert, List<Path> ofClientPort) {
    try {
      List<X509Certificate> cas = new ArrayList<>();
      for (Path file : ofClientPort) {
        cas.addAll(PemFile.read(file).certificates());
      }
      List<X509Certificate> ofPeers = PemFile.read(peerCaCert).certificates();
      return cas.stream().allMatch(ca -> CertificateChain.find(ca, cas, ofPeers).isEmpty());
    } catch (IOException | GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * Returns why etcd would refuse a certificate, as text to append to "the certificate"; empty if
   * etcd accepts it.
   *
   * @param chain the certificate, followed by the intermediate CAs that came with it
   * @param now the time at which the chain must be valid
   */
  public Optional<String> objection(List<X509Certificate> chain, Instant now) {
    X509Certificate leaf = chain.getFirst();
    String clock = ", and this machine's clock says " + now.truncatedTo(ChronoUnit.SECONDS);
    if (now.isAfter(leaf.getNotAfter().toInstant())) {
      return Optional.of("expired at " + leaf.getNotAfter().toInstant() + clock);
    }
    if (now.isBefore(leaf.getNotBefore().toInstant())) {
      return Optional.of("is valid from " + leaf.getNotBefore().toInstant() + clock);
    }
    try {
      return issuer(chain, now).or(() -> rules.objection(chain));
    } catch (IOException | GeneralSecurityException e) {
      return Optional.of("cannot be checked, because " + e.getMessage());
    }
  }

  /**
   * Validates the path to a CA with the JDK. Go also applies the extended key usages of each CA in
   * the path, which the JDK ignores.
   */
  private Optional<String> issuer(List<X509Certificate> chain, Instant now)
      throws IOException, GeneralSecurityException {
    X509CertSelector leaf = new X509CertSelector();
    leaf.setCertificate(chain.getFirst());
    PKIXBuilderParameters path =
        new PKIXBuilderParameters(
            PemFile.read(caCert).certificates().stream()
                .map(ca -> new TrustAnchor(ca, null))
                .collect(Collectors.toSet()),
            leaf);
    path.setRevocationEnabled(false);
    path.setDate(Date.from(now));
    path.addCertStore(
        CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
    try {
      var found = (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(path);
      return Stream.concat(
                  found.getCertPath().getCertificates().stream().map(X509Certificate.class::cast),
                  Stream.of(found.getTrustAnchor().getTrustedCert()))
              .anyMatch(each -> CertificateChain.lackingUsages(each).contains("client"))
          ? Optional.of("lacks the extended key usage clientAuth, or its CA does")
          : Optional.empty();
    } catch (CertPathBuilderException e) {
      return Optional.of("has no valid chain to a CA in " + caCert);
    }
  }
}
