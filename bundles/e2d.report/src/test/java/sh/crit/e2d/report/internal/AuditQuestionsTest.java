package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.AuditLog;
import sh.crit.e2d.internal.audit.AuditView;
import sh.crit.e2d.internal.audit.Caller;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

class AuditQuestionsTest implements AuditLog {
  private final List<AuditEntry> entries = new ArrayList<>();

  @Override
  public void append(AuditEntry entry) {
    entries.add(entry.on("n2"));
  }

  @Override
  public List<AuditEntry> newest(int limit) {
    return entries.reversed().stream().limit(limit).toList();
  }

  private void undelete(List<String> arguments) {
    append(AuditEntry.ofCommand(new Caller("root", "alice"), "undelete", arguments, "12bce5dd"));
  }

  private Reply answer(String topic, String question) {
    try {
      String text = AuditQuestions.answer(this, topic, question);
      assertTrue(text.getBytes(UTF_8).length <= Questions.MAX_BYTES);
      return Reply.of(Outcome.ANSWERED, text);
    } catch (E2dException e) {
      return Reply.of(Outcome.REFUSED, e.getMessage());
    }
  }

  @Test
  void fetchesALongLogInPages() {
    for (int i = 0; i < 700; i++) {
      undelete(i % 100 == 0 ? Collections.nCopies(99, "€".repeat(999)) : List.of("/key" + i));
    }
    assertEquals(
        new AuditView(entries, List.of(), List.of()),
        AuditQuestions.fetch("n2", this::answer, AuditView.MOST));
  }

  @Test
  void unauthenticatedNodeGetsNoNames() {
    undelete(List.of("/payroll"));
    AuditView view =
        AuditQuestions.fetch(
            "n2",
            (topic, question) ->
                topic.equals(AuditQuestions.TOPIC)
                    ? Reply.of(Outcome.REFUSED, "is not secured")
                    : answer(topic, question),
            50);
    assertEquals(List.of("n2"), view.redacted());
    assertEquals("undelete", view.entries().getFirst().command());
    String sent = answer(AuditQuestions.OUTLINE, "0").text();
    assertFalse(sent.matches("(?s).*(payroll|alice|root|12bce5dd).*"), sent);
  }

  @Test
  void namesANodeWithoutAnAnswer() {
    for (Outcome outcome : Outcome.values()) {
      AuditView view = AuditQuestions.fetch("n2", (topic, any) -> Reply.of(outcome, "[1"), 50);
      assertEquals("n2", view.missing().getFirst().node());
      assertEquals(1, view.result().exitCode());
    }
    assertEquals(Outcome.REFUSED, answer(AuditQuestions.TOPIC, "-1").outcome());
  }
}
