package sh.crit.e2d.common.text;

import java.util.Arrays;

/**
 * The states in which a node waits, each with what it waits for and what ends the wait. Both are
 * patterns, in which each {@code %s} takes one detail.
 *
 * <p>{@code docs/repair/troubleshooting.md} must quote some words of each, or {@code
 * TroubleshootingTest} fails. Scripts and tests match these words, so add to them, and do not
 * reword them.
 */
public enum WaitingState {
  // Nobody has to act.
  MOMENT("%s", "this ends by itself"),
  RETRY("%s", "e2d tries again until it works"),
  SPARE("%s", "then this node takes the free seat"),
  DEPARTURE("%s, because %s", "then this node is ready to go"),
  PLATFORM("the platform", "this ends when it takes the machine away or puts it into service"),
  PODS("%s", "e2d goes on with the pods when that has changed"),

  // Other nodes are missing, or have to act first.
  OTHER_NODE("%s", "if this lasts, run e2d status on the other nodes"),
  SICKNESS("%s", "if this lasts, run e2d doctor"),
  UNANSWERED("etcd to answer: %s", "the machine may be overloaded; if this lasts, run e2d doctor"),
  QUORUM("%s", "this ends when a majority of the members runs and is connected"),
  MORE_NODES("%s:", "check discovery and listen.gossip, and start e2d on all nodes"),
  SILENT_NODE("%s", "start e2d there"),
  UNHEARD_NODE(
      "node at %s, which discovery names but was never heard%s",
      "start e2d there, or let discovery no longer name it"),
  UNHEARD_MACHINE("machine %s to run e2d or to be terminated", "start e2d on it, or terminate it"),
  STOPPED_MACHINE(
      "machine %s, which is %s and may hold the cluster's data",
      "let it start, or give up its data with e2d forget %s"),
  OVERDUE(
      "the operator: bootstrapTimeout has passed without a cluster",
      "the node keeps trying, and e2d doctor checks its network and its store"),
  LOST_MEMBER("%s", "if it is lost for good: e2d remove %s"),
  MEMBER_ELSEWHERE(
      "%s: the member's new address in the cluster, or that data to be moved away if it is only a"
          + " copy",
      "if that node is lost for good, e2d remove of the member on another node"),
  CANNOT_LEAVE("the operator: the data here is %s", "use e2d remove on another node"),

  // The cluster may run, or may have been restored, where this node cannot see it.
  SILENT_SUCCESSOR("%s", "if they are gone for good, let discovery no longer name them"),
  UNMANAGED_SUCCESSOR(
      "%s, where etcd's peer port answers%s",
      "start e2d there, or let discovery no longer name them"),
  RESTORED_SUCCESSOR(
      "%s, because the backup store says that the cluster was restored",
      "stop e2d here, and start those nodes. Only if they are gone for good and you want the older"
          + " data here, run e2d takeover, or let discovery no longer name them"),
  REMOVED(
      "cluster %s, to join it",
      "or, if it is lost for good, the operator: e2d bootstrap --new, after which this node takes"
          + " part again in founding or restoring a cluster"),

  // Data is lost.
  RECOVERY("%s, the operator:", "e2d recover on the node with the freshest data"),
  RECOVERY_BY_VOTER(
      "or, if voters are lost for good, the operator:",
      "e2d recover on a voter, or e2d forget if none is left"),
  MANUAL_RECOVERY("e2d recover --from %s,", "run on that node, which has the freshest data"),
  LOST_DATA(
      "the cluster, to join it, or the data:",
      "restore the member directory; or, to found a new, empty cluster, e2d bootstrap --new"),
  DAMAGED_DATA(
      "the operator:",
      "stop e2d, rename the directory member in dataDir, and start e2d again, which restores the"
          + " last of e2d snapshot list. Its file snap/db may have later writes; to restore those,"
          + " first copy it to a new place and set snapshot.file to that"),

  // Backups and their store.
  STORE("%s", "this ends when e2d has read the store and can use what it holds"),
  BACKUP_CHOICE("the operator: %s", "an order to restore ends this wait"),
  LOST_BACKUP(
      "the operator, if backup %s is lost:",
      "the data that was moved aside for it is complete, in e2d/aside/*-made-way of each node;"
          + " docs/repair/recovery.md in the manual says how to continue with it"),
  OWNER_ASKED("%s, for half a minute", "if the store takes no writes, only e2d takeover ends this"),
  OWNER_UNKNOWN(
      "%s",
      "the owner can be asked only in a store that takes writes; %s; if it is gone, run e2d"
          + " takeover on each node"),
  STORE_TAKEN(
      "the operator:",
      "to join that cluster, let discovery name its nodes; %s; to replace it, stop it and run e2d"
          + " takeover here; %s"),
  REPLACED(
      "the operator:",
      "to get that cluster's data here, run e2d snapshot there and stop it, then move the data directory away on each node here while e2d is stopped; to keep the old data, with any writes that it has taken since, stop that cluster and run e2d takeover"),
  STANDBY("this standby applies no changes: %s", "e2d follow starts it over"),

  // The operator has ordered it.
  PAUSED("the operator: this node is paused,", "use e2d resume to continue"),
  ADOPTION(
      "the operator: e2d has never run this data, and %s",
      "the data is unchanged. To keep the cluster as it is, %s, or stop e2d and start the old etcd again; to accept the change, run e2d resume, which shows the plan"),
  LEFT("%sthe operator:", "use e2d resume to let this node join again"),
  RESTORE_UNDECIDED(
      "the node at %s, which has the order, to decide",
      "if it is lost for good: e2d resume on the others"),
  MANUAL_HEALING(
      "the operator: cluster.healing is manual, so this node does not %s",
      "do that yourself, or set cluster.healing to automatic"),

  // The configuration or the machine needs mending.
  CONTRADICTION("the operator,", "who has to mend the contradiction that e2d status warns of"),
  CONFIGURATION("%s", "this ends when the configurations of the nodes fit together"),
  SHARED_ADDRESS("%s", "give each node a name and an address of its own"),
  LOCKED_OUT("a user of etcd: %s", "this ends when etcd accepts the user of this node"),
  DISCOVERY("%s", "e2d keeps asking, see e2d discover"),
  UNLISTED(
      "discovery to name %s:",
      "add the machine to the group, or give it the tags; see e2d discover"),
  DISK("the disk of %s to be mounted%s", "if that disk is gone for good, %s"),
  OWN_NAME("%s to resolve", "mend DNS, or enter the name into /etc/hosts"),
  OWN_ADDRESS(
      "%s is no longer an address of this machine",
      "e2d waits for it or for another one, and must be restarted to change between IPv4 and IPv6"),
  PLUGIN("%s", "waiting for a plugin in plugins/"),
  WATCHED_ETCD("%s", "the companion goes on when the cluster answers again");

  private final String what;
  private final String ending;

  WaitingState(String what, String ending) {
    this.what = what;
    this.ending = ending;
  }

  /** This state with its details, in the order of the patterns. */
  public Awaited of(Object... details) {
    String both = (what + '\0' + ending).formatted(details);
    int gap = both.lastIndexOf('\0');
    return new Awaited(both.substring(0, gap), both.substring(gap + 1));
  }

  /** The whole message, with {@code %s} for each detail. */
  public String pattern() {
    return new Awaited(what, ending).line();
  }

  /** Whether a line is a message of this state. */
  public boolean matches(String line) {
    return Arrays.stream(pattern().split("%s", -1)).allMatch(line::contains);
  }
}
