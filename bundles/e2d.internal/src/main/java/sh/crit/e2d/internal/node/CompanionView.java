package sh.crit.e2d.internal.node;

/**
 * The role of a companion, which is a node that accompanies an externally managed etcd. One of a
 * cluster's companions makes the backups and records the changes.
 *
 * @param records whether this node is that companion
 * @param recorder the name of that companion; empty if none is known
 */
public record CompanionView(boolean records, String recorder) {

  /** A companion that does not record, and knows no other that does. */
  public static final CompanionView NO_RECORDER = new CompanionView(false, "");

  /** The reason that a companion gives for refusing a command that would manage its cluster. */
  public static final String REFUSAL =
      "this node is a companion of an etcd that somebody else runs, and does not manage it";

  /** Whether another companion is known to record. That companion also sends the alerts. */
  public boolean standsBy() {
    return !records && !recorder.isEmpty();
  }
}
