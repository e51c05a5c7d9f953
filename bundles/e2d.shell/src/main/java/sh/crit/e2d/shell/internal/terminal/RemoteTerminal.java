package sh.crit.e2d.shell.internal.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jline.terminal.Size;
import org.jline.terminal.impl.LineDisciplineTerminal;
import sh.crit.e2d.commands.TerminalInfo;

/**
 * The terminal at the client's end: keys arrive in frames, and output leaves in frames. It emulates
 * the line discipline of a kernel terminal, especially Ctrl-C, so no pseudo-terminal is needed.
 */
final class RemoteTerminal extends LineDisciplineTerminal {
  private static final int COLUMNS = 80;
  private static final int ROWS = 24;

  RemoteTerminal(TerminalInfo info, OutputStream out) throws IOException {
    super("e2d", type(info.type()), out, StandardCharsets.UTF_8);
    resize(info.columns(), info.rows());
  }

  /** A size of 0 means that the client does not know it; then the usual size is assumed. */
  void resize(int columns, int rows) {
    setSize(new Size(columns > 0 ? columns : COLUMNS, rows > 0 ? rows : ROWS));
    raise(Signal.WINCH);
  }

  /** Ends the stream of keys. */
  void hangUp() throws IOException {
    slaveInputPipe.close();
  }

  /**
   * Accepts only plain terminal types, because the type may be passed to a process that looks it
   * up.
   */
  private static String type(String given) {
    return given.matches("[A-Za-z0-9][A-Za-z0-9.+-]{0,31}") ? given : "dumb";
  }
}
