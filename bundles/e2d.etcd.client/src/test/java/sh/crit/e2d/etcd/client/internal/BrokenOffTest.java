package sh.crit.e2d.etcd.client.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.etcd.client.internal.ScriptedMember.Answer;
import sh.crit.e2d.etcd.internal.tls.PemFiles;
import sh.crit.e2d.internal.etcd.client.EtcdContent.Snapshot;

/**
 * However a member aborts a snapshot, the error is one line, and the snapshot never passes as
 * complete.
 */
@Tag("long")
@Timeout(120)
class BrokenOffTest {
  private static final Duration TIME = Duration.ofSeconds(20);
  private static final Duration SHORT = Duration.ofSeconds(3);
  private static final int PART = 1000;
  private static final int HASH = 32;

  private final EtcdClient client = new EtcdClient(new PemFiles("", "", ""));

  @AfterEach
  void end() {
    client.close();
  }

  /** A complete snapshot without its final status. */
  private static Answer everything(Answer answer) {
    return answer.head().message(PART, PART).message(PART, 0).message(HASH, 0);
  }

  private static ScriptedMember member(Consumer<Answer> called) {
    return new ScriptedMember(accepted -> {}, called);
  }

  private void assertAborts(String words, Duration silence, Consumer<Answer> called)
      throws Exception {
    try (ScriptedMember member = member(called);
        Snapshot snapshot = client.content().snapshot(member.url(), silence)) {
      assertEquals(2 * PART + HASH, snapshot.bytes().orElseThrow());
      IOException broken = assertThrows(IOException.class, () -> snapshot.stream().readAllBytes());
      assertThrows(IOException.class, () -> snapshot.stream().read(), "for good");
      assertMessage(words, member, assertInstanceOf(E2dException.class, broken.getCause()));
      assertEquals(broken.getCause().getMessage(), broken.getMessage());
    }
  }

  private static void assertMessage(String words, ScriptedMember member, E2dException told) {
    assertEquals(ErrorCode.UNREACHABLE, told.code(), told.getMessage());
    assertTrue(told.getMessage().startsWith(member.url() + ": "), told.getMessage());
    assertTrue(told.getMessage().contains(words), told.getMessage());
    assertEquals(1, told.getMessage().lines().count());
  }

  @Test
  void readsACompleteSnapshot() throws Exception {
    try (ScriptedMember member = member(answer -> everything(answer).status(0));
        Snapshot snapshot = client.content().snapshot(member.url(), TIME)) {
      assertEquals(2 * PART + HASH, snapshot.stream().readAllBytes().length);
    }
  }

  @Test
  void aMemberThatShutsDownFinishesTheCall() throws Exception {
    Consumer<Answer> ending =
        answer -> answer.head().message(PART, PART).goAway().message(PART, 0).message(HASH, 0);
    try (ScriptedMember member = member(ending.andThen(answer -> answer.status(0)));
        Snapshot snapshot = client.content().snapshot(member.url(), TIME)) {
      assertEquals(2 * PART + HASH, snapshot.stream().readAllBytes().length);
    }
    assertAborts("the connection ended", TIME, ending.andThen(Answer::hangUp));
  }

  @Test
  void aMemberThatRefusesCallsIsReported() {
    try (ScriptedMember member = new ScriptedMember(Answer::goAway, called -> {})) {
      assertMessage(
          "the member is shutting down",
          member,
          assertThrows(E2dException.class, () -> client.content().snapshot(member.url(), TIME)));
    }
  }

  @Test
  void aResetCallIsReported() throws Exception {
    assertAborts(
        "reset the call",
        TIME,
        answer -> answer.head().message(PART, PART).reset(Http2Error.INTERNAL_ERROR));
    assertAborts("reset the call", TIME, answer -> everything(answer).reset(Http2Error.NO_ERROR));
    try (ScriptedMember member = member(answer -> answer.reset(Http2Error.REFUSED_STREAM))) {
      assertMessage(
          "reset the call",
          member,
          assertThrows(E2dException.class, () -> client.content().snapshot(member.url(), TIME)));
    }
  }

  @Test
  void anAnswerWithoutAStatusIsIncomplete() throws Exception {
    assertAborts("without a status", TIME, answer -> everything(answer).endWithoutStatus());
  }

  @Test
  void aClosedConnectionIsReported() throws Exception {
    String words = "the connection ended";
    assertAborts(words, TIME, answer -> answer.head().message(PART, PART).hangUp());
    assertAborts(
        words, TIME, answer -> answer.head().message(PART, PART).part(PART, 0, 500).hangUp());
    assertAborts(words, TIME, answer -> everything(answer).hangUp());
  }

  @Test
  void aResetConnectionIsReported() {
    try (ScriptedMember member = member(Answer::tear)) {
      assertMessage(
          "reset",
          member,
          assertThrows(E2dException.class, () -> client.content().snapshot(member.url(), TIME)));
    }
  }

  @Test
  void aHangingMemberTimesOut() throws Exception {
    String words = "no answer in time";
    assertAborts(words, SHORT, answer -> answer.head().message(PART, PART));
    assertAborts(words, SHORT, answer -> answer.head().message(PART, PART).part(PART, 0, 500));
    assertAborts(words, SHORT, BrokenOffTest::everything);
  }

  /** Other threads than the one that reads the database keep the connection alive. */
  @Test
  void aHangingMemberThatAnswersPingsTimesOut() throws Exception {
    assertAborts("no answer in time", SHORT, answer -> everything(answer).pingForEver());
  }
}
