package sh.crit.e2d.ownership.record;

import java.time.Duration;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.node.Participant;

/**
 * Finds out which cluster owns the backup store in {@code snapshot.file}. The store holds a record
 * of its owner. A node asks whether the owner is alive by writing a question into that record.
 *
 * <p><b>Lifecycle, threading, errors, cancellation</b> as in {@link
 * sh.crit.e2d.internal.snapshot.Backups}.
 */
public interface StoreOwnership {
  /** How often every node of the owning cluster reads the record and answers an open question. */
  Duration INTERVAL = Duration.ofSeconds(10);

  /** The interval at which a node that waits for an answer reads the record. */
  Duration ASKING_INTERVAL = Duration.ofSeconds(1);

  /** The time that an owner has to answer. */
  Duration TIME_TO_ANSWER = Duration.ofSeconds(25);

  /**
   * Reads the owner's record once, then answers a question, asks the owner or claims the store as
   * needed.
   */
  Ownership turn(Participant participant) throws E2dException;
}
