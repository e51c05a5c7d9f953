package sh.crit.e2d.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import sh.crit.e2d.internal.cluster.BackupState.Offer;

class BackupOfferTest {
  /** Each node may have a store of its own, and only one has a backup of the restored cluster. */
  @Test
  void aRestoredClusterWinsAgainstItsPredecessorWhoseClockWasAhead() {
    Offer predecessor = new Offer("b9", 7, 0xc1, 2, 9, 36_000_000, true, 0);
    Offer restored = new Offer("b2", 99, 0xc2, 2, 4, 1000, true, 0xc1);
    Offer stranger = new Offer("b2", 99, 0xc3, 2, 4, 1000, true, 0);

    assertTrue(restored.isBetterThan(predecessor));
    assertFalse(predecessor.isBetterThan(restored));
    assertTrue(predecessor.isBetterThan(stranger));
  }
}
