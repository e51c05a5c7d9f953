package sh.crit.e2d.shell.internal.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jline.terminal.Size;
import org.jline.terminal.impl.LineDisciplineTerminal;
import sh.crit.e2d.commands.TerminalInfo;

/**
 * Represents the client's terminal: keystrokes arrive and output leaves over the control socket. It
 * emulates the line discipline of a kernel terminal, especially Ctrl-C, so no pseudo-terminal is
 * needed.
 */
final class RemoteTerminal extends LineDisciplineTerminal {
  private static final int COLUMNS = 80;
  private static final int ROWS = 24;

  RemoteTerminal(TerminalInfo info, OutputStream out) throws IOException {
    super("e2d", type(info.type()), out, StandardCharsets.UTF_8);
    resize(info.columns(), info.rows());
  }

  /**
   * Sets the size. A value of 0 means that the client does not know it, and selects the default.
   */
  void resize(int columns, int rows) {
    setSize(new Size(columns > 0 ? columns : COLUMNS, rows > 0 ? rows : ROWS));
    raise(Signal.WINCH);
  }

  /** Closes the terminal's input, so that the shell reads end of file. */
  void hangUp() throws IOException {
    slaveInputPipe.close();
  }

  /**
   * Replaces a terminal type with "dumb" unless it is a plain name, because the type may be passed
   * to an external process that looks it up.
   */
  private static String type(String given) {
    return given.matches("[A-Za-z0-9][A-Za-z0-9.+-]{0,31}") ? given : "dumb";
  }
}
