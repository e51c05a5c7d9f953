package sh.crit.e2d.ownership.start;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sh.crit.e2d.internal.etcd.process.RestartPermit.Answer;

class EarlyStartTest {
  @ParameterizedTest
  @CsvSource({
    "LISTED LISTED, 600, NONE, false, REJOINS",
    "LISTED LISTED LISTED SILENT, 600, NONE, false, REJOINS",
    "LISTED LISTED SILENT SILENT, 1, NONE, true, OWNER_IN_DOUBT",
    "LISTED DOUBTFUL, 1, REMOTE_STORE, true, MEMBERS_IN_DOUBT",
    "SILENT SILENT, 600, REMOTE_STORE, false, RESUMES",
    "SILENT SILENT, 600, SHARED_DIRECTORY, true, RESUMES",
    "REFUSED REFUSED, 1, SHARED_DIRECTORY, false, OTHER_NODES",
    "SILENT SILENT, 1, DIRECTORY, true, MEMBERS_IN_DOUBT",
    "REFUSED SILENT, 1, DIRECTORY, true, RESUMES",
    "REFUSED SILENT, 6, DIRECTORY, true, OFF_TOO_LONG",
    "REFUSED SILENT, -1, NO_STORE, true, OFF_TOO_LONG",
    "REFUSED SILENT, 1, NO_STORE, false, OTHER_NODES"
  })
  void decides(
      String members,
      int minutesOff,
      EarlyStart.Evidence store,
      boolean onlyMembers,
      EarlyStart expected) {
    List<Answer> answers = Stream.of(members.split(" ", -1)).map(Answer::valueOf).toList();
    assertEquals(
        expected,
        EarlyStart.decide(answers, Duration.ofMinutes(minutesOff), () -> store, () -> onlyMembers));
  }
}
