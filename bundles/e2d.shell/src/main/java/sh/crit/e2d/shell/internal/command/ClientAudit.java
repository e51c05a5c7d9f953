package sh.crit.e2d.shell.internal.command;

import java.util.List;
import java.util.function.Supplier;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.AuditLog;
import sh.crit.e2d.internal.audit.Auditing;
import sh.crit.e2d.internal.audit.Caller;
import sh.crit.e2d.internal.operation.OperationView;
import sh.crit.e2d.spi.command.CommandResult;

/**
 * Writes the commands of one client to the audit log.
 *
 * @param caller may wait for the client, so it is called only for a command that is recorded
 */
public record ClientAudit(AuditLog log, Supplier<Caller> caller) {
  /** Runs a command. */
  @FunctionalInterface
  public interface Execution<T, E extends Exception> {
    T run() throws E;
  }

  /** For commands that do not come from the control socket, such as those that a plugin runs. */
  public static ClientAudit ofUnknownCaller() {
    return new ClientAudit(Auditing.log(), () -> Caller.UNKNOWN);
  }

  /** Records the start of a command, runs it, and records its result. */
  public <T, E extends Exception> T run(
      String name, List<String> arguments, String plan, Execution<T, E> command) throws E {
    AuditEntry entry = AuditEntry.ofCommand(caller.get(), name, arguments, plan);
    log.append(entry);
    try {
      T answer = command.run();
      log.append(answer instanceof CommandResult<?> result ? ended(entry, result) : entry.done());
      return answer;
    } catch (Throwable e) {
      log.append(entry.failed(e));
      throw e;
    }
  }

  private static AuditEntry ended(AuditEntry entry, CommandResult<?> result) {
    if (result.value() instanceof OperationView view && !view.done()) {
      return result.exitCode() == 0
          ? entry.planned(view.planId())
          : entry.exited(result.exitCode());
    }
    return result.exitCode() == 0 ? entry.done() : entry.incomplete();
  }
}
