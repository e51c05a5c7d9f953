package sh.crit.e2d.core.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.internal.etcd.client.EtcdLock;

/** The cluster's lock in a test. */
public final class BenchLock implements EtcdLock {
  /** The current holder; empty when the lock is free. */
  public Optional<String> claim = Optional.empty();

  /** Whether the database is full. */
  public boolean full;

  /** Whether the lock is lost as soon as it is taken. */
  public boolean slips;

  /** All claims so far. */
  public final List<String> claims = new ArrayList<>();

  /** How often the lock was renewed. */
  public int renewals;

  @Override
  public Answer take(List<String> endpoints, String words, Duration life, Duration deadline) {
    if (claim.isPresent()) {
      return new Answer.HeldBy(claim.get());
    }
    if (full) {
      return new Answer.Full("database space exceeded");
    }
    claim = Optional.of(words);
    claims.add(words);
    return new Answer.Taken(new Held(words));
  }

  @Override
  public Optional<String> claim(String endpoint, Duration deadline) {
    return claim;
  }

  private final class Held implements Hold {
    private final String words;

    Held(String words) {
      this.words = words;
    }

    @Override
    public void renew(Duration deadline) throws E2dException {
      if (slips || !claim.equals(Optional.of(words))) {
        throw new E2dException(
            ErrorCode.PRECONDITION_FAILED, "bench.lock", words, "the lock was lost");
      }
      renewals++;
    }

    @Override
    public void close() {
      claim = claim.filter(c -> !c.equals(words));
    }
  }

  @Override
  public void removeLeftovers(String endpoint, Duration deadline) throws E2dException {}
}
