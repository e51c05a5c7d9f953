package sh.crit.e2d.testkit.sim;

import java.util.Arrays;

/** The faults between machines. */
final class NetworkFaults {
  private static final long SECOND = 1_000_000_000L;

  private final Simulation sim;
  private final World world;
  private final SimNetwork network;
  private boolean over;

  NetworkFaults(Simulation sim) {
    this.sim = sim;
    this.world = sim.world();
    this.network = sim.network();
  }

  void split(SeededRandom random) {
    apart(random);
    repair(random, 40 * SECOND, this::heal);
  }

  /** The same split appears and disappears quickly and repeatedly. */
  void flap(SeededRandom random) {
    flap(random.seed(), random.between(3, 12), random, random.between(SECOND / 2, 8 * SECOND));
  }

  private void flap(long cut, long times, SeededRandom random, long longest) {
    if (over || times == 0) {
      return;
    }
    apart(new SeededRandom(cut));
    world.after(
        random.between(SECOND / 10, longest),
        () -> {
          heal();
          Runnable again = () -> flap(cut, times - 1, random, longest);
          world.after(random.between(SECOND / 10, longest), again);
        });
  }

  private void apart(SeededRandom random) {
    if (over) {
      return;
    }
    int[] groups = new int[network.nodes()];
    for (int i = 0; i < groups.length; i++) {
      groups[i] = random.below(random.chance(0.2) ? groups.length : 2);
    }
    boolean all = random.chance(0.7);
    StringBuilder which = new StringBuilder();
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      if (all || random.chance(0.5)) {
        network.split(channel, groups);
        which.append(channel).append(' ');
      }
    }
    world.note("split %s%s", which, Arrays.toString(groups));
  }

  void block(Machine from, SeededRandom random) {
    int to = random.below(sim.machines().size());
    for (SimNetwork.Channel channel : SimNetwork.Channel.values()) {
      if (random.chance(0.7)) {
        network.block(channel, from.node(), to);
      }
    }
    world.note("nothing passes from n%d to n%d", from.node() + 1, to + 1);
    repair(random, 60 * SECOND, this::heal);
  }

  void disturb(SeededRandom random) {
    long slowest = random.between(SECOND / 10, 4 * SECOND);
    double loss = random.below(4) * 0.1;
    world.note("messages take up to %.1f s, %.0f%% are lost", slowest / 1e9, loss * 100);
    network.disturb(slowest, loss);
    repair(random, 30 * SECOND, network::calm);
  }

  /** Gossip messages arrive several times and in any order. */
  void reorder(SeededRandom random) {
    network.reorder(0.3 + random.below(4) * 0.2, random.between(SECOND / 2, 4 * SECOND));
    repair(random, 30 * SECOND, network::sort);
  }

  private void heal() {
    world.note("healed");
    network.heal();
  }

  void end() {
    over = true;
    heal();
    network.calm();
    network.sort();
  }

  /** Usually short, sometimes long. */
  private void repair(SeededRandom random, long latest, Runnable how) {
    world.after(random.between(SECOND / 5, random.chance(0.5) ? latest / 8 : latest), how);
  }
}
