package sh.crit.e2d.itests.harness.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcd.jetcd.api.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HistoryTest {
  private long nanos;
  private final History history = new History(() -> nanos);

  private static ResponseHeader header(long cluster, long revision) {
    return ResponseHeader.newBuilder().setClusterId(cluster).setRevision(revision).build();
  }

  @BeforeEach
  void writeTwice() {
    history.written("a", header(1, 2), history.highest());
    history.written("b", header(1, 3), history.highest());
  }

  private void assertViolation(String words) {
    assertEquals(1, history.violations().size(), history.violations()::toString);
    assertTrue(history.violations().get(0).contains(words), history.violations()::toString);
  }

  @Test
  void acceptsAConsistentHistory() {
    history.read(new Ack("a", 2), Optional.of(2L), header(1, 3), history.highest());

    assertEquals(List.of(), history.violations());
    assertEquals(2, history.acknowledged());
    assertEquals(1, history.readsChecked());
  }

  @Test
  void anExpectedRestoreMayUndoTheLatestWrites() {
    history.expectRestore();
    history.read(new Ack("b", 3), Optional.empty(), header(2, 1000), history.highest());
    history.resume(Map.of("a", 2L), 1);

    assertEquals(List.of(), history.violations());
    assertEquals(1, history.givenUp());
  }

  @Test
  void aRestoreMustNotTakeTheRevisionBack() {
    history.expectRestore();
    history.written("c", header(2, 3), history.highest());

    assertViolation("c got revision 3 after one of 3");
  }

  @Test
  void concurrentAnswersMayArriveInAnyOrder() {
    long before = history.highest();
    history.written("d", header(1, 5), before);
    history.written("c", header(1, 4), before);

    assertEquals(List.of(), history.violations());
  }

  @Test
  void aWriteMustGetAHigherRevisionThanEarlierAnswers() {
    history.written("c", header(1, 3), history.highest());

    assertViolation("c got revision 3 after one of 3");
  }

  @Test
  void aReadMustNotSeeAnOlderRevision() {
    history.read(new Ack("a", 2), Optional.of(2L), header(1, 2), history.highest());

    assertViolation("a read saw revision 2 after one of 3");
  }

  @Test
  void anAcknowledgedKeyMustExist() {
    history.read(new Ack("a", 2), Optional.empty(), header(1, 3), history.highest());

    assertViolation("a was acknowledged at revision 2, but a later read found nothing");
  }

  @Test
  void anAcknowledgedKeyMustKeepItsRevision() {
    history.read(new Ack("a", 2), Optional.of(7L), header(1, 3), history.highest());

    assertViolation("a later read found 7");
  }

  @Test
  void noTwoWritesHaveTheSameRevision() {
    long before = history.highest();
    history.written("c", header(1, 4), before);
    history.written("d", header(1, 4), before);

    assertViolation("d got revision 4, which another write has");
  }

  @Test
  void thereIsOneCluster() {
    history.written("c", header(9, 4), history.highest());

    assertViolation("a second cluster: 9");
  }

  @Test
  void writesOnLostDisksOnlyMayBeMissing() {
    history.interrupt();
    history.written("c", header(1, 3), history.highest());
    history.resume(Map.of("a", 2L, "c", 3L), 1);

    assertEquals(List.of(), history.violations());
    assertEquals(1, history.givenUp());
    assertEquals(2, history.acknowledged());
  }

  @Test
  void writesInTheCopyMustExist() {
    history.interrupt();
    history.resume(Map.of("a", 2L), 2);

    assertViolation("b of revision 3 is missing");
  }

  @Test
  void aCopyEndsAtOneRevision() {
    history.interrupt();
    history.resume(Map.of("b", 3L), 0);

    assertViolation("a of revision 2 is missing");
  }

  @Test
  void writesInTheCopyMustBeUnchanged() {
    history.interrupt();
    history.resume(Map.of("a", 2L, "b", 9L), 0);

    assertViolation("b of revision 3 is missing or changed");
  }

  @Test
  void laterWritesFollowTheCopy() {
    history.interrupt();
    history.written("c", header(1, 3), history.highest());
    history.resume(Map.of("a", 2L, "b", 3L, "c", 3L), 2);

    assertViolation("c got revision 3 after one of 3");
  }

  @Test
  void aLossCreatesNoSecondCluster() {
    history.interrupt();
    history.written("c", header(9, 4), history.highest());

    assertViolation("a second cluster: 9");
  }

  @Test
  void aGapThatIsStillOpenCounts() {
    history.longestGap();
    nanos += Duration.ofMillis(30).toNanos();

    assertEquals(Duration.ofMillis(30), history.longestGap());
    assertEquals(Duration.ofMillis(30), history.longestGap(), "it has not ended yet");
  }
}
