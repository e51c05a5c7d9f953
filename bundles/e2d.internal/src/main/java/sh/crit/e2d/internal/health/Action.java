package sh.crit.e2d.internal.health;

/** What an operator should do first. In a text, {@code %s} stands for the subject. */
public enum Action {
  NONE("none"),
  ENABLE_BACKUPS("set snapshot.file to enable backups"),
  CHECK_AGAIN("check again in a few seconds"),
  WAIT("wait, and check again: e2d continues automatically"),
  WAIT_FOR("wait for %s"),
  /** The subject is a wait, an alarm or a health problem that states its own remedy. */
  FOLLOW_REMEDY("%s"),
  RESOLVE("resolve what e2d status reports %s"),
  MOVE_CLIENTS("point the clients at the new primary, and do not disarm etcd's alarm"),
  CORRECT_COMPANION("correct the configuration of this companion: %s"),
  REPAIR_FOREIGN(
      "check the network, and start or repair etcd with the tool that manages it; a companion does not do that"),
  FIND_MAJORITY(
      "run e2d status on the other nodes. Start those that are down, or fix the network. Only if a majority is permanently lost, follow docs/repair/quorum-lost.md"),
  FIX_STORE(
      "make sure that the backup store is readable and contains the backups, and the node continues automatically; e2d snapshot check tests the store"),
  START_THEN_RESUME(
      "start the missing members, and then run e2d resume. If you resume first, e2d may remove them"),
  RESUME("run e2d resume on %s: a paused node does not start its etcd"),
  /** Missing members may be in a planned restart that this node does not know of yet. */
  START_MEMBERS("if members stay missing, start or replace them, or fix the network to them"),
  START_NODE("start e2d on %s, or fix the network to its gossip port"),
  END_PAUSE("run e2d resume on %s when your maintenance is finished"),
  CHOOSE_CLUSTER("decide which cluster to keep, and stop the other one"),
  FIX_BACKUPS("fix the backups; the warnings of %s give the error"),
  BACK_UP("if e2d does not take a backup soon, run e2d snapshot, which shows why it fails");

  final String text;

  Action(String text) {
    this.text = text;
  }
}
