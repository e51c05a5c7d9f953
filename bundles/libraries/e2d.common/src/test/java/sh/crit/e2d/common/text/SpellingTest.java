package sh.crit.e2d.common.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SpellingTest {
  private static final List<String> KNOWN = List.of("status", "dataDir", "snapshot", "stop");

  private static String nearest(String word) {
    return Spelling.nearest(word, KNOWN).orElse("");
  }

  @Test
  void findsTheIntendedWord() {
    assertEquals("status", nearest("statsu"));
    assertEquals("status", nearest("satus"));
    assertEquals("dataDir", nearest("data-dir"));
    assertEquals("dataDir", nearest("DATA_DRI"));
    assertEquals("snapshot", nearest("snpashott"));
  }

  @Test
  void suggestsNothingElse() {
    assertEquals("", nearest("start"));
    assertEquals("", nearest("frobnicate"));
    assertEquals("", nearest("status".repeat(20)));
    assertEquals(Optional.empty(), Spelling.nearest("a", List.of()));
  }
}
