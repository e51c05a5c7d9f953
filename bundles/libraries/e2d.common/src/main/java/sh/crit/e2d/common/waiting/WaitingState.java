package sh.crit.e2d.common.waiting;

/**
 * The states in which a node waits. Each has a code and two format strings: what the node is
 * waiting for, and how the wait can be ended.
 *
 * <p>{@code docs/repair/troubleshooting.md} has an entry for each code. Scripts match the codes, so
 * never change one. States with the same remedy share a code, and a warning may use the same code
 * too.
 */
public enum WaitingState {
  // The operator does not have to act.
  MOMENT("in-progress", "%s", "this wait needs no action"),
  RESTART("restarting", "%s to start after a planned %s", "this wait needs no action"),
  RETRY("retrying", "%s", "e2d keeps retrying"),
  SPARE("spare", "%s", "this spare node then becomes a voter"),
  DEPARTURE("terminating", "%s, because %s", "the machine can then be terminated"),
  PLATFORM(
      "terminating",
      "the platform",
      "the node waits until its machine is terminated or put into service"),
  PODS("pods", "%s", "e2d then continues with the pods"),

  // Other nodes are missing, or have to act first.
  OTHER_NODE("other-node", "%s", "if this persists, run e2d status on the other nodes"),
  SICKNESS("member-unhealthy", "%s", "if this persists, run e2d doctor"),
  UNANSWERED(
      "etcd-timeout",
      "etcd to answer: %s",
      "the machine may be overloaded; if this persists, run e2d doctor"),
  QUORUM("no-quorum", "%s", "a majority of the members must be up and connected"),
  MORE_NODES(
      "too-few-nodes", "%s:", "check discovery and listen.gossip, and start e2d on all nodes"),
  SILENT_NODE("node-unreachable", "%s", "start e2d there"),
  UNHEARD_NODE(
      "node-unreachable",
      "node at %s, which discovery lists but which has never been reachable%s",
      "start e2d there, or remove it from discovery if you do not need its data"),
  UNHEARD_MACHINE(
      "node-unreachable",
      "machine %s to run e2d or to be terminated",
      "start e2d on it, or terminate it"),
  STOPPED_MACHINE(
      "machine-stopped",
      "machine %s, which is %s and may hold the cluster's data",
      "bring its node online, or abandon its data with e2d forget %s"),
  OVERDUE(
      "bootstrap-timeout",
      "the operator: bootstrapTimeout has passed without a cluster",
      "the node keeps trying; run e2d doctor to check its network and its backup store"),
  LOST_MEMBER("member-lost", "%s", "if the member is permanently lost, run e2d remove %s"),
  MEMBER_ELSEWHERE(
      "member-moved",
      "%s: the member's new address in the cluster, or that data to be moved away if it is only a copy",
      "if that node is permanently lost, remove the member with e2d remove on another node"),
  CANNOT_LEAVE(
      "cannot-leave", "the operator: the data here is %s", "use e2d remove on another node"),

  // The cluster may be running, or may have been restored, on nodes that this node cannot reach.
  SILENT_SUCCESSOR(
      "restored-elsewhere", "%s", "if they are permanently lost, remove them from discovery"),
  UNMANAGED_SUCCESSOR(
      "restored-elsewhere",
      "%s, where etcd's peer port answers%s",
      "start e2d there, or remove them from discovery"),
  RESTORED_SUCCESSOR(
      "restored-elsewhere",
      "%s, because the backup store says that the cluster was restored",
      "stop e2d here, and start those nodes. Only if they are permanently lost and you want the older data here, run e2d takeover, or remove them from discovery"),
  REMOVED(
      "member-removed",
      "cluster %s, to join it",
      "if that cluster is permanently lost, run e2d bootstrap --new, which lets this node bootstrap or restore a cluster again"),

  // Data is lost.
  RECOVERY(
      "recovery-needed",
      "%s, the operator:",
      "run e2d recover on the node with the most recent data"),
  RECOVERY_BY_VOTER(
      "recovery-needed",
      "or, if voters are permanently lost, the operator:",
      "run e2d recover on a voter, or e2d forget if none is left"),
  MANUAL_RECOVERY(
      "recovery-needed",
      "e2d recover --from %s,",
      "which you must run on that node, because it has the most recent data"),
  LOST_DATA(
      "data-missing",
      "a cluster to join, or this node's data:",
      "restore the member directory, or create a new, empty cluster with e2d bootstrap --new"),
  DAMAGED_DATA(
      "data-corrupt",
      "the operator:",
      "stop e2d, rename the directory member in dataDir, and start e2d again, which restores the newest backup. The file member/snap/db may have later writes; to restore those, first copy it to a new place and set snapshot.file to the copy"),

  // Backups and their store.
  STORE(
      "backup-needed", "%s", "the node continues when it can read the store and use its contents"),
  BACKUP_CHOICE(
      "restore-choice", "the operator: %s", "the nodes wait until you choose what to restore"),
  LOST_BACKUP(
      "restore-backup-lost",
      "the operator, if backup %s is lost:",
      "the data from before the restore is complete, in e2d/aside/*-made-way of each node; docs/repair/recovery.md in the manual says how to continue with it"),
  OWNER_ASKED(
      "store-owner-check",
      "%s, for half a minute",
      "if the store is read-only, the node waits until you run e2d takeover"),
  OWNER_UNKNOWN(
      "store-owner-check",
      "%s",
      "e2d can contact the owner only through a writable store; %s; if the owner is gone, run e2d takeover on each node"),
  STORE_TAKEN(
      "store-conflict",
      "the operator:",
      "to join that cluster, add its nodes to discovery; %s; to replace it, stop it and run e2d takeover here; %s"),
  REPLACED(
      "cluster-replaced",
      "the operator:",
      "to get that cluster's data here, run e2d snapshot there and stop it, then move the data directory away on each node here while e2d is stopped; to keep the old data, with any writes that it has taken since, stop that cluster and run e2d takeover"),
  STANDBY(
      "standby-replication",
      "this standby applies no changes: %s",
      "run e2d follow to resynchronize it"),

  // The operator has requested the wait.
  PAUSED("paused", "the operator: this node is paused,", "use e2d resume to continue"),
  ADOPTION(
      "adoption-refused",
      "the operator: e2d has never run this data, and %s",
      "the data is unchanged. To keep the cluster as it is, %s, or stop e2d and start the old etcd again; to accept the change, run e2d resume, which shows the plan"),
  LEFT("left-cluster", "%sthe operator:", "use e2d resume to let this node join again"),
  RESTORE_UNDECIDED(
      "restore-undecided",
      "the node at %s, where the restore was requested, to decide",
      "if that node is permanently lost, run e2d resume on the others"),
  MANUAL_HEALING(
      "manual-healing",
      "the operator: cluster.healing is manual, so this node does not %s",
      "do that yourself, or set cluster.healing to automatic"),

  // The configuration or the machine needs fixing.
  CONTRADICTION(
      "conflict", "the operator:", "resolve the conflict that e2d status reports as [refused]"),
  SPLIT_BRAIN(
      "split-brain", "the operator:", "decide which cluster to keep, and stop the other one"),
  CONFIGURATION("config-mismatch", "%s", "make the configurations of the nodes match"),
  SIZE(
      "size-unset",
      "the operator: cluster.size is not set, and %s",
      "set cluster.size on all nodes, for example with e2d config set cluster.size %s"),
  SHARED_ADDRESS("duplicate-node", "%s", "give each node a unique name and address"),
  LOCKED_OUT(
      "etcd-auth", "a user of etcd: %s", "the node continues when etcd accepts its credentials"),
  DISCOVERY("discovery", "%s", "e2d keeps retrying; check with e2d discover"),
  UNLISTED(
      "not-discovered",
      "discovery to list %s:",
      "add the machine to the group or tag it, and check with e2d discover"),
  DISK(
      "disk-not-mounted", "the disk of %s to be mounted%s", "if that disk is permanently lost, %s"),
  DATA_LEFT_BEHIND(
      "data-dir-changed",
      "this node's data, which was in %s at the last start: dataDir is now %s, which has %s",
      "move the data there, or set dataDir back; to continue without that data, run %s"),
  OWN_NAME("name-unresolved", "%s to resolve", "fix DNS, or add the name to /etc/hosts"),
  OWN_ADDRESS(
      "address-changed",
      "%s is no longer an address of this machine",
      "e2d waits for it or for another one, and must be restarted to change between IPv4 and IPv6"),
  PLUGIN("plugin", "%s", "waiting for a plugin in plugins/"),
  WATCHED_ETCD(
      "etcd-unavailable", "%s", "the companion resumes when the cluster is available again");

  private final String code;
  private final String what;
  private final String ending;

  WaitingState(String code, String what, String ending) {
    this.code = code;
    this.what = what;
    this.ending = ending;
  }

  /** Returns the stable code that is printed with the message. */
  public String code() {
    return code;
  }

  /** Returns this state's message, with the details filled into both format strings in order. */
  public Awaited of(Object... details) {
    String both = (what + '\0' + ending).formatted(details);
    int gap = both.lastIndexOf('\0');
    return new Awaited(code, both.substring(0, gap), both.substring(gap + 1));
  }
}
