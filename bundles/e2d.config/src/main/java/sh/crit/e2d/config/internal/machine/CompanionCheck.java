package sh.crit.e2d.config.internal.machine;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Consumer;
import sh.crit.e2d.config.Configuration;
import sh.crit.e2d.config.Key;
import sh.crit.e2d.config.Keys;
import sh.crit.e2d.config.LoadResult;
import sh.crit.e2d.config.internal.model.Problems;
import sh.crit.e2d.transport.tls.PemFile;
import sh.crit.e2d.transport.tls.PrivateKeys;

/**
 * Checks the TLS files with which a companion connects to an etcd that e2d does not run. Only etcd
 * itself can decide whether it accepts them.
 *
 * @param starts whether the node is about to start. If so, an expired certificate is only a
 *     warning, because a running node can send alerts and pick up the renewed file
 */
public record CompanionCheck(
    LoadResult.Loaded loaded, Instant now, boolean starts, Problems problems) {

  private static final Comparator<X509Certificate> BY_END =
      Comparator.comparing(each -> each.getNotAfter().toInstant());

  /** Reports only the first unusable file, because further problems usually have the same cause. */
  public void check() {
    Configuration read = loaded.configuration();
    Key<Optional<Path>> key = Keys.COMPANION_CA_CERT;
    try {
      if (read.get(key).isPresent()) {
        // Check the CA that expires last. While a CA is being replaced, the file contains both the
        // old and the new one.
        checkDates(key, Collections.max(PemFile.read(read.get(key).get()).chain(), BY_END));
      }
      key = Keys.COMPANION_CERT;
      if (read.get(key).isPresent()) {
        checkPair(read.get(key).get(), read.get(Keys.COMPANION_KEY).orElseThrow());
      }
    } catch (IOException | GeneralSecurityException e) {
      problems.error(loaded.origin(key), e.getMessage());
    }
  }

  private void checkPair(Path cert, Path key) throws IOException, GeneralSecurityException {
    X509Certificate own = PemFile.read(cert).chain().get(0);
    if (!PrivateKeys.match(PemFile.read(key).privateKey(), own.getPublicKey())) {
      problems.error(
          loaded.origin(Keys.COMPANION_CERT),
          cert + " is not the certificate of " + key + "; use a pair that belongs together");
    } else {
      checkDates(Keys.COMPANION_CERT, own);
    }
  }

  private void checkDates(Key<Optional<Path>> key, X509Certificate certificate) {
    Path file = loaded.configuration().get(key).orElseThrow();
    Consumer<String> warning = text -> problems.warn(loaded.origin(key), text);
    Consumer<String> error = text -> problems.error(loaded.origin(key), text);
    CertificateCheck.dates(file, certificate, now, starts ? warning : error, warning);
  }
}
