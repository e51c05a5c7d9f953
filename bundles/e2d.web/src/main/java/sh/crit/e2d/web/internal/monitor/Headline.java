package sh.crit.e2d.web.internal.monitor;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.health.Cause;
import sh.crit.e2d.internal.health.ClusterCondition;
import sh.crit.e2d.internal.health.Judgement;
import sh.crit.e2d.internal.health.Problem;
import sh.crit.e2d.internal.health.Triage;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.notice.Notice;
import sh.crit.e2d.web.internal.alert.Alert;
import sh.crit.e2d.web.internal.history.TimelineEvent;

/**
 * The judgement of a status in one sentence, for the top of the status page and for alerts.
 *
 * @param level {@code fine} without a problem, {@code degraded} if the cluster is still expected to
 *     serve clients, or {@code waiting} if it does not serve them
 * @param cause identifies the problem by its kind and the affected nodes or store; stays the same
 *     while the problem lasts
 * @param text the sentence
 * @param help the remedy and the details; may be empty
 * @param command a command for the remedy, which never contains a node name; may be empty
 * @param where the nodes on which to run the command; empty for any node
 */
record Headline(
    String level, String cause, String text, String help, String command, String where) {
  static final String DEGRADED = "degraded";
  private static final String WAITING = "waiting";
  private static final String START = "systemctl start e2d";

  /** The causes whose details name other nodes as these have announced themselves. */
  private static final Set<Cause> OF_PEERS =
      Set.of(Cause.NO_QUORUM, Cause.QUORUM_UNKNOWN, Cause.SPLIT_BRAIN, Cause.REFUSED, Cause.PAUSED);

  /** The headline of a node that has no status yet. */
  static final Headline STARTING =
      new Headline(
          WAITING,
          Cause.STARTING.code(),
          ClusterCondition.POSSIBLY_UNAVAILABLE.text() + ": e2d is starting on this node.",
          "Its etcd may already serve clients.",
          "e2d status",
          "");

  static Headline of(NodeStatusView status) {
    return of(status, any -> true, members(status), true);
  }

  /**
   * Words the problems of some kinds.
   *
   * @param otherwise what to say if there is no such problem
   * @param trusted whether texts may be quoted that can contain the words of other nodes
   */
  static Headline of(
      NodeStatusView status, Predicate<Cause> kinds, String otherwise, boolean trusted) {
    Judgement judgement = Triage.judge(status);
    ClusterCondition condition = judgement.condition();
    List<Problem> shown =
        judgement.problems().stream().filter(each -> kinds.test(each.cause())).toList();
    if (shown.isEmpty()) {
      String begin = judgement.problems().isEmpty() ? condition.text() : "Resolved";
      return new Headline(Alert.FINE, Alert.FINE, begin + ": " + otherwise + ".", "", "", "");
    }
    Problem first = shown.getFirst();
    // The advice is about the most serious problem, which may be of another kind.
    Stream<String> advice =
        Stream.of(judgement.advice().text())
            .filter(any -> first.equals(judgement.problems().getFirst()))
            .filter(any -> trusted || status.codedWaits().isEmpty());
    List<Problem> quoted =
        shown.stream().filter(each -> trusted || !OF_PEERS.contains(each.cause())).toList();
    Stream<Problem> named = condition.isOutage() ? Stream.of(first) : shown.stream();
    String text =
        shown.stream()
            .map(each -> summary(each, status))
            .collect(Collectors.joining("; ", condition.text() + ": ", "."));
    return new Headline(
        condition.isOutage() ? WAITING : DEGRADED,
        TimelineEvent.cut(
            named.map(each -> identify(each, status)).distinct().collect(Collectors.joining("; "))),
        text,
        Stream.concat(advice, details(quoted, status).filter(line -> !text.contains(line)))
            .map(Headline::sentence)
            .collect(Collectors.joining(" ")),
        command(first, status),
        Problem.names(first.nodes().isEmpty() ? List.of("") : first.nodes()));
  }

  /** Adds the store's error, because some receivers of alerts show only the summary. */
  private static String summary(Problem problem, NodeStatusView status) {
    Optional<String> error = details(List.of(problem), status).findFirst();
    return switch (problem.cause()) {
      case BACKUP_FAILING -> problem.summary() + error.map(line -> " (" + line + ")").orElse("");
      case TWO_HISTORIES ->
          error
              .map(line -> problem.store().isEmpty() ? line : problem.store() + ": " + line)
              .orElse(problem.summary());
      default -> problem.summary();
    };
  }

  /**
   * The cause of a client certificate changes when another one is due, so that a new alert is sent.
   */
  private static String identify(Problem problem, NodeStatusView status) {
    String subject =
        switch (problem.cause()) {
          case DATA_DIFFERS,
              MEMBER_SICK,
              MEMBER_WARNING,
              MEMBER_LOST,
              NODE_SILENT,
              REFUSED,
              CERTIFICATE,
              PAUSED ->
              String.join(",", problem.nodes());
          case CLIENT_CERTIFICATE ->
              Integer.toHexString(details(List.of(problem), status).toList().hashCode());
          default -> problem.store();
        };
    return (problem.cause().code() + " " + subject).strip();
  }

  /** Returns this node's own warnings about the problems. An alarm is already in the advice. */
  private static Stream<String> details(List<Problem> problems, NodeStatusView status) {
    return problems.stream()
        .flatMap(problem -> details(problem.cause(), status.only(problem.store())))
        .filter(line -> !line.isEmpty() && !status.alarms().contains(line))
        .distinct();
  }

  private static Stream<String> details(Cause cause, NodeStatusView status) {
    return switch (cause) {
      case DATABASE_FULL -> details(Cause.SPACE, status);
      case NO_QUORUM, QUORUM_UNKNOWN -> Stream.of(status.reason());
      default -> status.codedWarnings().stream().filter(cause::isShownBy).map(Notice::message);
    };
  }

  private static String command(Problem problem, NodeStatusView status) {
    return switch (problem.cause()) {
      case DATABASE_FULL, CORRUPTION -> "etcdctl alarm list";
      case MEMBER_LOST -> {
        if (status.companion().isPresent()) {
          yield "e2d members";
        }
        yield status.present().containsAll(problem.nodes()) ? "e2d explain -n 3" : START;
      }
      case NODE_SILENT -> START;
      case REFUSED -> "e2d plan";
      case VOTERS_MISSING -> "e2d discover";
      case WRONG_BACKUP, TWO_HISTORIES, BACKUP_UNUSABLE -> {
        boolean second =
            status.stores().stream().skip(1).anyMatch(its -> its.name().equals(problem.store()));
        yield "e2d snapshot list" + (second ? " --url secondary" : "");
      }
      case BACKUP_FAILING -> "e2d snapshot status";
      case BACKUP_LATE, BACKUP_PENDING -> "e2d snapshot";
      case CLIENT_CERTIFICATE -> "e2d certs list";
      case PAUSED -> "e2d resume";
      default -> "e2d status";
    };
  }

  /** Describes the members of a cluster without problems. */
  static String members(NodeStatusView status) {
    List<MemberView> voters =
        status.members().stream().filter(each -> each.role() != MemberView.Role.LEARNER).toList();
    List<String> unchecked =
        voters.stream()
            .filter(each -> each.status() == MemberView.Status.UNKNOWN)
            .map(MemberView::name)
            .toList();
    if (voters.size() == 1) {
      return "the only member, " + voters.getFirst().name() + ", is up";
    }
    String leads = status.leader().isEmpty() ? "" : ", and " + status.leader() + " is the leader";
    return unchecked.isEmpty()
        ? "all " + voters.size() + " members are up" + leads
        : "the cluster has a quorum%s; %s cannot be checked from this machine"
            .formatted(leads, Problem.names(unchecked));
  }

  private static String sentence(String line) {
    if (line.startsWith("e2d") || line.startsWith("etcd")) {
      return line + ".";
    }
    return Character.toUpperCase(line.charAt(0)) + line.substring(1) + ".";
  }

  boolean isFine() {
    return level.equals(Alert.FINE);
  }

  /**
   * Returns an alert. Its help begins with whether clients can write and whether data is at risk,
   * which the status page shows separately.
   */
  Alert alert(String topic, Instant since, NodeStatusView status) {
    Assessment is = Triage.judge(status).assessment();
    String impact = "Can clients write? %s Data: %s. ".formatted(sentence(is.writes()), is.data());
    String place = where.isEmpty() ? "" : "Run the command on " + where + ". ";
    return new Alert(
        topic,
        level,
        cause,
        text,
        isFine() ? "" : (impact + place + help).strip(),
        command,
        HumanText.time(since),
        status.clusterId(),
        status.node());
  }
}
