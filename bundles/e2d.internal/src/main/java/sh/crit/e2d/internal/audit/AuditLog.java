package sh.crit.e2d.internal.audit;

import java.io.IOException;
import java.util.List;

/** A node's audit log. May be called from any thread. */
public interface AuditLog {
  /** The log of a process that is not a node. It keeps nothing. */
  AuditLog NONE =
      new AuditLog() {
        @Override
        public void append(AuditEntry entry) {}

        @Override
        public List<AuditEntry> newest(int limit) {
          return List.of();
        }
      };

  /**
   * Appends a line. Never fails, and waits only briefly for the disk, and for an automatic action
   * not at all, because a full or stalled disk must not block a recovery.
   */
  void append(AuditEntry entry);

  /** Returns the last line of each of the latest commands and actions, the newest first. */
  List<AuditEntry> newest(int limit) throws IOException;
}
