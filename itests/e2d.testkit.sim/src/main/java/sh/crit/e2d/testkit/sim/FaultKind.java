package sh.crit.e2d.testkit.sim;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The kinds of faults with their relative frequencies. */
public enum FaultKind {
  E2D_CRASH(4),
  ETCD_KILL(4),
  POWER_OFF(4),
  LONG_OUTAGE(1),
  POWER_CYCLE(2),
  DATA_LOSS(2),
  TOTAL_LOSS(1),
  ADDRESS_CHANGE(1),
  ADDRESSES_SHUFFLED(1),
  PARTITION(4),
  FLAPPING_PARTITION(2),
  ONE_WAY_DROP(2),
  SLOW_AND_LOSSY(2),
  GOSSIP_TURMOIL(2),
  SUSPENSION(2),
  SLOW_DISK(1),
  LATE_DISK(1),
  FULL_DISK(1),
  DISK_MISREAD(1),
  CLOCK_JUMP(1),
  DISCOVERY_FAILURE(2),
  STORE_FAILURE(1),
  REMOVAL_WITH_ETCDCTL(1),
  COMMAND_REMOVE(1),
  COMMAND_PAUSE(1),
  COMMAND_LEAVE(1),
  COMMAND_MOVE_LEADER(1),
  COMMAND_RACE(2),
  COMMAND_RECOVER(1),
  COMMAND_BOOTSTRAP(1),
  COMMAND_RESIZE(1),
  COMMAND_RESTORE(2),
  /**
   * One node goes on alone by order while the others are only off. Apart from all else: where a
   * network fault separates them when they come back, nobody can keep them from going on too.
   */
  MEMBERS_GIVEN_UP(1),
  /** A spare machine is replaced by a copy of a member's. Apart, because only the copy is wrong. */
  MACHINE_COPIED(1),
  ONE_DISK_SLOW(4),
  ALL_DISKS_SLOW(1),
  DISK_FLAPS(2),
  EVERY_LEADER_SLOW(1),
  DISK_STALLS(3),
  PROCESSOR_LACKS(2),
  PEER_LINKS_BREAK(3),
  ETCD_HANGS(4),
  LONG_LOADING(2),
  CRASH_LOOP(2),
  VALUES_DIFFER(4),
  VITALS_MISSING(1),
  MANUAL_HEALING(1),
  /** No fault. It thins a schedule out, so that a cure can finish before the next fault. */
  RESPITE(60),
  /**
   * While the members are off, their cluster is restored on the spares. It has a plan of its own.
   */
  RESTORED_ELSEWHERE(1),

  /** A bundle swap replaces the engine. The supervisor stays, and knows how old its etcd is. */
  BUNDLE_SWAP(16);

  /** The kinds that concern members which are alive but unhealthy. */
  public static final Set<FaultKind> UNHEALTHY =
      Collections.unmodifiableSet(EnumSet.range(ONE_DISK_SLOW, MANUAL_HEALING));

  /** The kinds that are mixed by default. A further one would change the schedule of every seed. */
  public static final Set<FaultKind> MIXED =
      Collections.unmodifiableSet(EnumSet.range(E2D_CRASH, COMMAND_RESTORE));

  private final int weight;

  FaultKind(int weight) {
    this.weight = weight;
  }

  /** Draws a fault of these kinds. The others of the mixed ones only use up random numbers. */
  static FaultKind draw(SeededRandom random, Set<FaultKind> kinds) {
    List<FaultKind> all =
        Stream.of(values()).filter(f -> MIXED.contains(f) || kinds.contains(f)).toList();
    int weights = all.stream().mapToInt(f -> f.weight).sum();
    while (true) {
      int place = random.below(weights);
      for (FaultKind fault : all) {
        place -= fault.weight;
        if (place < 0) {
          if (kinds.contains(fault)) {
            return fault;
          }
          break;
        }
      }
    }
  }
}
