package sh.crit.e2d.internal.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuditTextTest {
  @ParameterizedTest
  @CsvSource({
    "s3://bucket/etcd.snapshot, s3://bucket/etcd.snapshot",
    "s3://id:secret@bucket/a, s3://«hidden»@bucket/a",
    "s3://id:se/cr@et@bucket/a, s3://«hidden»@bucket/a",
    "https://host/a?signature=secret, https://host/a?«hidden»",
    "https://host/a#secret, https://host/a?«hidden»",
    "https://id:se?cret@host/a, https://«hidden»",
    "https://host/a?mail=a@b&token=secret, https://«hidden»",
    "20270109T233400Z@42, 20270109T233400Z@42"
  })
  void hidesCredentialsInUrls(String typed, String recorded) {
    assertEquals(recorded, AuditText.clean(typed));
    assertEquals(recorded, AuditText.clean(recorded));
  }

  @Test
  void escapesWhatCouldForgeALine() {
    String override = Character.toString(0x202e);
    assertEquals(
        "é\\x0d\\x0a\\x1b[2J\\xc2\\x9b\\xe2\\x80\\xae$1",
        AuditText.clean("é\r\n\u001b[2J\u009b" + override + "$1"));
  }

  @Test
  void limitsLengthAndNumberOfWords() {
    List<String> words = AuditText.clean(Collections.nCopies(256, "😀".repeat(1000)));
    assertEquals(64, words.size());
    assertEquals("😀".repeat(118) + "...", words.getFirst());
    assertEquals("...", words.getLast());
    assertEquals(words, AuditText.clean(words));
  }
}
