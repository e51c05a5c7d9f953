package sh.crit.e2d.ownership.check;

/** What has really happened to a node. Only the invariants use it, and never the node. */
final class Truth {
  boolean cloned;
  boolean reverted;
  boolean recovered;

  /** Whether this node has served as the recorded owner of the first store. */
  boolean ownedFirst;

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

  /** The cluster that has held up this empty node, although the node has never discovered it. */
  String heardOf = "";

  /** Whether that cluster has answered the node. */
  boolean hasHeard;

  /** The last cluster of which the record has listed a machine that this node discovers. */
  String discovered = "";

  /** Whether this is a separate cluster, whose configuration has kept production's second store. */
  boolean staging;
}
