package sh.crit.e2d.launcher.internal;

import java.io.IOException;
import java.util.List;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.AuditView;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.audit.AuditFile;
import sh.crit.e2d.spi.command.Call;
import sh.crit.e2d.spi.command.CommandResult;
import sh.crit.e2d.spi.command.CommandSpec;
import sh.crit.e2d.spi.command.TextLayout;

/**
 * {@code e2d audit}, which needs the running node only to ask the other nodes. The internal command
 * {@code audit append} writes the lines of a command that root runs.
 */
@CommandSpec(name = "audit")
@CommandSpec(name = "audit append", arguments = "DIR")
record OfflineAuditCommands(OfflineContext context) implements OfflineCommand {
  @Override
  public int run(Call call) throws E2dException {
    try {
      return call.name().equals("audit") ? show(call) : append(call);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.FAILED, "cli.audit", "audit log", FileErrors.fileAndReason(e), e);
    }
  }

  private int show(Call call) throws E2dException, IOException {
    int limit = AuditView.limit(call);
    NodeFiles files = context.checker().files(context.choice(call));
    AuditView others = AuditView.of(List.of());
    if (call.has("--all")) {
      try {
        return new RemoteCommands(context).ask(call, files);
      } catch (E2dException e) {
        others = AuditView.without("other nodes", e.getMessage());
      }
    }
    CommandResult<AuditView> result =
        AuditView.of(new AuditFile(files).newest(limit)).and(others, limit).result();
    String text = call.json() ? ViewJson.write(result.value()) : result.text(TextLayout.PLAIN);
    context.print(text + "\n");
    return result.exitCode();
  }

  private int append(Call call) throws E2dException, IOException {
    AuditFile file = new AuditFile(new NodeFiles(context.process().resolve(call.argument())));
    for (AuditEntry entry :
        context.standardInput().lines().flatMap(line -> AuditFile.parse(line).stream()).toList()) {
      file.append(entry);
    }
    return OfflineContext.SUCCESS;
  }
}
