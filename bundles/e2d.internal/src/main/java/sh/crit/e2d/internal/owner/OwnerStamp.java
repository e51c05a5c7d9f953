package sh.crit.e2d.internal.owner;

import java.time.Duration;
import java.time.Instant;
import sh.crit.e2d.internal.files.NodeFiles;

/**
 * Tells for how long e2d 1.0.0 relies on its last reading of the store.
 *
 * @deprecated Later versions write no stamp, and read the store again with an {@link
 *     OwnerBookmark}.
 */
@Deprecated
public final class OwnerStamp {
  /** Less than {@link StoreOwnership#TIME_TO_ANSWER} by the time that e2d needs to start. */
  public static final Duration LIFE = Duration.ofSeconds(20);

  private OwnerStamp() {}

  /** Returns for how much longer the last reading counts; zero if it does not. */
  public static Duration left(NodeFiles files, Instant now) {
    Duration age =
        Duration.ofMillis(now.toEpochMilli() - files.storeOwner().toFile().lastModified());
    return age.isNegative() || age.compareTo(LIFE) > 0 ? Duration.ZERO : LIFE.minus(age);
  }
}
