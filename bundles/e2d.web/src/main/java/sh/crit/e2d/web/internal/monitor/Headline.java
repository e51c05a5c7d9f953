package sh.crit.e2d.web.internal.monitor;

import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Triage;
import sh.crit.e2d.web.internal.alert.Alert;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * The sentence at the top of the status page.
 *
 * @param level {@code fine} without a problem, {@code degraded} if the cluster is still expected to
 *     serve clients, or {@code waiting} if it does not serve them
 * @param cause identifies the problem by its kind and the affected nodes; stays the same while the
 *     problem lasts
 * @param text the sentence
 * @param help the remedy; may be empty
 * @param command a command for the remedy, which never contains a node name; may be empty
 * @param where the nodes on which to run the command; empty for any node
 */
record Headline(
    String level, String cause, String text, String help, String command, String where) {
  static final String DEGRADED = "degraded";
  static final String WAITING = "waiting";
  static final String START = "systemctl start e2d";

  static final Headline STARTING =
      new Headline(
          WAITING,
          "starting",
          Triage.POSSIBLY_UNAVAILABLE + ": e2d is starting on this node.",
          "Its etcd may already serve clients.",
          "e2d status",
          "");

  static Headline fine(String text) {
    return new Headline(Alert.FINE, Alert.FINE, Triage.HEALTHY + ": " + text + ".", "", "", "");
  }

  /**
   * @param subjects the nodes that the problem affects
   */
  static Headline of(String level, String kind, List<NodeCard> subjects, String text) {
    String names = subjects.stream().map(NodeCard::name).collect(Collectors.joining(","));
    String begin = (level.equals(WAITING) ? Triage.UNAVAILABLE : Triage.DEGRADED) + ": ";
    return new Headline(
        level,
        TimelineEvent.cut(names.isEmpty() ? kind : kind + " " + names),
        begin + text + ".",
        "",
        "",
        "");
  }

  static Headline waiting(String kind, String text) {
    return of(WAITING, kind, List.of(), text);
  }

  Headline helpedBy(String advice, String run, List<NodeCard> on) {
    return new Headline(level, cause, text, advice, run, names(on));
  }

  /**
   * If clients cannot write, returns a copy whose text begins with the assessment's condition, such
   * as "Unavailable". Otherwise returns this headline, because it is based on the problems of more
   * nodes than the assessment is.
   */
  Headline announcedAs(Assessment assessment) {
    boolean writable = List.of(Triage.HEALTHY, Triage.DEGRADED).contains(assessment.condition());
    return writable
        ? this
        : new Headline(
            level,
            cause,
            assessment.condition() + text.substring(text.indexOf(": ")),
            help,
            command,
            where);
  }

  /**
   * Returns a copy for an alert. Its help text also says whether clients can write and whether data
   * is at risk, which the status page shows separately.
   */
  Headline explainedBy(Assessment assessment) {
    String impact =
        "Can clients write? %s Data: %s."
            .formatted(sentence(assessment.writes()), assessment.data());
    return isFine()
        ? this
        : new Headline(level, cause, text, (help + " " + impact).strip(), command, where);
  }

  /** Combines this headline with that of another problem, joining their texts and remedies. */
  Headline and(Headline other, String commonCause) {
    String both =
        text.substring(0, text.length() - 1)
            + "; "
            + other.text.substring(other.text.indexOf(": ") + 2);
    Headline commanding = command.isEmpty() ? other : this;
    return new Headline(
        level,
        TimelineEvent.cut(commonCause),
        both,
        (help + " " + other.help).strip(),
        commanding.command,
        commanding.where);
  }

  /** Lists the names of the nodes in the form "a, b and c". */
  static String names(List<NodeCard> nodes) {
    List<String> names = nodes.stream().map(NodeCard::name).toList();
    int last = names.size() - 1;
    return last < 1
        ? String.join("", names)
        : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
  }

  static String verb(List<NodeCard> subjects, String one, String several) {
    return subjects.size() == 1 ? one : several;
  }

  static String sentence(String line) {
    if (line.startsWith("e2d") || line.startsWith("etcd")) {
      return line + ".";
    }
    return line.isEmpty() ? "" : Character.toUpperCase(line.charAt(0)) + line.substring(1) + ".";
  }

  boolean isFine() {
    return level.equals(Alert.FINE);
  }

  Alert alert(String topic, Instant since, NodeStatusView status) {
    String advice = where.isEmpty() ? help : help + " Run the command on " + where + ".";
    return new Alert(
        topic,
        level,
        cause,
        text,
        advice,
        command,
        HumanText.time(since),
        status.clusterId(),
        status.node());
  }
}
