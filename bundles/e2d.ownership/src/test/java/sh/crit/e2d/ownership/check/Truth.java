package sh.crit.e2d.ownership.check;

/** What has really happened to a node. Only the invariants use it, and never the node. */
final class Truth {
  boolean cloned;
  boolean reverted;
  boolean recovered;

  /** When the operator ran {@code e2d recover}. */
  long askedMillis;

  /** Whether a command of the operator has allowed this data to serve or to be restored. */
  boolean ordered;

  /** Whether the store has recorded a successor while this node had data and did not serve. */
  boolean replaced;

  long replacedMillis;
  long startedMillis;
  boolean startedUnlinked;

  /** Whether this data has served while another cluster did. */
  boolean servedBeside;

  /** The cluster that has answered this empty node, although the node does not discover it. */
  String heardOf = "";

  /** How many more ticks must pass until another node can have seen this one answer again. */
  int unreachableFor;
}
