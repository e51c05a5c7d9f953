package sh.crit.e2d.internal.notice;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The codes of e2d's own warnings. Scripts match them, so a constant is never renamed. Each has an
 * entry in {@code docs/repair/troubleshooting.md}.
 */
public enum WarningCode {
  ALARM_NOSPACE,
  ALARM_CORRUPT,
  FENCED,
  DATABASE_SPACE,
  DEFRAG_BLOCKED,
  DISK_SPACE,
  DATA_INCONSISTENT,
  DATA_REPAIRED,
  MEMBER_UNREACHABLE,
  MEMBERS_MISSING,
  PORT_UNREACHABLE,
  ZONE_IMBALANCE,
  ADDRESS_CHANGED,
  NODE_INACTIVE,
  NODE_SILENT,
  REFUSED,
  SPLIT_BRAIN,
  STANDBY_REPLICATION,
  BACKUP_FAILED,
  BACKUP_UNUSABLE,
  BACKUP_INCIDENT,
  BACKUP_INCOMPLETE,
  BACKUP_MAINTENANCE,
  BACKUP_KEY,
  RESTORE_TEST_FAILED,
  STORE_UNREADABLE,
  STORE_CONFLICT,
  STORE_UNSAVED,
  BUNDLE_FAILED,
  CONFIG_FILE,
  CONFIG_UNSAVED,
  CONFIG_MISMATCH,
  ETCD_SETTINGS,
  ETCD_AUTH,
  COMPANION_SETTINGS,
  DISCOVERY,
  GOSSIP,
  INSECURE_PORT,
  CERTIFICATE,
  CLIENT_CERTIFICATE,
  CLIENT_REJECTED,
  PODS,
  PLUGIN,
  TASK_FAILED,
  FILES_MISSING,
  DISK_UNLISTED,
  JAVA_REPLACED,
  LOG_BLOCKED,
  MONITORING,
  /** The source, such as a plugin, has not specified a code. */
  OTHER;

  /** The code as it is printed. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** A warning with this code. */
  public Notice of(String message) {
    return new Notice(code(), message);
  }

  /** A warning with this code for each message. */
  public List<Notice> all(List<String> messages) {
    return messages.stream().map(this::of).toList();
  }

  /** A warning with this code if there is a message. */
  public List<Notice> all(Optional<String> message) {
    return all(message.stream().toList());
  }
}
