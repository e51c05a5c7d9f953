package sh.crit.e2d.shell.internal;

import java.io.IOException;
import java.util.function.Supplier;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.internal.audit.AuditLog;
import sh.crit.e2d.internal.audit.Caller;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.shell.internal.command.ClientAudit;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.shell.internal.control.CommandConversation;
import sh.crit.e2d.shell.internal.control.Conversation;
import sh.crit.e2d.shell.internal.control.FrameWriter;
import sh.crit.e2d.shell.internal.terminal.Gogo;
import sh.crit.e2d.shell.internal.terminal.LineConversation;
import sh.crit.e2d.shell.internal.terminal.ShellConversation;

/**
 * Selects the handler for a request on the control socket. The classes for the Gogo shell are
 * referenced only in the switch cases that need them. They load a terminal library, which would
 * waste memory if no user opens a shell.
 */
record RequestHandlers(NodeFiles files, CommandSource commands, Gogo gogo, AuditLog log)
    implements Conversation.Opener {

  @Override
  public Conversation open(Request request, FrameWriter frames, Supplier<Caller> caller)
      throws IOException {
    ClientAudit audit = new ClientAudit(log, caller);
    return switch (request.mode()) {
      case COMMAND -> new CommandConversation(commands, audit, request, frames);
      case LINES -> new LineConversation(gogo, commands, audit, request, frames);
      case SHELL -> new ShellConversation(gogo, files, commands, audit, request.terminal(), frames);
    };
  }
}
