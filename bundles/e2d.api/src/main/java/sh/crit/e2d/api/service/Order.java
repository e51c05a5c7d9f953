package sh.crit.e2d.api.service;

/**
 * An order of the operator.
 *
 * @param kind the kind of order
 * @param subject the name of a member or node; empty for none or for this node
 * @param confirmation the id of the plan that the operator has confirmed; empty to get a plan
 * @param withoutBackup whether to skip the backup before the order
 */
public record Order(Kind kind, String subject, String confirmation, boolean withoutBackup) {
  /** An order with a backup before it, if backups are configured. */
  public Order(Kind kind, String subject, String confirmation) {
    this(kind, subject, confirmation, false);
  }

  /** The kinds of orders. */
  public enum Kind {
    /** This node only observes until RESUME, also after restarts. */
    PAUSE(false, false),
    /**
     * Ends PAUSE and LEAVE. Otherwise, if this node waits for a RESTORE and the node with that
     * order is silent, it ends the waiting; that needs a confirmation.
     */
    RESUME(false, false),
    /** This node leaves its cluster and does not join again until RESUME. */
    LEAVE(true, true),
    /** The subject is removed from the cluster. */
    REMOVE(true, true),
    /** The subject becomes the leader; without a subject, any other healthy voter. */
    MOVE_LEADER(false, false),
    /**
     * Restarts the local etcd with the current configuration, and waits until it serves; the
     * subject may be this node.
     */
    RESTART(false, false),
    /**
     * Like {@link #RESTART}, with another version of etcd: the subject is the absolute path of the
     * program, or empty for the configured one. Another minor version needs a confirmation.
     */
    UPGRADE(false, true),
    /**
     * Releases free space in the local etcd's database; with the subject {@code all}, in all etcds,
     * one after the other.
     */
    DEFRAG(false, true),
    /** A node that waits because its data is lost founds a new, empty cluster. */
    BOOTSTRAP(true, false),
    /** The cluster continues with this node's data only; the subject must be this node. */
    RECOVER(true, true),
    /** The whole running cluster is restored from a backup, whose id is the subject. */
    RESTORE(true, true),
    /**
     * A standby, or a cluster that was fenced for one, becomes the primary. With the subject {@code
     * force} it does not wait for the other cluster or its store.
     */
    TAKEOVER(true, false),
    /**
     * The whole cluster moves its data aside and becomes a standby of the store whose URL is the
     * subject; without one, of its successor or primary.
     */
    FOLLOW(true, true);

    private final boolean confirmed;
    private final boolean backedUp;

    Kind(boolean confirmed, boolean backedUp) {
      this.confirmed = confirmed;
      this.backedUp = backedUp;
    }

    /** Whether it is only executed after its plan was confirmed. */
    public boolean needsConfirmation() {
      return confirmed;
    }

    /** Whether it may need a confirmation. */
    public boolean mayNeedConfirmation() {
      return confirmed || this == RESUME || this == UPGRADE;
    }

    /** Whether a backup is made before it, if backups are configured. */
    public boolean backedUp() {
      return backedUp;
    }
  }
}
