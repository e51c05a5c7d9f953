package sh.crit.e2d.internal.keyspace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyNamesTest {
  @Test
  void printableTextOfAnyScriptStaysAsItIs() {
    for (String key : List.of("/größe/", "/配置/键", "/हिन्दी", "/שלום", "/😀€", "/e\u0301")) {
      assertEquals(key, KeyNames.text(key.getBytes(UTF_8)));
    }
  }

  @Test
  void whatControlsATerminalOrCannotBeSeenIsEscaped() {
    int[] points = {
      0x1b, 0x7f, 0x85, 0x9b, 0xa0, 0xab, 0xad, 0xbb, 0x301, 0x61c, 0x200b, 0x200e, 0x2028, 0x202e,
      0x2066, 0x3000, 0x3164, 0xe000, 0xfe0f, 0xfeff, 0xfffd, 0xe0041, 0x10ffff, ' ', '\\', '\''
    };
    for (int point : points) {
      byte[] bytes = Character.toString(point).getBytes(UTF_8);
      assertEquals(HexFormat.of().withPrefix("\\x").formatHex(bytes), KeyNames.text(bytes));
    }
  }

  @Test
  void bytesThatAreNoUtf8AreEscapedOneByOne() {
    assertEquals(
        "\\xc0\\xafö\\xed\\xa0\\x80a\\xe9\\x85",
        KeyNames.text(HexFormat.of().parseHex("c0afc3b6eda08061e985")));
  }

  @Test
  void aLongKeyIsCutBetweenCharacters() {
    assertEquals("«/配...»", KeyNames.quote("/配置".getBytes(UTF_8), 6));
    assertEquals("«/配置»", KeyNames.quote("/配置".getBytes(UTF_8), 7));
  }

  @Test
  void hidesEachNameAndKeepsTheRest() {
    String sentence = "3 keys of " + KeyNames.quote("shop") + " and " + KeyNames.quote("/a") + ".";

    assertEquals("3 keys of «shop» and «/a».", sentence);
    assertEquals("3 keys of «hidden» and «hidden».", KeyNames.hide(sentence));
  }

  @Test
  void aNameCannotEndItsQuotation() {
    assertEquals("«hidden» grows", KeyNames.hide(KeyNames.quote("a» b\n«c") + " grows"));
  }

  @Test
  void hidesANameWhoseEndWasCutOff() {
    assertEquals("keys of «hidden»", KeyNames.hide("keys of «sho…"));
  }
}
