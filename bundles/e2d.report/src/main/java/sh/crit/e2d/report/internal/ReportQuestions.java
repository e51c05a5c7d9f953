package sh.crit.e2d.report.internal;

import com.google.gson.JsonParseException;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.gossip.Questions;

/** Requests pieces of report files from other nodes, and answers their requests. */
final class ReportQuestions {
  static final String TOPIC = "report-file";

  private record Wanted(String file, long position) {}

  private ReportQuestions() {}

  static String answer(OwnShare own, String question) throws E2dException {
    Wanted wanted = parse(question, Wanted.class);
    return ViewJson.write(own.read(String.valueOf(wanted.file()), wanted.position()));
  }

  static ReportArchive.Source source(Questions questions, AskedNode node) {
    return new ReportArchive.Source(
        node.name(),
        (file, position) -> {
          // Use compact JSON, because a request to another node must not contain line breaks.
          String question = ViewJson.tree(new Wanted(file, position)).toString();
          Questions.Reply reply = node.ask(questions, TOPIC, question);
          return switch (reply.outcome()) {
            case ANSWERED -> parse(reply.text(), ReportPiece.class);
            case REFUSED -> throw OwnShare.failure(reply.text(), null);
            case UNKNOWN ->
                throw silence("is still starting, or runs a version of e2d without reports");
            case SILENT -> throw silence(reply.text());
          };
        });
  }

  private static <T> T parse(String text, Class<T> type) throws E2dException {
    try {
      return Optional.ofNullable(ViewJson.read(text, type))
          .orElseThrow(() -> OwnShare.failure("the message is empty", null));
    } catch (JsonParseException e) {
      throw OwnShare.failure("the message is unreadable", e);
    }
  }

  private static E2dException silence(String why) {
    return new E2dException(ErrorCode.UNREACHABLE, "report", "", why);
  }
}
