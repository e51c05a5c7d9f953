package sh.crit.e2d.shell.internal.control;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.commands.Command;
import sh.crit.e2d.commands.Flag;
import sh.crit.e2d.commands.Frame;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.shell.internal.command.Call;
import sh.crit.e2d.shell.internal.command.CommandFailure;
import sh.crit.e2d.shell.internal.command.CommandResult;
import sh.crit.e2d.shell.internal.command.ReportHandler;
import sh.crit.e2d.shell.internal.command.Services;
import sh.crit.e2d.shell.internal.format.TextLayout;

/** Runs one command of the appliance, by its name. */
public final class CommandConversation implements Conversation {
  private static final Logger LOG = LoggerFactory.getLogger(CommandConversation.class);

  private final Services services;
  private final Request request;
  private final FrameWriter frames;

  public CommandConversation(Services services, Request request, FrameWriter frames) {
    this.services = services;
    this.request = request;
    this.frames = frames;
  }

  @Override
  public int run() throws IOException {
    try {
      return answer();
    } catch (CommandFailure e) {
      write(Frame.ERROR, HumanText.withoutFractions(e.toString()));
      return e.exitCode();
    } catch (RuntimeException e) {
      // Logs no arguments, because a password may have been typed by mistake.
      List<String> words = request.words();
      LOG.warn("Command {} failed", words.isEmpty() ? "" : words.get(0), e);
      write(Frame.ERROR, "e2d: the command failed: " + e + "; see the log");
      return 1;
    }
  }

  private int answer() throws CommandFailure, IOException {
    Call call = Call.of(request.words());
    if (request.json()) {
      call = call.withJson();
    }
    if (call.help()) {
      write(Frame.OUTPUT, call.help("e2d "));
      return 0;
    }
    CommandResult<?> answer =
        call.command() == Command.REPORT
            ? ReportHandler.send(services, call, frames.stream(Frame.FILE))
            : call.ask(services, this::progress);
    boolean json = call.json();
    TextLayout screen =
        TextLayout.of(request.terminal().type(), request.terminal().columns())
            .withConfig(call.value(Flag.CONFIG))
            .at(Instant.now());
    write(Frame.OUTPUT, json ? answer.json() : answer.text(screen, services));
    return answer.exitCode();
  }

  /** The thread that reads from the client detects that it has disconnected, and ends the work. */
  private void progress(String line) {
    try {
      write(Frame.ERROR, HumanText.withoutFractions(TextLayout.clean(line)));
    } catch (IOException e) {
      LOG.debug("Cannot send progress to the client: {}", e.toString());
    }
  }

  private void write(int kind, String text) throws IOException {
    byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
    frames.write(kind, bytes, 0, bytes.length);
  }
}
