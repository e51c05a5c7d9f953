package sh.crit.e2d.spi.http;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.osgi.annotation.versioning.ConsumerType;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;

/**
 * Caches a token until shortly before it expires. Safe for several threads; while one thread gets a
 * new token, the others wait interruptibly.
 */
public final class Tokens {
  private static final Duration MARGIN = Duration.ofMinutes(2);

  private final Issuer issuer;
  private final Lock issuing = new ReentrantLock();
  private volatile String text;
  private long endNanos;

  /** Issues tokens. */
  @ConsumerType
  public interface Issuer {
    /** Returns a new token; not null. */
    Token issue() throws E2dException;
  }

  /**
   * An access token.
   *
   * @param text the secret, which must not appear in messages, logs or {@code toString}
   * @param valid how long the token is valid, from now
   */
  public record Token(String text, Duration valid) {
    public Token {
      Objects.requireNonNull(text, "text");
    }

    @Override
    public String toString() {
      return "Token[valid=" + valid + "]";
    }
  }

  public Tokens(Issuer issuer) {
    this.issuer = issuer;
  }

  /** Creates a cache without an issuer, for callers that pass one to {@link #valid(Issuer)}. */
  public Tokens() {
    this(() -> {
      throw new IllegalStateException("no issuer");
    });
  }

  /** Returns the cached token, or a new one if the cached token expires soon. */
  public String valid() throws E2dException {
    return valid(issuer);
  }

  /**
   * Returns a valid token, using an issuer for this call only, for example one that knows the
   * call's deadline.
   */
  public String valid(Issuer now) throws E2dException {
    try {
      if (!issuing.tryLock()) {
        issuing.lockInterruptibly();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new E2dException(
          ErrorCode.CANCELLED,
          "http.token",
          "credentials",
          "interrupted while waiting for a token",
          e);
    }
    try {
      String kept = text;
      if (kept != null && endNanos - System.nanoTime() > 0) {
        return kept;
      }
      Token token = now.issue();
      text = token.text();
      endNanos = System.nanoTime() + token.valid().minus(MARGIN).toNanos();
      return token.text();
    } finally {
      issuing.unlock();
    }
  }

  /** Drops the token because a server has rejected it. */
  public void forget() {
    text = null;
  }
}
