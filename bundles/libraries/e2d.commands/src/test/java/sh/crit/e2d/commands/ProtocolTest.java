package sh.crit.e2d.commands;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.commands.Request.Mode;

/** The exact bytes, which nodes and programs of all versions use. */
class ProtocolTest {
  private static final String TERMINAL = "\0\5xterm\0\0\0\120\0\0\0\30";

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static DataInputStream in(byte[] bytes) {
    return new DataInputStream(new ByteArrayInputStream(bytes));
  }

  private static void assertSent(String expected, Request request) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    request.write(new DataOutputStream(out));
    assertArrayEquals(bytes(expected), out.toByteArray());
    assertEquals(request, Request.read(in(out.toByteArray())));
  }

  @Test
  void requests() throws IOException {
    TerminalInfo terminal = new TerminalInfo("xterm", 80, 24);
    assertSent(
        "\0\4E2D1\0\7command" + TERMINAL + "\1\0\0\0\2\0\6remove\0\2n3",
        new Request(Mode.COMMAND, terminal, true, List.of("remove", "n3")));
    assertSent(
        "\0\4E2D1\0\4gogo" + TERMINAL + "\0\0\6echo a",
        new Request(Mode.LINES, terminal, false, List.of("echo a")));
    assertSent("\0\4E2D1\0\5shell" + TERMINAL, new Request(Mode.SHELL, terminal, false, List.of()));
  }

  @Test
  void frames() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new Frame(Frame.OUTPUT, bytes("ab")).write(new DataOutputStream(out));
    Frame.window(80, 24).write(new DataOutputStream(out));
    Frame.exit(3).write(new DataOutputStream(out));
    assertArrayEquals(
        bytes("\1\0\0\0\2ab\4\0\0\0\10\0\0\0\120\0\0\0\30\3\0\0\0\4\0\0\0\3"), out.toByteArray());
    DataInputStream in = in(out.toByteArray());
    assertArrayEquals(bytes("ab"), Frame.read(in, 2).content());
    assertThrows(IOException.class, () -> Frame.read(in, 7));
    assertThrows(EOFException.class, () -> Frame.read(in(bytes("\1\0\0\0\2a")), 2));
    assertThrows(IOException.class, () -> new Frame(Frame.EXIT, new byte[3]).numbers(1));
  }

  @ParameterizedTest
  @CsvSource({
    "--limit N,999999,true",
    "--limit N,0,false",
    "--limit N,1000000,false",
    "--output text|json,yaml,false",
    "--config FILE,-,true",
    "--confirm PLAN,-o,false",
    "--confirm PLAN,' ',false",
    "--keys ecdsa|rsa,rsa,true"
  })
  void valuesOfFlags(String flag, String value, boolean accepted) {
    assertEquals(accepted, Flag.of(flag).accepts(value));
  }
}
