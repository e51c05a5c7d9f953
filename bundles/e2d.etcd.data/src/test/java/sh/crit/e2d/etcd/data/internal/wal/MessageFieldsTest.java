package sh.crit.e2d.etcd.data.internal.wal;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MessageFieldsTest {
  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "0880, a number that is cut off",
    "120501, bytes that are cut off",
    "12ffffffff0f, a negative length",
    "0001, the field number zero",
    "1314, a group",
    "0a0101, bytes in place of a number",
  })
  void refusesADamagedMessage(String hex, String damage) {
    byte[] message = HexFormat.of().parseHex(hex);
    assertThrows(
        MalformedMessageException.class, () -> new MessageFields(message).number(1), damage);
  }
}
