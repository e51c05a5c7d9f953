package sh.crit.e2d.snapshot.internal.rules;

/** The reasons for a full backup, and how soon the leader's node acts on each. */
public enum BackupCause {
  COMMAND(Urgency.AT_ONCE, "a command needs it"),
  REPLACE_NEWER(Urgency.AT_ONCE, "the operator wants restores to use this cluster"),
  MEMBER_DIFFERED(Urgency.AT_ONCE, "a member's data differed from the others"),
  LEADER_LATE(Urgency.AT_ONCE, "the leader's node stores no backups here"),
  FIRST_BACKUP(Urgency.UNLESS_RUNNING, "the cluster has no usable backup"),
  CHANGES_STILL_BROKEN(Urgency.UNLESS_RUNNING, "changes still cannot follow the last backup"),
  CHANGES_BROKEN(Urgency.SOON, "the stored changes are incomplete or cannot be continued"),
  CHANGES_OVERDUE(Urgency.SOON, "incremental backups do not reach the store"),
  CHAIN_TOO_LONG(Urgency.SOON, "too many incremental backups follow the last full backup"),
  FORMAT_CHANGED(Urgency.SOON, "the last backup has another format or key"),
  ETCD_UPGRADED(Urgency.SOON, "the last backup is from another version of etcd"),
  OWNER_CHANGED(Urgency.SOON, "the cluster has gained or lost ownership of the store"),
  SPACE_FREED(Urgency.SOON, "the disk has free space again"),
  INTERVAL(Urgency.AT_CHECK, "snapshot.interval has passed"),
  /** The regular check with {@code snapshot.interval: auto}, which may find any cause below. */
  CHECK(Urgency.AT_CHECK, "the regular check is due"),
  CHANGES_LARGE(Urgency.AT_CHECK, "the changes have reached half the size of the last backup"),
  DAY_OLD(Urgency.AT_CHECK, "the last backup is a day old"),
  MEMBER_LEFT(Urgency.AT_CHECK, "a member that may have recorded changes has left"),
  USERS_CHANGED(Urgency.AT_CHECK, "the last backup may have outdated users or roles"),
  WRONG_CLOCK(Urgency.AT_CHECK, "the last state was stored by a clock that was ahead"),
  UNREADABLE(Urgency.AT_CHECK, "this node cannot read the last backup");

  enum Urgency {
    AT_ONCE,
    SOON,
    UNLESS_RUNNING,
    AT_CHECK
  }

  final Urgency urgency;
  private final String reason;

  BackupCause(Urgency urgency, String reason) {
    this.urgency = urgency;
    this.reason = reason;
  }

  /** Returns the phrase that follows "a full backup is due, because". */
  public String reason() {
    return reason;
  }
}
