package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupKeyFileTest {
  private static final String HEX =
      "fbff0203040506070809101112131415161718192021222324252627282930ff";
  private static final String BASE64 = "+/8CAwQFBgcICRAREhMUFRYXGBkgISIjJCUmJygpMP8=";

  @TempDir Path dir;

  private Path file(byte[] content, String mode) throws IOException {
    Path file = Files.write(dir.resolve("backup.key"), content);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
  }

  private Path file(String text) throws IOException {
    return file(text.getBytes(StandardCharsets.UTF_8), "rw-------");
  }

  private static List<String> read(Path file) throws IOException {
    return BackupKeyFile.read(file).stream().map(HexFormat.of()::formatHex).toList();
  }

  private static String refusal(Path file) {
    return assertThrows(IOException.class, () -> BackupKeyFile.read(file)).getMessage();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HEX,
        BASE64,
        "\ufeff" + BASE64 + " \t\r\n\r\n",
        "# from Vault\n" + HEX + "\n",
        "-_8CAwQFBgcICRAREhMUFRYXGBkgISIjJCUmJygpMP8"
      })
  void everyFormGivesTheSameKey(String text) throws IOException {
    assertEquals(List.of(HEX), read(file(text)));
    assertEquals(List.of(HEX), read(file(text.getBytes(StandardCharsets.UTF_16), "rw-------")));
  }

  @Test
  void generatedKeysAreReadInTheirOrder() throws IOException {
    List<byte[]> keys = List.of(BackupKeyFile.generate(), BackupKeyFile.generate());
    assertEquals(
        keys.stream().map(HexFormat.of()::formatHex).distinct().toList(),
        read(file(BackupKeyFile.format(keys))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "c2hvcnQgc2VjcmV0 | is too short: it has 12 of 32 bytes",
        "00112233445566778899aabbccddeeff0011223344556677 | is too short: it has 24 of 32 bytes",
        "0" + HEX + " | is neither Base64 nor hex",
        "correct horse battery staple, and a few more words | is neither Base64 nor hex",
        "-----BEGIN PRIVATE KEY----- | begins a PEM block"
      })
  void aBadLineIsNamedButNotQuoted(String line, String cause) throws IOException {
    Path file = file(HEX + "\n" + line + "\n");
    String message = refusal(file);
    assertTrue(message.contains("line 2 of " + file + " " + cause), message);
    assertTrue(message.endsWith("use e2d keys generate"), message);
    assertFalse(message.contains(line) || message.contains(HEX), message);
  }

  @Test
  void aFileWithoutKeysIsRefused() throws IOException {
    assertTrue(refusal(file("\n# none\n")).contains("contains no key"));
    assertTrue(refusal(dir.resolve("missing")).contains("does not exist"));
    assertTrue(refusal(dir).contains("cannot be read"));
  }

  @Test
  void theGroupMayReadTheFileBehindALinkButOthersMayNot() throws IOException {
    byte[] key = HEX.getBytes(StandardCharsets.UTF_8);
    Path link = Files.createSymbolicLink(dir.resolve("link"), file(key, "rw-r-----"));
    assertEquals(List.of(HEX), read(link));
    file(key, "rw-r--r--");
    assertTrue(refusal(link).contains("is accessible to all users; run chmod o-rw " + link));
  }
}
