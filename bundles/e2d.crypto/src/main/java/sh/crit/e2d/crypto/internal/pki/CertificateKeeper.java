package sh.crit.e2d.crypto.internal.pki;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.crypto.CertificateView;

/**
 * Issues and renews the certificates that this node manages, and reports the state of all its
 * certificates. Updates run one at a time; any thread may read the state.
 *
 * <p>A certificate is renewed before it expires, and also if it lacks an address of the node, if
 * the CA has changed, or if it was issued while the clock was ahead.
 */
final class CertificateKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateKeeper.class);

  /**
   * How long before expiry to warn about a certificate that this node does not renew. The warning
   * period is at most a third of the certificate's lifetime.
   */
  private static final Duration LEAF_NOTICE = Duration.ofDays(30);

  /**
   * How long before expiry to warn about a CA. The period is longer than for other certificates,
   * because replacing a CA takes several steps on all nodes.
   */
  private static final Duration CA_NOTICE = Duration.ofDays(90);

  private static final int PARTS = 3;

  /**
   * The message for a certificate that is not renewed because the CA was replaced, and members and
   * clients would immediately reject a certificate from the new CA.
   */
  private static final String UNKNOWN_CA =
      "is not renewed, although caKey belongs to another CA: etcd was started without"
          + " that CA; list the old and the new certificate in caCert, and the old key"
          + " first in caKey, until all members have restarted";

  private final Path caCert;
  private final Optional<Path> caKey;
  private final List<KeptCertificate> leaves;
  private final Predicate<X509Certificate> trusted;
  private final Clock clock;
  private volatile List<CertificateView> state = List.of();

  /**
   * Creates a keeper, which does nothing until {@link #update} is called.
   *
   * @param caKey the CA's key file; empty if this node issues no certificates
   * @param trusted whether the running etcd trusts a given CA from {@code caCert}
   */
  CertificateKeeper(
      Path caCert,
      Optional<Path> caKey,
      List<KeptCertificate> leaves,
      Predicate<X509Certificate> trusted,
      Clock clock) {
    this.caCert = caCert;
    this.caKey = caKey;
    this.leaves = List.copyOf(leaves);
    this.trusted = trusted;
    this.clock = clock;
  }

  List<CertificateView> state() {
    return state;
  }

  /** Issues and renews certificates if necessary, and returns the state of every certificate. */
  synchronized List<CertificateView> update() {
    List<CertificateView> found = new ArrayList<>();
    Instant now = clock.instant();
    Optional<CertificateAuthority> ca = Optional.empty();
    String caProblem = "";
    try {
      TrustedCas cas = TrustedCas.read(caCert);
      try {
        ca = caKey.isPresent() ? Optional.of(cas.of(caKey.get())) : ca;
      } catch (E2dException e) {
        caProblem = e.getMessage();
      }
      X509Certificate shown = ca.map(CertificateAuthority::certificate).orElseGet(cas::last);
      found.add(watched("ca", caCert, shown, CA_NOTICE, now, caProblem));
    } catch (E2dException e) {
      found.add(broken("ca", caCert, e));
    }
    for (KeptCertificate leaf : leaves) {
      found.add(update(leaf, ca, caProblem, now));
    }
    state = List.copyOf(found);
    return state;
  }

  private CertificateView update(
      KeptCertificate leaf, Optional<CertificateAuthority> ca, String caProblem, Instant now) {
    String use = leaf.use();
    Path file = leaf.pair().certificate();
    try {
      Optional<X509Certificate> found = leaf.find();
      if (ca.isEmpty() || found.filter(there -> !leaf.isOurs(there)).isPresent()) {
        X509Certificate there =
            found.orElseThrow(() ->
                CertificatePair.bad(
                    file,
                    "does not exist"
                        + (caProblem.isEmpty() ? "" : " and cannot be issued: " + caProblem)));
        return watched(use, file, there, LEAF_NOTICE, now, "");
      }
      return issued(leaf, found, ca.get(), now);
    } catch (E2dException e) {
      return broken(use, file, e);
    }
  }

  /**
   * Issues or renews a certificate if necessary. If the renewal fails, the old certificate is used
   * until it expires.
   */
  private CertificateView issued(
      KeptCertificate leaf, Optional<X509Certificate> found, CertificateAuthority ca, Instant now)
      throws E2dException {
    if (found.isEmpty()) {
      X509Certificate made = made(leaf, ca, now);
      return view(leaf, made, ca, "", now);
    }
    X509Certificate there = found.get();
    if (!ca.signed(there) && !trusted.test(ca.certificate())) {
      return view(leaf, there, ca, UNKNOWN_CA, now);
    }
    Optional<String> flaw = leaf.reasonToReplace(there, ca, now);
    if (flaw.isEmpty()) {
      return view(leaf, there, ca, leaf.obstacle(), now);
    }
    try {
      X509Certificate renewed = leaf.renew(there, ca, now);
      log("renewed a certificate", leaf, flaw.get(), renewed);
      return view(leaf, renewed, ca, "", now);
    } catch (E2dException e) {
      String problem =
          "must be renewed because " + flaw.get() + ", but that failed: " + e.getMessage();
      return view(leaf, there, ca, problem, now);
    }
  }

  private static X509Certificate made(KeptCertificate leaf, CertificateAuthority ca, Instant now)
      throws E2dException {
    X509Certificate made = leaf.make(ca, now);
    log("issued a certificate", leaf, "there was none", made);
    return made;
  }

  private static void log(
      String event, KeptCertificate leaf, String reason, X509Certificate certificate) {
    LOG.atInfo()
        .addKeyValue("file", leaf.pair().certificate())
        .addKeyValue("reason", reason)
        .addKeyValue("until", certificate.getNotAfter().toInstant())
        .log(event);
  }

  private static CertificateView view(
      KeptCertificate leaf,
      X509Certificate now,
      CertificateAuthority ca,
      String problem,
      Instant at) {
    String renewal = leaf.renewal(now, ca.certificate()).map(Instant::toString).orElse("");
    Instant end = now.getNotAfter().toInstant();
    return new CertificateView(
        leaf.use(),
        leaf.pair().certificate().toString(),
        now.getSubjectX500Principal().getName(),
        end.toString(),
        renewal,
        problem,
        isValid(now, at));
  }

  private static boolean isValid(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && now.isBefore(certificate.getNotAfter().toInstant());
  }

  /** The state of a certificate that this node does not renew. */
  private static CertificateView watched(
      String use,
      Path file,
      X509Certificate certificate,
      Duration notice,
      Instant now,
      String caProblem) {
    Instant end = certificate.getNotAfter().toInstant();
    Instant begin = certificate.getNotBefore().toInstant();
    Duration third = Duration.between(begin, end).dividedBy(PARTS);
    Duration early = third.compareTo(notice) < 0 ? third : notice;
    String problem = caProblem;
    if (!now.isBefore(end)) {
      problem = "expired on " + end + "; renew it";
    } else if (now.isBefore(begin)) {
      problem = "is valid from " + begin + " on; wait, or correct this machine's clock";
    } else if (problem.isEmpty() && !now.isBefore(end.minus(early))) {
      problem =
          "expires on "
              + end
              + ", in "
              + HumanText.count(Duration.between(now, end).toDays(), "day")
              + "; renew it";
    }
    return new CertificateView(
        use,
        file.toString(),
        certificate.getSubjectX500Principal().getName(),
        end.toString(),
        "",
        problem,
        isValid(certificate, now));
  }

  private static CertificateView broken(String use, Path file, E2dException e) {
    return new CertificateView(use, file.toString(), "", "", "", e.getMessage(), false);
  }
}
