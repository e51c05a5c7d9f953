package sh.crit.e2d.report.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.files.FileErrors;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.audit.AuditEntry;
import sh.crit.e2d.internal.audit.AuditLog;
import sh.crit.e2d.internal.audit.AuditView;
import sh.crit.e2d.internal.gossip.Questions;
import sh.crit.e2d.internal.gossip.Questions.Outcome;
import sh.crit.e2d.internal.gossip.Questions.Reply;

/**
 * Requests the audit log of another node, and answers such requests. A question is the number of
 * newest entries to skip, and the answer has the next entries, one per line.
 */
final class AuditQuestions {
  /** The topic for authenticated nodes. */
  static final String TOPIC = "audit";

  /** The topic for anybody. Like a report, its answers have no users and no names of keys. */
  static final String OUTLINE = "audit-outline";

  private static final int PAGE = 200;

  private AuditQuestions() {}

  static String answer(AuditLog log, String topic, String question) throws E2dException {
    if (!question.matches("\\d{1,4}")) {
      throw new E2dException(ErrorCode.BAD_USAGE, "audit", "", "the request is unreadable");
    }
    int skipped = Integer.parseInt(question);
    UnaryOperator<AuditEntry> shown = topic.equals(TOPIC) ? entry -> entry : AuditEntry::outline;
    List<AuditEntry> entries = read(log, Math.min(skipped + PAGE, AuditView.MOST));
    StringBuilder page = new StringBuilder();
    int bytes = 0;
    for (AuditEntry entry : entries.subList(Math.min(skipped, entries.size()), entries.size())) {
      String line = ViewJson.tree(shown.apply(entry)) + "\n";
      bytes += line.getBytes(UTF_8).length;
      if (bytes > Questions.MAX_BYTES) {
        break;
      }
      page.append(line);
    }
    return page.toString();
  }

  static List<AuditEntry> read(AuditLog log, int limit) throws E2dException {
    try {
      return log.newest(limit);
    } catch (IOException e) {
      throw new E2dException(
          ErrorCode.FAILED, "audit", "", "cannot read the audit log: " + FileErrors.reason(e), e);
    }
  }

  /**
   * Returns the newest entries of a node, or the reason why they are missing.
   *
   * @param ask sends a topic and a question to the node
   */
  static AuditView fetch(String node, BiFunction<String, String, Reply> ask, int limit) {
    String topic = TOPIC;
    Reply reply = ask.apply(topic, "0");
    if (reply.outcome() == Outcome.REFUSED) {
      topic = OUTLINE;
      reply = ask.apply(topic, "0");
    }
    Map<String, AuditEntry> byId = new LinkedHashMap<>();
    try {
      while (reply.outcome() == Outcome.ANSWERED) {
        int before = byId.size();
        // The name that the node is known by replaces the one in its entries, so that no node can
        // add entries for another.
        reply
            .text()
            .lines()
            .map(line -> ViewJson.read(line, AuditEntry.class).on(node))
            .forEach(entry -> byId.putIfAbsent(entry.id(), entry));
        if (byId.size() == before || byId.size() >= limit) {
          List<AuditEntry> entries = new ArrayList<>(byId.values()).reversed();
          boolean redacted = topic.equals(OUTLINE) && !entries.isEmpty();
          return new AuditView(entries, List.of(), redacted ? List.of(node) : List.of());
        }
        reply = ask.apply(topic, Integer.toString(byId.size()));
      }
    } catch (RuntimeException e) {
      return AuditView.without(node, "has sent an unreadable answer");
    }
    return AuditView.without(
        node,
        reply.outcome() == Outcome.UNKNOWN
            ? "is still starting, or runs a version of e2d without an audit log"
            : reply.text());
  }
}
