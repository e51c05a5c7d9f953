package sh.crit.e2d.internal.audit;

import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.operation.PreparedOperation;

/**
 * Gives every bundle access to the audit log of this process. Like a logger, that log is static,
 * because it outlives the bundles, and no bundle may have to wait for it.
 */
public final class Auditing {
  private static volatile AuditLog log = AuditLog.NONE;

  private Auditing() {}

  /** Sets the log. The launcher calls this before it starts the bundles of a node. */
  public static void install(AuditLog ofNode) {
    log = ofNode;
  }

  public static AuditLog log() {
    return log;
  }

  /** Records an automatic action that has just been completed. */
  public static void done(String action, String reason) {
    log.append(AuditEntry.ofAction(action, reason).done());
  }

  /** Runs an automatic action, and records its start and its result. */
  public static List<String> run(String action, String reason, PreparedOperation.Action work)
      throws E2dException {
    AuditEntry entry = AuditEntry.ofAction(action, reason);
    log.append(entry);
    try {
      List<String> effects = work.run();
      log.append(entry.done());
      return effects;
    } catch (E2dException | RuntimeException e) {
      log.append(entry.failed(e));
      throw e;
    }
  }
}
