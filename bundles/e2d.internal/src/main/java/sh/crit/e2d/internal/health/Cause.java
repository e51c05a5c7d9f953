package sh.crit.e2d.internal.health;

import java.util.List;
import java.util.stream.Stream;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.internal.notice.WarningCode;

/**
 * The kinds of problem, the most serious first. Scripts and other nodes match the codes, so never
 * change one. In a summary, {@code %1$s} stands for the nodes, and {@code %2$s} for "is" or "are".
 */
public enum Cause {
  FENCED("fenced", "a failover has fenced this cluster", WarningCode.FENCED),
  DATABASE_FULL("alarm", "etcd's database is full", WarningCode.ALARM_NOSPACE),
  CORRUPTION("alarm", "etcd has found that its members differ", WarningCode.ALARM_CORRUPT),
  STARTING("starting", "e2d is starting on this node"),
  FORMING("forming", "the nodes are bootstrapping or restoring the cluster"),
  NO_QUORUM("no-quorum", "this node sees no quorum"),
  QUORUM_UNKNOWN("no-quorum", "this node cannot confirm the quorum"),
  SPLIT_BRAIN("split-brain", "there are two clusters", WarningCode.SPLIT_BRAIN),
  DATA_DIFFERS("data-differs", "the members have different data", WarningCode.DATA_INCONSISTENT),
  MEMBER_SICK("member-sick", "%s %s unhealthy"),
  MEMBER_WARNING("member-warning", "%s %s in trouble"),
  MEMBER_LOST("member-lost", "%s %s unreachable", WarningCode.MEMBER_UNREACHABLE),
  NODE_SILENT("node-silent", "e2d on %s is unreachable", WarningCode.NODE_SILENT),
  REFUSED("refused", "%s %s refusing to act", WarningCode.REFUSED),
  VOTERS_MISSING("voters-missing", "the cluster has too few voters", WarningCode.MEMBERS_MISSING),
  NOT_SERVING("not-serving", "this node does not serve clients normally"),
  STANDBY("standby", "the replication needs attention", WarningCode.STANDBY_REPLICATION),
  SPACE("space", "etcd's database is filling up", WarningCode.DATABASE_SPACE),
  WRONG_BACKUP("data-differs-in-backup", "a backup may hold wrong data"),
  TWO_HISTORIES("two-histories", "the store holds two histories", WarningCode.STORE_CONFLICT),
  STORE_UNSAVED("store-unsaved", "a restore would use another store", WarningCode.STORE_UNSAVED),
  BACKUP_FAILING(
      "backup-failing",
      "backups are failing",
      WarningCode.BACKUP_FAILED,
      WarningCode.STORE_UNREADABLE,
      WarningCode.RESTORE_TEST_FAILED),
  BACKUP_UNUSABLE("backup-unusable", "the newest backup cannot be restored"),
  DISK_FILLING("disk-filling", "the disk of %s is filling up", WarningCode.DISK_SPACE),
  CERTIFICATE("certificate", "a certificate of %s needs attention", WarningCode.CERTIFICATE),
  NODE_FAULT(
      "node-fault", "e2d on %s has a fault", WarningCode.TASK_FAILED, WarningCode.FILES_MISSING),
  PAUSED("paused", "%s %s paused", WarningCode.NODE_INACTIVE),
  BACKUP_INCOMPLETE(
      "backup-incomplete",
      "backups are incomplete or damaged",
      WarningCode.BACKUP_INCOMPLETE,
      WarningCode.BACKUP_UNUSABLE),
  BACKUP_LATE("backup-late", "backups are late"),
  CLIENT_CERTIFICATE(
      "client-certificate", "a client certificate needs renewal", WarningCode.CLIENT_CERTIFICATE),
  BACKUP_PENDING("backup-pending", "no backup of this cluster is known yet");

  /** The causes that only the affected node may know of, and therefore reports to the others. */
  public static final List<Cause> REPORTED =
      List.of(
          REFUSED,
          STANDBY,
          SPACE,
          WRONG_BACKUP,
          TWO_HISTORIES,
          STORE_UNSAVED,
          BACKUP_FAILING,
          BACKUP_UNUSABLE,
          DISK_FILLING,
          CERTIFICATE,
          NODE_FAULT,
          BACKUP_INCOMPLETE,
          BACKUP_LATE);

  /** The causes that each backup store has for itself. */
  static final List<Cause> OF_STORE =
      List.of(
          WRONG_BACKUP,
          TWO_HISTORIES,
          BACKUP_FAILING,
          BACKUP_UNUSABLE,
          BACKUP_INCOMPLETE,
          BACKUP_LATE,
          BACKUP_PENDING);

  final String summary;
  private final String code;

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<String> warnings;

  Cause(String code, String summary, WarningCode... warnings) {
    this.code = code;
    this.summary = summary;
    this.warnings = Stream.of(warnings).map(WarningCode::code).toList();
  }

  public String code() {
    return code;
  }

  /** Whether a warning shows a problem of this kind. */
  public boolean isShownBy(Notice warning) {
    return warnings.contains(warning.code());
  }

  /** Whether a warning shows a problem that each backup store has for itself. */
  public static boolean concernsStore(Notice warning) {
    return OF_STORE.stream().anyMatch(cause -> cause.isShownBy(warning));
  }

  /** Whether this is the code of a cause that each backup store has for itself. */
  public static boolean concernsStore(String code) {
    return OF_STORE.stream().anyMatch(cause -> cause.code.equals(code));
  }

  /** Whether a restore might not get the data that the backups seem to have. */
  public boolean discreditsBackups() {
    return List.of(WRONG_BACKUP, TWO_HISTORIES, STORE_UNSAVED, BACKUP_UNUSABLE).contains(this);
  }

  public boolean failsBackups() {
    return discreditsBackups() || this == BACKUP_FAILING || this == BACKUP_LATE;
  }

  /** Whether this is the health problem of a member that is alive. */
  public boolean isAilment() {
    return this == DATA_DIFFERS || this == MEMBER_SICK || this == MEMBER_WARNING;
  }
}
