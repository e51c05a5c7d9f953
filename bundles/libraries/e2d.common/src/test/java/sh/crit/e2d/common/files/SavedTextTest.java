package sh.crit.e2d.common.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsEachEncodingWithAndWithoutAMark(String charset) throws Exception {
    for (String text : new String[] {"name: Zoë\n", "a", ""}) {
      for (String mark : new String[] {"", "\ufeff"}) {
        assertEquals(text, SavedText.decode((mark + text).getBytes(Charset.forName(charset))));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void convertsMarkedTextToUtf8(String charset) {
    byte[] saved = "\ufeffZoë\r\n".getBytes(Charset.forName(charset));

    assertArrayEquals("Zoë\r\n".getBytes(StandardCharsets.UTF_8), SavedText.withoutMark(saved));
  }

  @Test
  void leavesBinaryContentUnchanged() {
    byte[] der = {0x30, (byte) 0x82, 1, (byte) 0xff};

    assertArrayEquals(der.clone(), SavedText.withoutMark(der));
  }

  @Test
  void doesNotGuessAnOlderEncoding() {
    byte[] latin = "name: Zoë\n".getBytes(StandardCharsets.ISO_8859_1);

    assertThrows(CharacterCodingException.class, () -> SavedText.decode(latin));
  }
}
