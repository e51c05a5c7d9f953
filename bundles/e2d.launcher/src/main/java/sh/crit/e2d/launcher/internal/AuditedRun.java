package sh.crit.e2d.launcher.internal;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.commands.AuditRules;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.Caller;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.audit.OfflineAuditLog;
import sh.crit.e2d.launcher.internal.client.LoginUser;
import sh.crit.e2d.spi.command.Call;

/** Runs a command in the CLI process, and records it in the audit log. */
record AuditedRun(OfflineContext context) {
  /** Runs a command of the launcher, and returns its exit code. */
  int run(Call call, OfflineCommand command) throws E2dException, InterruptedException {
    return isRecordedElsewhere(call) ? command.run(call) : record(call, call, command);
  }

  /**
   * Whether this process only passes the call on, or is a part of the node or of another command. A
   * command that is missing here is at worst recorded twice.
   */
  private boolean isRecordedElsewhere(Call call) {
    return switch (call.name()) {
      case "run", "train", "audit append" -> true;
      case "shell", "report", "upgrade", "certs remember", "config set", "config unset" -> true;
      case "restore" -> !call.has("--bundle");
      case "history", "diff" -> !call.has("--file") && !call.has("--to-file");
      // These record themselves once they know that the node does not run them.
      case "snapshot verify", "snapshot drill", "snapshot check" -> true;
      case "snapshot export", "snapshot rescue" -> ServiceVariables.isRerun(context);
      default -> false;
    };
  }

  /**
   * Runs a command that the node does not see.
   *
   * @param typed the call as the user typed it, which selects the node
   * @param call the call that the command gets
   */
  int record(Call typed, Call call, OfflineCommand command)
      throws E2dException, InterruptedException {
    if (!AuditRules.isAudited(typed)) {
      return command.run(call);
    }
    List<String> arguments =
        AuditRules.arguments(
            context.catalog(),
            call,
            get -> context.node(context.choice(typed)).settings().run(get));
    Caller caller = new Caller(System.getProperty("user.name"), LoginUser.name());
    AuditEntry entry = AuditEntry.ofCommand(caller, call.name(), arguments, AuditRules.plan(call));
    OfflineAuditLog log =
        new OfflineAuditLog(context.process().layout().program(), () -> files(typed));
    log.append(entry);
    try {
      int exitCode = command.run(call);
      log.append(entry.exited(exitCode));
      return exitCode;
    } catch (E2dException | InterruptedException | RuntimeException e) {
      log.append(entry.failed(e));
      throw e;
    } finally {
      log.problem().ifPresent(why -> context.warn("the audit log lacks this command: " + why));
    }
  }

  private Optional<NodeFiles> files(Call call) {
    try {
      return Optional.of(context.checker().files(context.choice(call)));
    } catch (E2dException e) {
      return Optional.empty();
    }
  }
}
