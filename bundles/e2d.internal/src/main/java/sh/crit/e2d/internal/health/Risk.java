package sh.crit.e2d.internal.health;

/** Whether the data is at risk. In a text, {@code %s} stands for the state of the backups. */
public enum Risk {
  NONE("no known risk: the data is replicated and backed up"),
  REPLICATED("no known risk: this cluster replicates its primary"),
  SINGLE_MEMBER("intact, but on only one member; %s"),
  STORELESS("intact and replicated; %s"),
  FEWER_REPLICAS("intact, with fewer replicas than intended; %s"),
  BACKUPS("intact, but at risk if all members are lost: %s"),
  ONE_STORE("intact, but fully backed up in only one of the two stores; %s"),
  INCOMPLETE_BACKUPS(
      "intact, but at risk if all members are lost: backups are incomplete or damaged"),
  LEADER_SILENT(
      "intact, but at risk if all members are lost: the leader's e2d, which backs up new writes, is unreachable"),
  STANDBY_BEHIND("at risk in a failover: this copy may lack the primary's latest writes"),
  STANDBY_USERS("at risk in a failover: this copy may lack the primary's latest users and roles"),
  FENCED("intact, but it lacks the writes that the new primary has accepted"),
  UNREAD("unknown: this node has not read its data yet, and changes nothing while it waits"),
  UNCHECKED("unknown: this node cannot check the members; %s"),
  NO_QUORUM(
      "at risk: if a majority of the members has lost its data, the writes that only they had are lost; %s"),
  EMPTY_UNLESS_NEW(
      "at risk unless the cluster is new: this node has no usable data, so only other nodes or a backup can supply it; %s"),
  EMPTY("at risk: this node has no usable data, so only other nodes or a backup can supply it; %s"),
  COPY_LOST("at risk: this node's copy is missing or damaged; %s"),
  RESTORING("the nodes are restoring a backup, and writes that were not backed up are lost; %s"),
  INCONSISTENT("at risk: the members are inconsistent, so clients may read wrong values; %s"),
  SPLIT_BRAIN("at risk: there are two clusters (split brain), and their writes cannot be merged");

  final String text;

  Risk(String text) {
    this.text = text;
  }

  /**
   * Whether the data may be less safe than the configuration intends. A single member and a cluster
   * without a store are the operator's choice.
   */
  public boolean exceedsPlan() {
    return compareTo(STORELESS) > 0;
  }
}
