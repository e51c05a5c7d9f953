package sh.crit.e2d.internal.owner;

import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.cluster.StoreStanding;

/**
 * Finds out whose the store in {@code snapshot.file} is.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as {@link
 * sh.crit.e2d.internal.snapshot.Backups}.
 */
public interface StoreOwnership {
  /** Every node of an owner takes a turn so often, in which it answers a question. */
  Duration INTERVAL = Duration.ofSeconds(10);

  /** A node that waits for an answer takes a turn so often. */
  Duration ASKING_INTERVAL = Duration.ofSeconds(1);

  /** The time that an owner has to answer. */
  Duration TIME_TO_ANSWER = Duration.ofSeconds(25);

  /** Reads the record once, and answers, asks or claims as far as that is due. */
  StoreStanding turn(Claimant claimant) throws E2dException;
}
