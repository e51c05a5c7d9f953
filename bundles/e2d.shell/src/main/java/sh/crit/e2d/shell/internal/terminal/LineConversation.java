package sh.crit.e2d.shell.internal.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import org.apache.felix.gogo.jline.Shell;
import org.apache.felix.gogo.runtime.EOFError;
import org.apache.felix.gogo.runtime.Parser;
import org.apache.felix.gogo.runtime.SyntaxError;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import sh.crit.e2d.commands.Frame;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.shell.internal.command.ClientAudit;
import sh.crit.e2d.shell.internal.command.CommandFailure;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.shell.internal.control.Conversation;
import sh.crit.e2d.shell.internal.control.FrameWriter;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;
import sh.crit.e2d.shell.internal.gogo.SessionResults;
import sh.crit.e2d.spi.command.CommandResult;

/**
 * Runs a client's lines one after the other, in a new session of the Gogo shell. A failed line does
 * not stop the later ones, and the exit code is that of the last line that failed.
 */
public final class LineConversation implements Conversation {

  private final Gogo gogo;
  private final GogoAudit audit;
  private final Request request;
  private final FrameWriter frames;
  private boolean ended;

  /**
   * Creates a conversation that runs the lines of the request.
   *
   * @param frames sends the output of the lines and the exit code to the client
   */
  public LineConversation(
      Gogo gogo, CommandSource commands, ClientAudit audit, Request request, FrameWriter frames) {
    this.gogo = gogo;
    this.audit = new GogoAudit(commands, audit);
    this.request = request;
    this.frames = frames;
  }

  @Override
  public int run() throws IOException, InterruptedException {
    PrintStream out = printer(Frame.OUTPUT);
    PrintStream err = printer(Frame.ERROR);
    try (RemoteTerminal terminal =
            new RemoteTerminal(request.terminal(), frames.stream(Frame.OUTPUT));
        CommandSession session = gogo.session(audit, InputStream.nullInputStream(), out, err)) {
      session.put(Shell.VAR_TERMINAL, terminal);
      session.put("TERM", request.terminal().type());
      session.put("COLUMNS", request.terminal().columns());
      session.put(GogoCommands.EDITOR, frames.editor());
      session.put("exit", exit());
      session.put("quit", exit());
      return execute(session, out, err);
    }
  }

  private Function exit() {
    return (session, arguments) -> {
      ended = true;
      return null;
    };
  }

  private int execute(CommandSession session, PrintStream out, PrintStream err)
      throws InterruptedException {
    SessionResults results = SessionResults.of(session);
    if (request.json()) {
      results.preferJson();
    }
    StringBuilder statement = new StringBuilder();
    Iterator<String> lines = request.words().get(0).lines().iterator();
    while (lines.hasNext() && !ended) {
      statement.append(lines.next());
      if (lines.hasNext() && isUnfinished(statement)) {
        statement.append('\n');
      } else {
        results.ended(execute(session, statement.toString(), out, err));
        statement.setLength(0);
      }
    }
    return results.exitCode();
  }

  private static boolean isUnfinished(CharSequence statement) {
    try {
      new Parser(statement).program();
      return false;
    } catch (EOFError e) {
      return true;
    } catch (SyntaxError e) {
      return false;
    }
  }

  private int execute(CommandSession session, String line, PrintStream out, PrintStream err)
      throws InterruptedException {
    try {
      Object result = session.execute(line);
      SessionResults results = SessionResults.of(session);
      if (result != null) {
        out.println(results.text(session, result));
      }
      return results.find(result).map(CommandResult::exitCode).orElse(0);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      CommandFailure failure = ShellErrors.of(e, session);
      err.println(failure);
      return failure.exitCode();
    }
  }

  private PrintStream printer(int kind) {
    return new PrintStream(frames.stream(kind), true, StandardCharsets.UTF_8);
  }
}
