package sh.crit.e2d.ownership.check;

import java.util.stream.Stream;

/**
 * The cases in which two clusters serve, and which no protocol can prevent. Any other split brain
 * fails the check. Each case has its title in the manual, and a schedule that leads to it.
 */
enum SplitBrainCase {
  CLONE("A clone starts", Setting.HEALTHY, "b CLONE_PRODUCTION, TICK"),
  COMMAND(
      "You run `e2d takeover` while the other cluster serves",
      Setting.HEALTHY,
      "b POWER_ON, 4 TICK, b TAKEOVER, TICK"),
  OTHER_STORE(
      "The clusters use different stores",
      Setting.HEALTHY,
      "a CHANGE_STORE, TICK, b POWER_ON, TICK, b CHOOSE_BACKUP, 6 TICK"),
  CANNOT_ANSWER(
      "The serving cluster cannot answer", Setting.HEALTHY, "a CUT_OFF_STORE, b POWER_ON, 6 TICK"),
  STARTS_WITHOUT_STORE(
      "A cluster starts or recovers without its store",
      Setting.REPLACED,
      "a BOOT_WITHOUT_STORE, TICK"),
  RESTART(
      "A cluster that was replaced while serving restarts",
      Setting.HEALTHY,
      "a CUT_OFF_STORE, b POWER_ON, 6 TICK, a RECONNECT, 4 TICK, a POWER_OFF, a POWER_ON, TICK"),
  OLD_MEMBERS(
      "The old members return during `e2d recover`",
      Setting.PARTITIONED,
      "a POWER_OFF, m RECOVER, 3 TICK, a POWER_ON, TICK"),
  LOST_RECORD(
      "The record is lost before the new cluster's first backup",
      Setting.HEALTHY,
      "a POWER_OFF, b POWER_ON, 5 TICK, b LOSE_RECORD, a POWER_ON, TICK"),
  UNCONDITIONAL_WRITES(
      "The store ignores conditional writes",
      Setting.HEALTHY,
      "a IGNORE_CONDITIONAL_WRITES, a POWER_OFF, b POWER_ON, n POWER_ON, 6 RACE");

  final String title;
  final Setting setting;
  final String schedule;

  SplitBrainCase(String title, Setting setting, String schedule) {
    this.title = title;
    this.setting = setting;
    this.schedule = schedule;
  }

  /** Whether this case explains why a node starts to serve beside another one. */
  boolean explains(Node starting, Node serving) {
    return switch (this) {
      case CLONE -> starting.truth.cloned || serving.truth.cloned;
      case COMMAND -> starting.truth.ordered;
      case OTHER_STORE ->
          Stream.of(starting.links).allMatch(link -> serving.linkTo(link.store).isEmpty());
      // A claim that was made in such a moment stays valid.
      case CANNOT_ANSWER ->
          Stream.of(starting.links)
                  .noneMatch(link ->
                      (link.up || starting.chosen.isEmpty())
                          && serving.hasBeenReachable(link.store))
              || (serving.truth.servedBeside && !serving.owns());
      case STARTS_WITHOUT_STORE -> !starting.linked() || serving.truth.startedUnlinked;
      case RESTART -> starting.truth.servedBeside;
      case OLD_MEMBERS ->
          (serving.truth.recovered && !starting.wasReplaced())
              || (starting.truth.recovered
                  && serving.truth.startedMillis > starting.truth.askedMillis);
      case LOST_RECORD -> Invariants.hasLostOwner(starting);
      case UNCONDITIONAL_WRITES -> !starting.store().conditional;
    };
  }
}
