package sh.crit.e2d.shell.internal.terminal;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.felix.gogo.jline.Shell;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.apache.felix.service.command.Job;
import org.jline.reader.LineReader;
import org.jline.reader.impl.LineReaderImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.commands.TerminalInfo;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.common.files.Permissions;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.shell.internal.command.ClientAudit;
import sh.crit.e2d.shell.internal.command.CommandSource;
import sh.crit.e2d.shell.internal.control.Conversation;
import sh.crit.e2d.shell.internal.control.FrameWriter;
import sh.crit.e2d.shell.internal.gogo.GogoCommands;
import sh.crit.e2d.spi.command.Call;

/**
 * Runs the interactive Gogo shell on the client's terminal, with completion, history and Ctrl-C,
 * until the user types exit or Ctrl-D.
 */
public final class ShellConversation implements Conversation {
  private static final Logger LOG = LoggerFactory.getLogger(ShellConversation.class);

  /**
   * The name of e2d's start-up script. It replaces Gogo's own script, which would turn every method
   * of java.lang.System into a command.
   */
  private static final String PROFILE = "e2d_profile";

  private static final int MAX_LINES = 1_000;

  private static final String GREETING =
      "e2d shell: help lists the commands, Tab completes them, exit or Ctrl-D leaves.";

  private final Gogo gogo;
  private final GogoAudit audit;
  private final NodeFiles files;
  private final CommandSource commands;
  private final Call.Editor editor;
  private final OutputPump output;
  private final RemoteTerminal terminal;
  private volatile CommandSession session;

  /**
   * Sets up the terminal, which then accepts keystrokes.
   *
   * @param files the node's files, which include the shell's history
   */
  public ShellConversation(
      Gogo gogo,
      NodeFiles files,
      CommandSource commands,
      ClientAudit audit,
      TerminalInfo info,
      FrameWriter frames)
      throws IOException {
    this.gogo = gogo;
    this.audit = new GogoAudit(commands, audit);
    this.files = files;
    this.commands = commands;
    this.editor = frames.editor();
    this.output = OutputPump.start(frames);
    this.terminal = new RemoteTerminal(info, output);
  }

  @Override
  public int run() throws IOException, InterruptedException {
    PrintStream printer = new PrintStream(terminal.output(), true, StandardCharsets.UTF_8);
    ExecutorService asking =
        Executors.newSingleThreadExecutor(DaemonThreads.named("e2d-shell-prompt"));
    try (terminal;
        CommandSession opened = gogo.session(audit, terminal.input(), printer, printer)) {
      session = opened;
      prepare(opened, new PromptText(commands::nodeService, asking));
      terminal.writer().println(GREETING);
      shell(opened);
    } finally {
      asking.shutdownNow();
    }
    output.awaitEnd();
    return 0;
  }

  private void shell(CommandSession opened) throws InterruptedException {
    ShellContext context = ShellContext.scriptsIn(files.home().toString());
    Shell shell = new Shell(context, gogo.processor(), gogo.threadIo(), PROFILE);
    Function exit =
        (s, arguments) -> {
          shell.stop();
          return null;
        };
    opened.put("exit", exit);
    opened.put("quit", exit);
    try {
      shell.gosh(opened, new String[] {"--login", "--nohistory", "--noshutdown"});
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      LOG.warn("The shell ended with an error: {}", e.toString());
    }
  }

  private void prepare(CommandSession opened, PromptText prompt) {
    opened.put(Shell.VAR_TERMINAL, terminal);
    ShellHistory history = new ShellHistory(commands);
    opened.put(
        "#" + Shell.VAR_PROMPT,
        (Function)
            (s, arguments) -> {
              // Set the history in the prompt callback, because Gogo creates the line reader itself
              // and calls this function before it reads a line.
              ((LineReaderImpl) s.get(Shell.VAR_READER)).setHistory(history);
              return prompt.next();
            });
    opened.put(GogoCommands.EDITOR, editor);
    keepHistory(opened);
    Completions.install(opened, commands);
  }

  /** Keeps the history in a file that only its owner can read, or in memory if that fails. */
  private void keepHistory(CommandSession session) {
    session.put(LineReader.HISTORY_SIZE, MAX_LINES);
    session.put(LineReader.HISTORY_FILE_SIZE, MAX_LINES);
    Path path = files.home().resolve("shell_history");
    try {
      create(path);
      session.put(LineReader.HISTORY_FILE, path);
    } catch (IOException e) {
      LOG.warn("Cannot save the shell's history: {}", e.toString());
    }
  }

  private static void create(Path path) throws IOException {
    try {
      Files.createFile(path, Permissions.OWNER_FILE);
    } catch (FileAlreadyExistsException e) {
      Files.setPosixFilePermissions(path, Permissions.OWNER_FILE.value());
    }
  }

  @Override
  public void keyboard(byte[] bytes) throws IOException {
    terminal.processInputBytes(bytes);
  }

  @Override
  public void resize(int columns, int rows) {
    terminal.resize(columns, rows);
  }

  @Override
  public void hangUp() {
    try {
      terminal.hangUp();
    } catch (IOException e) {
      LOG.debug("Cannot close the terminal: {}", e.toString());
    }
    CommandSession open = session;
    Job job = open == null ? null : open.foregroundJob();
    if (job != null) {
      job.interrupt();
    }
  }
}
