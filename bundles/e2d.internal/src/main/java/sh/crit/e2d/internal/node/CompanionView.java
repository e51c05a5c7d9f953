package sh.crit.e2d.internal.node;

/**
 * The role of a companion, which is a node that accompanies an externally managed etcd. Only one of
 * a cluster's companions, the recorder, makes the full and incremental backups.
 *
 * @param records whether this node is the recorder
 * @param recorder the name of the recorder; empty if none is known
 */
public record CompanionView(boolean records, String recorder) {

  /** The view of a companion that is not the recorder and knows of no recorder. */
  public static final CompanionView NO_RECORDER = new CompanionView(false, "");

  /** The reason that a companion gives for refusing a command that would manage its cluster. */
  public static final String REFUSAL =
      "this node is a companion of an etcd that somebody else runs, and does not manage it";

  /** Whether another companion is known to be the recorder. The recorder also sends the alerts. */
  public boolean standsBy() {
    return !records && !recorder.isEmpty();
  }
}
