package sh.crit.e2d.testkit.sim;

import java.util.SplittableRandom;

/** Random numbers that are determined by a seed. */
public final class SeededRandom {
  private final SplittableRandom random;

  public SeededRandom(long seed) {
    this.random = new SplittableRandom(seed);
  }

  /** Returns an evenly distributed number, both ends included. */
  public long between(long low, long high) {
    return random.nextLong(low, high + 1);
  }

  public int below(int bound) {
    return random.nextInt(bound);
  }

  public boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /** Returns a seed for another generator. */
  public long seed() {
    return random.nextLong();
  }
}
