package sh.crit.e2d.web.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.crypto.ClusterKeys;

/**
 * Issues and checks tokens that give access to the status page for some hours. A token consists of
 * its expiry time and a signature, made with a key that is derived from the CA key, so that every
 * node accepts it. A node without the CA key uses its server key. Tokens are not stored.
 * Thread-safe.
 *
 * <p>An application can send a token in the header {@code Authorization: Bearer TOKEN}.
 */
final class PageTokens {
  private static final Logger LOG = LoggerFactory.getLogger(PageTokens.class);
  static final Duration LIFE = Duration.ofHours(12);
  private static final String ALGORITHM = "HmacSHA256";
  private static final int KEY_BYTES = 32;
  private static final Pattern FORM = Pattern.compile("(\\d{1,12})\\.[\\w-]{43}");

  private final Supplier<Optional<ClusterKeys>> keys;
  private final String keyFile;
  private final InstantSource clock;

  /**
   * @param keyFile the path of the private key; if empty, no tokens are issued or accepted
   */
  PageTokens(Supplier<Optional<ClusterKeys>> keys, String keyFile, InstantSource clock) {
    this.keys = keys;
    this.keyFile = keyFile;
    this.clock = clock;
  }

  /** Returns a token that is valid until the given time; empty if there is no signing key. */
  Optional<String> issue(Instant end) {
    return secrets().stream().findFirst().map(secret -> sign(secret, end.getEpochSecond()));
  }

  boolean accepts(String token) {
    Matcher form = FORM.matcher(token);
    if (!form.matches()) {
      return false;
    }
    long end = Long.parseLong(form.group(1));
    return clock.instant().getEpochSecond() < end
        && secrets().stream()
            .anyMatch(secret ->
                MessageDigest.isEqual(sign(secret, end).getBytes(UTF_8), token.getBytes(UTF_8)));
  }

  /**
   * Derives the signing keys from the file on each call, so that a token becomes invalid once its
   * key is removed.
   */
  private List<byte[]> secrets() {
    Optional<ClusterKeys> service = keys.get();
    try {
      return keyFile.isEmpty() || service.isEmpty()
          ? List.of()
          : service.get().deriveAll(Path.of(keyFile), "page", KEY_BYTES);
    } catch (E2dException e) {
      LOG.debug("there are no tokens for the page: {}", e.getMessage());
      return List.of();
    }
  }

  private static String sign(byte[] secret, long end) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret, ALGORITHM));
      byte[] signature = mac.doFinal(Long.toString(end).getBytes(UTF_8));
      return end + "." + Base64.getUrlEncoder().withoutPadding().encodeToString(signature);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
    }
  }
}
