package sh.crit.e2d.testkit.sim;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** What happens to a group of machines. */
enum GroupStory {
  TERMINATE_FIRST,
  LAUNCH_FIRST,
  SCALE_IN,
  SCALE_TO_ZERO,
  SPOT,
  REBOOT,
  WARM_POOL,
  KEPT_VOLUMES,
  SOLE_VOTER_LEAVES,
  ZONE_LOST,
  MINORITY_KILLED,
  MAJORITY_KILLED,
  ALL_KILLED,
  KILLED_IN_A_CHANGE,
  FRESHER_BACKUP,
  VOLUMES_RETURN,
  LEFT_BEHIND,
  UNTAGGED,
  ALL_STOPPED;

  /**
   * LAUNCH_FIRST has two slots, and ALL_STOPPED takes every second seed of ALL_KILLED, so that the
   * other seeds keep their plans.
   */
  static GroupStory of(long seed) {
    List<GroupStory> slots = new ArrayList<>(EnumSet.range(TERMINATE_FIRST, UNTAGGED));
    slots.add(slots.indexOf(ZONE_LOST), LAUNCH_FIRST);
    GroupStory story = slots.get(Math.floorMod(seed, slots.size()));
    return story == ALL_KILLED && seed / slots.size() % 2 == 1 ? ALL_STOPPED : story;
  }

  void play(GroupSimulation run) {
    switch (this) {
      case TERMINATE_FIRST -> new RoutineStories(run).terminateFirst();
      case LAUNCH_FIRST -> new RoutineStories(run).launchFirst();
      case SCALE_IN -> new RoutineStories(run).scaleIn();
      case SCALE_TO_ZERO -> new RoutineStories(run).scaleToZero();
      case SPOT -> new RoutineStories(run).interrupt();
      case REBOOT -> new RoutineStories(run).reboot();
      case WARM_POOL -> new RoutineStories(run).warmPool();
      case KEPT_VOLUMES -> new RoutineStories(run).keepVolumes();
      case SOLE_VOTER_LEAVES -> new RoutineStories(run).leaveByOperation();
      case ZONE_LOST -> new LossStories(run).loseZone();
      case MINORITY_KILLED -> new LossStories(run).killMinority();
      case MAJORITY_KILLED -> new LossStories(run).killMajority();
      case ALL_KILLED -> new LossStories(run).killAll();
      case KILLED_IN_A_CHANGE -> new LossStories(run).killDuringChange();
      case FRESHER_BACKUP -> new LossStories(run).killAllButOneThatLags();
      case VOLUMES_RETURN -> new MisleadingStories(run).returnVolumes();
      case LEFT_BEHIND -> new MisleadingStories(run).leaveBehind();
      case UNTAGGED -> new MisleadingStories(run).untag();
      case ALL_STOPPED -> new MisleadingStories(run).stopAll();
    }
  }

  /** Returns the sizes of clusters to draw from. */
  List<Integer> sizes() {
    return switch (this) {
      case SOLE_VOTER_LEAVES -> List.of(1);
      case VOLUMES_RETURN, LEFT_BEHIND -> List.of(3);
      case WARM_POOL, ZONE_LOST, MINORITY_KILLED, MAJORITY_KILLED, FRESHER_BACKUP ->
          List.of(3, 3, 3, 5);
      default -> List.of(1, 3, 3, 3, 5);
    };
  }

  /** Whether it can only end well if the platform tells about machines and their future. */
  boolean needsNotices(int size) {
    return switch (this) {
      case SCALE_IN, SCALE_TO_ZERO, SPOT, WARM_POOL, ALL_STOPPED -> true;
      case TERMINATE_FIRST, LAUNCH_FIRST, UNTAGGED -> size == 1;
      default -> false;
    };
  }

  /** Whether it divides the network itself, so that other faults would spoil it. */
  boolean dividesNetwork() {
    return this == VOLUMES_RETURN || this == LEFT_BEHIND;
  }

  /** Whether no machine ends before its hook, if there are hooks. */
  boolean endsMachinesByHooks() {
    return this != SPOT && compareTo(ZONE_LOST) < 0;
  }
}
