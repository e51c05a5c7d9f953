package sh.crit.e2d.launcher.internal.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jline.terminal.Attributes;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.commands.Frame;
import sh.crit.e2d.commands.Request;
import sh.crit.e2d.commands.TerminalInfo;
import sh.crit.e2d.common.concurrent.DaemonThreads;
import sh.crit.e2d.internal.files.NodeFiles;
import sh.crit.e2d.launcher.internal.process.NodeProcesses;
import sh.crit.e2d.spi.command.Call;

/**
 * Connects this terminal to the shell of the running e2d process. This client only relays bytes;
 * the e2d process handles line editing, completion and history.
 */
public final class ShellClient {
  private static final Logger LOG = LoggerFactory.getLogger(ShellClient.class);
  private static final int KEYS_AT_ONCE = 4096;

  private final NodeFiles files;
  private final ClientTimeouts timeout;
  private final Call.Editor editor;
  private final ShellKeyboard watched;

  /**
   * Does not connect yet.
   *
   * @param files the files of the node to talk to
   * @param timeout how long e2d may take to open the shell
   */
  public ShellClient(
      NodeFiles files, ClientTimeouts timeout, Call.Editor editor, ShellKeyboard watched) {
    this.watched = watched;
    this.editor = editor;
    this.files = files;
    this.timeout = timeout;
  }

  /**
   * Runs the shell until it exits.
   *
   * @return the shell's exit code
   * @throws E2dException NOT_RUNNING if there is no e2d process, UNREACHABLE if it disconnects
   */
  public int run() throws E2dException {
    try (ControlConnection connection = ControlConnection.openWhenStarted(files, timeout.taken())) {
      return converse(connection);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.FAILED, "client.shell", "control socket", "cannot close it: " + e, e);
    }
  }

  private int converse(ControlConnection connection) throws E2dException {
    try (Terminal terminal = terminal()) {
      Attributes before = terminal.enterRawMode();
      try {
        passOnControlC(terminal);
        TerminalInfo screen =
            new TerminalInfo(ControlClient.terminal(), terminal.getWidth(), terminal.getHeight());
        connection.send(new Request(Request.Mode.SHELL, screen, false, List.of()));
        terminal.handle(Terminal.Signal.WINCH, signal -> sendSize(connection, terminal));
        DaemonThreads.start("keyboard", () -> sendKeys(connection, terminal.input()));
        return show(connection, terminal.output());
      } finally {
        terminal.setAttributes(before);
      }
    } catch (EOFException e) {
      throw gone(e);
    } catch (IOException e) {
      throw connection.failed(e);
    }
  }

  /**
   * Forwards Ctrl-C to the node. Otherwise it would stop this process instead of the running
   * command, even in raw mode.
   */
  private static void passOnControlC(Terminal terminal) {
    Attributes attributes = terminal.getAttributes();
    attributes.setControlChar(Attributes.ControlChar.VINTR, 0);
    terminal.setAttributes(attributes);
  }

  /**
   * Opens the terminal through stty, because unpacking JLine's native library would cost too much
   * for one session.
   */
  private static Terminal terminal() throws IOException {
    return TerminalBuilder.builder()
        .system(true)
        .provider("exec")
        .dumb(true)
        .nativeSignals(true)
        .signalHandler(Terminal.SignalHandler.SIG_DFL)
        .build();
  }

  private int show(ControlConnection connection, OutputStream screen) throws IOException {
    while (true) {
      Frame frame = connection.receive();
      connection.restartTimeout(Duration.ZERO);
      if (frame.kind() == Frame.EXIT) {
        return frame.numbers(1).getInt();
      } else if (frame.kind() == Frame.EDIT) {
        connection.edit(frame, editor);
      } else {
        screen.write(frame.content());
        screen.flush();
      }
    }
  }

  private void sendKeys(ControlConnection connection, InputStream keyboard) {
    byte[] keys = new byte[KEYS_AT_ONCE];
    try {
      for (int read = keyboard.read(keys); read >= 0; read = keyboard.read(keys)) {
        connection.send(new Frame(Frame.INPUT, watched.filter(Arrays.copyOf(keys, read))));
      }
      // The terminal was closed, so this sends Ctrl-D to exit the shell.
      connection.send(new Frame(Frame.INPUT, new byte[] {4}));
    } catch (IOException e) {
      LOG.debug("cannot send any more keys", e);
    }
  }

  private static void sendSize(ControlConnection connection, Terminal terminal) {
    try {
      connection.send(Frame.window(terminal.getWidth(), terminal.getHeight()));
    } catch (IOException e) {
      LOG.debug("the new window size was not sent", e);
    }
  }

  /**
   * Returns the error for an e2d that has exited. The message mentions etcd if it is still running,
   * because only a graceful stop of e2d also stops etcd.
   */
  private E2dException gone(EOFException e) {
    String etcd =
        NodeProcesses.etcds(files).stream()
            .findFirst()
            .map(process ->
                "; etcd (process "
                    + process.pid()
                    + ") keeps serving: bin/start adopts it, bin/stop stops it")
            .orElse("");
    return new E2dException(
        ErrorCode.UNREACHABLE, "client.shell", "control socket", "e2d exited" + etcd, e);
  }
}
