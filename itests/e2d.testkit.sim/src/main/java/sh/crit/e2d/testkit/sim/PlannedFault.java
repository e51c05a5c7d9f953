package sh.crit.e2d.testkit.sim;

import java.util.Locale;

/**
 * One fault of a schedule. It has its own random numbers, so that it stays the same when others are
 * removed.
 *
 * @param number its position in the full schedule, from 1
 * @param atNanos when it happens
 * @param fault its kind
 * @param place selects the machine: this number modulo the number of machines at that time
 * @param seed of its random numbers
 */
public record PlannedFault(int number, long atNanos, FaultKind fault, int place, long seed) {
  SeededRandom random() {
    return new SeededRandom(seed);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "#%d at %.1f s %s", number, atNanos / 1e9, fault);
  }
}
