package sh.crit.e2d.transport.tls;

import static sh.crit.e2d.transport.tls.TlsClient.ANY_USAGE;
import static sh.crit.e2d.transport.tls.TlsClient.CLIENT_USAGE;
import static sh.crit.e2d.transport.tls.TlsClient.SERVER_USAGE;

import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A chain from a leaf certificate to a CA, checked as etcd's Go TLS library checks it. The leaf's
 * names, usages and dates are not checked.
 *
 * @param certificates the chain, starting with the leaf; each certificate is followed by its signer
 */
public record CertificateChain(List<X509Certificate> certificates) {
  private static final int MAX_LENGTH = 8;
  private static final int SIGN_CERTIFICATES = 5;

  /**
   * Returns all chains from {@code first} to one of the CAs; empty if there is none.
   *
   * @param others more certificates, which may include intermediate CAs
   */
  public static List<CertificateChain> find(
      X509Certificate first, List<X509Certificate> others, List<X509Certificate> cas) {
    List<CertificateChain> found = new ArrayList<>();
    new CertificateChain(List.of(first)).extend(others, cas, found);
    return found;
  }

  private void extend(
      List<X509Certificate> others, List<X509Certificate> cas, List<CertificateChain> found) {
    X509Certificate last = certificates.get(certificates.size() - 1);
    if (cas.contains(last)) {
      found.add(this);
    } else if (certificates.size() < MAX_LENGTH) {
      Stream.concat(cas.stream(), others.stream())
          .distinct()
          .filter(each -> !certificates.contains(each) && signs(each, last))
          .map(each -> Stream.concat(certificates.stream(), Stream.of(each)).toList())
          .forEach(longer -> new CertificateChain(longer).extend(others, cas, found));
    }
  }

  private static boolean signs(X509Certificate ca, X509Certificate signed) {
    if (!ca.getSubjectX500Principal().equals(signed.getIssuerX500Principal())) {
      return false;
    }
    try {
      signed.verify(ca.getPublicKey());
      return true;
    } catch (NoSuchAlgorithmException e) {
      // Accept a signature whose algorithm the JDK does not support, because it may well be valid.
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * Returns why etcd would reject this chain, as text to append to the file name; empty if etcd
   * accepts it.
   */
  public Optional<String> objection(Instant now) {
    return Stream.iterate(1, below -> below + 1)
        .limit(certificates.size() - 1L)
        .flatMap(below -> objection(certificates.get(below), below - 1, now).stream())
        .findFirst();
  }

  /**
   * Returns why a certificate cannot be a CA for nodes, as text to append to a message; empty if it
   * can.
   */
  public static Optional<String> whyCannotSign(X509Certificate signer) {
    boolean[] usage = signer.getKeyUsage();
    boolean ca = signer.getVersion() < 3 || signer.getBasicConstraints() >= 0;
    if (!ca || (usage != null && !usage[SIGN_CERTIFICATES])) {
      return Optional.of(
          "is not marked as a CA; reissue that certificate with the basic constraint"
              + " CA:TRUE and the key usage keyCertSign");
    }
    List<String> lacking = lackingUsages(signer);
    return lacking.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "may not sign for use as "
                + String.join(" and ", lacking)
                + "; reissue that CA certificate without extended key usages, or with serverAuth"
                + " and clientAuth");
  }

  private static Optional<String> objection(X509Certificate signer, int below, Instant now) {
    String by = " is signed by " + signer.getSubjectX500Principal().getName() + ", which ";
    Optional<String> unfit = whyCannotSign(signer);
    if (unfit.isPresent()) {
      return unfit.map(by::concat);
    }
    if (signer.getVersion() >= 3 && signer.getBasicConstraints() < below) {
      return Optional.of(
          by + "allows fewer intermediate CAs; reissue it with a larger path length");
    }
    Instant end = signer.getNotAfter().toInstant();
    return now.isAfter(end)
        ? Optional.of(
            by
                + "expired on "
                + end.atOffset(ZoneOffset.UTC).toLocalDate()
                + "; renew that CA certificate")
        : Optional.empty();
  }

  /** Returns which of the usages "server" and "client" a certificate does not allow. */
  public static List<String> lackingUsages(X509Certificate certificate) {
    List<String> allowed;
    try {
      allowed = certificate.getExtendedKeyUsage();
    } catch (CertificateParsingException e) {
      return List.of("server", "client");
    }
    List<String> lacking = new ArrayList<>();
    // A certificate without extended key usages allows every usage.
    if (allowed != null && !allowed.contains(ANY_USAGE)) {
      if (!allowed.contains(SERVER_USAGE)) {
        lacking.add("server");
      }
      if (!allowed.contains(CLIENT_USAGE)) {
        lacking.add("client");
      }
    }
    return List.copyOf(lacking);
  }
}
