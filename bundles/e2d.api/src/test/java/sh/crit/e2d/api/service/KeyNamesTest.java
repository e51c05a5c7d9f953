package sh.crit.e2d.api.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class KeyNamesTest {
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
