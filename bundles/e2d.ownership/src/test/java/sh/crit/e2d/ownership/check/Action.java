package sh.crit.e2d.ownership.check;

import java.util.function.Predicate;
import sh.crit.e2d.ownership.start.StartVerdict;

/** What can happen to a node. Each action but RECONNECT counts against the check's bound. */
enum Action {
  POWER_OFF(node -> node.on),
  POWER_ON(node -> !node.on),
  BOOT_WITHOUT_STORE(node -> !node.on && (node.data != null || node.isPaired())),
  BOOT_WITHOUT_SECONDARY(node -> !node.on && node.isPaired()),
  CUT_OFF_STORE(node -> node.on && node.links[0].up),
  CUT_OFF_SECONDARY(node -> node.on && node.isPaired() && node.links[1].up),
  LOSE_FIRST_STORE(
      node -> node == node.world.production() && node.isPaired() && node.store().head.isPresent()),
  BOOTSTRAP_NEW(node -> node.runs && node.data == null && node.truth.staging),
  RECONNECT(node -> node.on && !node.linked()),
  /** e2d ends, and etcd goes on serving. */
  KILL_E2D(node -> node.serves && node.runs),
  /** The machine reboots with an old copy of its disk. */
  REVERT_DISK(node -> node.oldDisk != null),
  /** The machine boots with a copy of production's disk. */
  CLONE_PRODUCTION(node ->
      node.name.equals("b")
          && !node.on
          && node.data == null
          && node.world.production().data != null
          && node.isPaired() == node.world.isPaired()),
  /** The machine reboots with an empty disk, and with the configuration of its template. */
  WIPE(node -> node.data != null),
  /** The platform proves that the machine is gone. */
  TERMINATE(node -> node.data != null),
  CHANGE_STORE(node ->
      node.serves
          && node.runs
          && !node.world.isPaired()
          && node.store() == node.world.first
          && node.world.second.head.isEmpty()),
  LOSE_RECORD(node -> node.serves && node.records().getLast().isPresent()),
  IGNORE_CONDITIONAL_WRITES(
      node -> node == node.world.production() && !node.isPaired() && node.store().conditional),
  TAKEOVER(node -> node.runs && node.verdict == StartVerdict.REFUSE),
  REPLACE_NEWER(node -> node.serves && node.runs && node.links[0].up && node.isApart()),
  CHOOSE_BACKUP(node -> node.runs && node.mayChoose(0)),
  CHOOSE_SECONDARY(node -> node.runs && node.isPaired() && node.mayChoose(1)),
  RECOVER(node -> node.runs && node.minority && !node.probes);

  @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
  private final Predicate<Node> possible;

  Action(Predicate<Node> possible) {
    this.possible = possible;
  }

  boolean isPossibleFor(Node node) {
    return !node.gone && possible.test(node);
  }
}
