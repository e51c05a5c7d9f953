package sh.crit.e2d.internal.etcd.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.model.HostPort;
import sh.crit.e2d.internal.etcd.process.RestartPermit.Answer;

class RestartRecordTest {
  private static final RestartRecord RECORD =
      new RestartRecord(
          new RestartPermit(
              -2,
              0xabcd,
              "https://[fd66::1]:2380",
              List.of(
                  new RestartPermit.Other(
                      -3, "http://10.0.0.2:2380", new HostPort("fd66::2", 7980)))),
          Map.of("machine", "a=b c", "data directory", "/var/lib/etcd 7"),
          List.of("/usr/bin/etcd", "--data-dir=/var/lib/my data", "--name="));

  @Test
  void isReadAsItWasWritten() {
    assertEquals(Optional.of(RECORD), RestartRecord.parse(RECORD.text()));
  }

  @Test
  void otherFormsAndIncompleteFilesAreIgnored() {
    String text = RECORD.text();
    for (String other :
        List.of("", "\n", "\0\0\0", "restart 2" + text.substring(9), "restart 1\nword a\n")) {
      assertEquals(Optional.empty(), RestartRecord.parse(other), other);
    }
    for (int end = 0; end < text.length(); end++) {
      assertEquals(Optional.empty(), RestartRecord.parse(text.substring(0, end)));
    }
    assertEquals(Optional.empty(), RestartRecord.parse(text.replace("word --name=\n", "")));
  }

  @Test
  void oneDoubtfulAnswerForbidsTheRestart() {
    assertTrue(RestartPermit.allows(List.of()));
    assertTrue(RestartPermit.allows(List.of(Answer.LISTED, Answer.LISTED)));
    assertFalse(RestartPermit.allows(List.of(Answer.SILENT, Answer.LISTED)));
    assertFalse(RestartPermit.allows(List.of(Answer.LISTED, Answer.DOUBTFUL)));
  }
}
