package sh.crit.e2d.report.internal;

import com.google.gson.JsonParseException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import sh.crit.e2d.api.error.E2dException;
import sh.crit.e2d.api.error.ErrorCode;
import sh.crit.e2d.common.json.ViewJson;
import sh.crit.e2d.internal.cluster.NodeInfo;
import sh.crit.e2d.internal.cluster.PeerSighting;
import sh.crit.e2d.internal.gossip.Questions;

/** Requests pieces of report files from other nodes, and answers their requests. */
final class ReportQuestions {
  static final String TOPIC = "report-file";
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /**
   * A node that is not a member is left out of the report once it has been unreachable this long.
   */
  private static final Duration GONE = Duration.ofSeconds(30);

  private record Wanted(String file, long position) {}

  private ReportQuestions() {}

  static String answer(OwnShare own, String question) throws E2dException {
    Wanted wanted = parse(question, Wanted.class);
    return ViewJson.write(own.read(String.valueOf(wanted.file()), wanted.position()));
  }

  /**
   * The other nodes, sorted by name: all members, and the nodes that were reachable recently.
   *
   * @param members the names of the members by their peer URLs; empty if they are not known
   */
  static List<ReportArchive.Source> others(
      Questions questions,
      List<PeerSighting> sightings,
      Map<String, String> members,
      String ownPeerUrl) {
    Map<String, ReportArchive.Source> byUrl = new HashMap<>();
    members.forEach((url, name) ->
        byUrl.put(
            url,
            new ReportArchive.Source(
                name.isEmpty() ? url : name,
                (file, position) -> {
                  throw silence("has been unreachable since this node started");
                })));
    long now = System.nanoTime();
    sightings.stream()
        .filter(each ->
            now - each.lastSeenNanos() < GONE.toNanos()
                || members.isEmpty()
                || members.containsKey(each.info().peerUrl()))
        .sorted(Comparator.comparingLong(each -> each.lastSeenNanos() - now))
        .map(PeerSighting::info)
        .forEach(peer -> byUrl.put(peer.peerUrl(), source(questions, peer)));
    byUrl.remove(ownPeerUrl);
    return byUrl.values().stream()
        .sorted(Comparator.comparing(ReportArchive.Source::node))
        .toList();
  }

  private static ReportArchive.Source source(Questions questions, NodeInfo peer) {
    return new ReportArchive.Source(
        peer.name(),
        (file, position) -> {
          // Use compact JSON, because a request to another node must not contain line breaks.
          String question = ViewJson.tree(new Wanted(file, position)).toString();
          Questions.Reply reply = questions.ask(peer, TOPIC, question, TIMEOUT).join();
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
