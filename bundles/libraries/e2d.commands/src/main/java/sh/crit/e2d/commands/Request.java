package sh.crit.e2d.commands;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The first message that a client sends on the control socket. Clients and nodes of different
 * versions talk to each other, so its format must not change.
 *
 * @param json whether the answer should be JSON
 * @param words the name of the command and its arguments; a single string for {@link Mode#LINES};
 *     none for a shell
 */
public record Request(Mode mode, TerminalInfo terminal, boolean json, List<String> words) {
  private static final byte[] MAGIC = "\0\4E2D1".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_WORDS = 256;
  private static final int LARGEST_SCREEN = 10_000;

  /** What to run. */
  public enum Mode {
    /** One of e2d's commands. */
    COMMAND("command"),
    /** Command lines for the Gogo shell, which may contain any commands. */
    LINES("gogo"),
    /** An interactive shell. */
    SHELL("shell");

    private final String sent;

    Mode(String sent) {
      this.sent = sent;
    }
  }

  public Request {
    words = List.copyOf(words);
  }

  /**
   * Sends the request without flushing.
   *
   * @throws java.io.UTFDataFormatException if one of the words has more than 64 KiB
   */
  public void write(DataOutputStream out) throws IOException {
    out.write(MAGIC);
    out.writeUTF(mode.sent);
    out.writeUTF(terminal.type());
    out.writeInt(terminal.columns());
    out.writeInt(terminal.rows());
    if (mode != Mode.SHELL) {
      out.writeBoolean(json);
    }
    if (mode == Mode.COMMAND) {
      out.writeInt(words.size());
    }
    for (String word : words) {
      out.writeUTF(word);
    }
  }

  /**
   * Reads one request. Data of another protocol is rejected after its first bytes.
   *
   * @throws IOException if the client disconnects or does not use the protocol
   */
  public static Request read(DataInputStream in) throws IOException {
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      throw new IOException("not a client of the control socket");
    }
    Mode mode = mode(in.readUTF());
    TerminalInfo terminal = new TerminalInfo(in.readUTF(), size(in.readInt()), size(in.readInt()));
    boolean json = mode != Mode.SHELL && in.readBoolean();
    int count =
        switch (mode) {
          case COMMAND -> in.readInt();
          case LINES -> 1;
          case SHELL -> 0;
        };
    if (count < 0 || count > MAX_WORDS) {
      throw new IOException("more than " + MAX_WORDS + " words");
    }
    List<String> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      words.add(in.readUTF());
    }
    return new Request(mode, terminal, json, words);
  }

  private static Mode mode(String sent) throws IOException {
    for (Mode mode : Mode.values()) {
      if (mode.sent.equals(sent)) {
        return mode;
      }
    }
    throw new IOException("unknown mode of the control socket");
  }

  private static int size(int given) {
    return Math.min(Math.max(given, 0), LARGEST_SCREEN);
  }
}
