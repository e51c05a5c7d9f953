package sh.crit.e2d.web.internal.monitor;

import static sh.crit.e2d.web.internal.monitor.Headline.DEGRADED;
import static sh.crit.e2d.web.internal.monitor.Headline.WAITING;
import static sh.crit.e2d.web.internal.monitor.Headline.names;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import sh.crit.e2d.api.model.Ailment;
import sh.crit.e2d.api.model.NodeStatus;
import sh.crit.e2d.api.service.CertificateView;
import sh.crit.e2d.api.service.ClientCertificates;
import sh.crit.e2d.api.service.KeyUsage;
import sh.crit.e2d.api.service.StandbyView;
import sh.crit.e2d.api.service.StatusView;

/** Puts the gravest trouble of a cluster into one sentence. */
final class Diagnosis {
  private static final String START = "systemctl start e2d";

  /** From which part of its quota on a database is nearly full; the same as in core. */
  private static final double NEARLY_FULL = 0.8;

  private final ClusterState cluster;
  private final StatusView status;
  private final List<NodeCard> voters;

  Diagnosis(ClusterState cluster) {
    this.cluster = cluster;
    this.status = cluster.status();
    this.voters = cluster.where(NodeCard::isVoter);
  }

  /** The sentence on top. */
  Headline headline() {
    Headline other = withoutLateBackup();
    return other.isFine() ? lateBackup().or(this::clientCertificates).orElse(other) : other;
  }

  /**
   * The same for alerts, among which a late backup and the certificates of clients have their own.
   */
  Headline withoutLateBackup() {
    Headline other = withoutAilments();
    if (status.ailments().isEmpty()) {
      return other;
    }
    Ailment first = status.ailments().get(0);
    Headline sick =
        Headline.of(DEGRADED, AilmentWords.cause(status.ailments()), List.of(), first.summary())
            .helpedBy(sentence(first.remedy()) + silenceOfTheSick(), "", List.of());
    if (other.level().equals(WAITING)) {
      boolean explains =
          other.cause().equals("no-quorum")
              && first.cause().impairs()
              && about(this::isLostWithoutCause).isEmpty();
      Headline top =
          explains
              ? waiting("no-quorum", "this node sees no quorum")
                  .helpedBy("", "e2d status", List.of())
              : other;
      return top.and(sick, other.cause());
    }
    // An ailment may last for weeks, and must not hide what else goes wrong meanwhile.
    return other.isFine()
        ? sick.helpedBy(sick.help(), "e2d status", List.of())
        : sick.and(other, sick.cause() + "; " + other.cause());
  }

  private boolean isLostWithoutCause(NodeCard node) {
    return node.isVoter() && !node.answers() && !cluster.isSick(node);
  }

  /** This is advice and no trouble of its own, because a sick member may answer now and then. */
  private String silenceOfTheSick() {
    return about(node -> node.isVoter() && !node.answers() && cluster.isSick(node))
        .filter(any -> cluster.serves())
        .map(nodes -> " Without " + names(nodes) + ", " + margin() + ".")
        .orElse("");
  }

  private String margin() {
    long spare = voters.stream().filter(NodeCard::answers).count() - (voters.size() / 2 + 1);
    return switch (Long.signum(spare)) {
      case 1 -> spare + " more may fail";
      case 0 -> "one more failure stops all writes";
      default -> "the quorum is in doubt";
    };
  }

  private Headline withoutAilments() {
    if (!cluster.serves()) {
      return notServing();
    }
    return alarm()
        .or(this::lostMembers)
        .or(this::silentNodes)
        .or(this::refusals)
        .or(this::missingVoters)
        .or(this::standby)
        .or(this::space)
        .or(this::backupFailure)
        .or(this::certificates)
        .or(this::paused)
        .orElseGet(this::fine);
  }

  private Headline fine() {
    String serving =
        voters.size() == 1
            ? "the only member, " + leader() + ", serves"
            : "all " + voters.size() + " voters serve, and " + leader() + " leads";
    boolean standby =
        status.standby().filter(s -> s.role() == StandbyView.Role.STANDBY).isPresent();
    return Headline.fine(standby ? serving + "; this is a read-only standby" : serving);
  }

  /** The figures are in the advice, because the sentence must not change each second. */
  private Optional<Headline> standby() {
    return status
        .standby()
        .filter(part -> !part.problem().isEmpty())
        .map(
            part ->
                Headline.of(DEGRADED, "standby", List.of(), part.problem())
                    .helpedBy(sentence(part.summary()), "e2d status", List.of()));
  }

  private String leader() {
    return cluster.leader().orElseThrow().name();
  }

  private Headline notServing() {
    List<NodeCard> lost = cluster.where(node -> node.isVoter() && !node.answers());
    List<NodeCard> gone = lost.stream().filter(node -> !node.heard()).toList();
    if (lost.size() * 2 < voters.size() && status.state() == NodeStatus.RUNNING) {
      String why =
          lost.isEmpty() ? "" : names(lost) + verb(lost, " does", " do") + " not answer, and ";
      return Headline.of(DEGRADED, "election", List.of(), why + "the cluster has no leader")
          .helpedBy(
              "An election takes a second or two. If this lasts, check the network between the members.",
              "e2d health --all",
              List.of());
    }
    return switch (status.state()) {
      case REFUSED ->
          waiting("refused", "this node refuses to act: " + status.reason())
              .helpedBy(
                  status.waitingFor().stream().anyMatch(line -> line.startsWith("the operator: "))
                      ? awaited()
                      : "Configurations or data contradict each other, and an operator has to decide.",
                  "e2d plan",
                  List.of());
      case FOUNDING, RESTORING ->
          waiting(
                  "forming",
                  status.state() == NodeStatus.RESTORING
                      ? "the cluster is being restored from a backup"
                      : "the nodes are agreeing on how the cluster starts")
              .helpedBy("Nothing: the nodes do this by themselves.", "e2d status", List.of());
      default ->
          gone.isEmpty()
              ? withoutQuorum(lost).helpedBy(awaited(), "e2d plan", List.of())
              : withoutQuorum(lost)
                  .helpedBy(
                      "Start what is missing. If a majority is lost for good, see \"Quorum lost\" in the manual.",
                      START,
                      gone);
    };
  }

  private Headline withoutQuorum(List<NodeCard> lost) {
    // An etcd that runs here and gives no answer may refuse this node; core knows why.
    if (lost.isEmpty()
        || (status.etcdPid() > 0
            && status.state() != NodeStatus.RUNNING
            && lost.stream().anyMatch(NodeCard::self))) {
      return waiting("no-quorum", "this node sees no cluster that serves: " + status.reason());
    }
    return waiting(
        "no-quorum",
        "this node sees no quorum, because "
            + names(lost)
            + verb(lost, " does", " do")
            + " not answer");
  }

  private String awaited() {
    if (status.state() == NodeStatus.RUNNING) {
      return "";
    }
    return status.waitingFor().isEmpty()
        ? "This node: " + status.reason() + "."
        : "This node waits for: " + String.join("; ", status.waitingFor()) + ".";
  }

  private static Headline waiting(String kind, String text) {
    return Headline.of(WAITING, kind, List.of(), text);
  }

  /** An alarm says what is wrong, and after a colon what helps. */
  private Optional<Headline> alarm() {
    return status.alarms().stream()
        .findFirst()
        .map(alarm -> alarm.split(": ", 2))
        .map(
            parts ->
                waiting("alarm", parts[0])
                    .helpedBy(
                        (parts.length > 1 ? sentence(parts[1]) : "") + filling(),
                        "etcdctl alarm list",
                        List.of()));
  }

  private Optional<Headline> lostMembers() {
    List<NodeCard> lost = cluster.where(this::isLostWithoutCause);
    if (lost.isEmpty()) {
      return Optional.empty();
    }
    Headline headline =
        Headline.of(
            DEGRADED,
            "member-lost",
            lost,
            names(lost)
                + verb(lost, " does", " do")
                + " not answer; "
                + leader()
                + " leads, and "
                + margin());
    List<NodeCard> gone = lost.stream().filter(node -> !node.heard()).toList();
    return Optional.of(
        gone.isEmpty()
            ? headline.helpedBy(
                "e2d restarts an etcd that has ended or, unless healing is switched off, one that hangs. If this lasts, see why.",
                "e2d explain -n 3",
                lost)
            : headline.helpedBy(
                "Start it again, or start a new node, which takes its seat after cluster.healthCheckTimeout.",
                START,
                gone));
  }

  private Optional<Headline> silentNodes() {
    return about(node -> node.isVoter() && !node.heard())
        .map(
            silent -> {
              boolean leads = silent.equals(cluster.leader().stream().toList());
              return Headline.of(
                      DEGRADED,
                      "node-silent",
                      silent,
                      "e2d on "
                          + names(silent)
                          + (leads ? ", the leader," : "")
                          + " does not answer")
                  .helpedBy("Its etcd may serve on, but nobody looks after it.", START, silent);
            });
  }

  private Optional<Headline> refusals() {
    return about(node -> node.state() == NodeStatus.REFUSED)
        .map(
            nodes ->
                Headline.of(
                        DEGRADED,
                        "refused",
                        nodes,
                        nodes.get(0).name() + " refuses to act: " + nodes.get(0).reason())
                    .helpedBy(
                        "Configurations or data contradict each other, and an operator has to decide.",
                        "e2d plan",
                        nodes));
  }

  private Optional<Headline> missingVoters() {
    if (voters.size() >= status.requiredClusterSize()) {
      return Optional.empty();
    }
    String text =
        "the cluster has " + voters.size() + " of " + status.requiredClusterSize() + " voters";
    List<NodeCard> coming =
        cluster.where(
            node ->
                !node.isVoter()
                    && (node.state() == NodeStatus.JOINING || node.state() == NodeStatus.LEARNER));
    return Optional.of(
        coming.isEmpty()
            ? Headline.of(DEGRADED, "voters-missing", List.of(), text)
                .helpedBy(
                    "Start another node. If one runs already, see whether this one finds it.",
                    "e2d discover",
                    List.of())
            : Headline.of(
                    DEGRADED,
                    "voters-missing",
                    List.of(),
                    text + "; " + names(coming) + verb(coming, " is", " are") + " catching up")
                .helpedBy(
                    "Nothing: a learner votes when it has caught up.", "e2d members", List.of()));
  }

  private Optional<Headline> space() {
    return about(
            node ->
                node.answers()
                    && node.etcd().quota() > 0
                    && node.etcd().inUse() >= NEARLY_FULL * node.etcd().quota())
        .map(
            nodes ->
                Headline.of(
                        DEGRADED,
                        "space",
                        List.of(),
                        "the database of " + names(nodes) + " is nearly full")
                    .helpedBy(
                        "At its quota etcd takes no writes: delete keys, or raise quota-backend-bytes."
                            + filling(),
                        "e2d status",
                        nodes));
  }

  /** All members have the same keys, so this node's finding holds for the others. */
  private String filling() {
    return status.warnings().stream()
        .filter(line -> line.startsWith(KeyUsage.WARNING))
        .findFirst()
        .map(line -> " " + sentence(line))
        .orElse("");
  }

  private Optional<Headline> backupFailure() {
    return about(node -> !node.report().backupFailure().isEmpty())
        .map(
            nodes ->
                Headline.of(
                        DEGRADED,
                        "backup-failing",
                        List.of(),
                        "backups fail: " + nodes.get(0).report().backupFailure())
                    .helpedBy(
                        "Mend the store; the next attempt follows by itself.",
                        "e2d snapshot status",
                        nodes));
  }

  Optional<Headline> lateBackup() {
    return about(node -> !node.report().backupLate().isEmpty())
        .map(
            nodes ->
                Headline.of(DEGRADED, "backup-late", List.of(), nodes.get(0).report().backupLate())
                    .helpedBy("Order a backup; if it fails, it says why.", "e2d snapshot", nodes));
  }

  private Optional<Headline> certificates() {
    return about(node -> problem(node).isPresent())
        .map(
            nodes ->
                Headline.of(
                        DEGRADED,
                        "certificate",
                        nodes,
                        "a certificate of " + names(nodes) + " needs an operator")
                    .helpedBy(sentence(problem(nodes.get(0)).orElseThrow()), "e2d status", nodes));
  }

  /** The cause differs when a further certificate joins or one expires, which is worth an alert. */
  Optional<Headline> clientCertificates() {
    List<String> all =
        status.warnings().stream()
            .filter(line -> line.startsWith(ClientCertificates.WARNING))
            .toList();
    if (all.isEmpty()) {
      return Optional.empty();
    }
    String first = all.get(0).replaceFirst(";[^;]*$", "");
    return Optional.of(
        Headline.of(
                DEGRADED,
                "client-certificate " + Integer.toHexString(all.hashCode()),
                List.of(),
                all.size() == 1 ? first : all.size() + " certificates need renewal; " + first)
            .helpedBy(
                "Renew it with e2d certs renew. If nobody uses it, run e2d certs forget.",
                "e2d certs list",
                List.of()));
  }

  private static Optional<String> problem(NodeCard node) {
    return node.report().certificates().stream()
        .map(CertificateView::problem)
        .filter(problem -> !problem.isEmpty())
        .findFirst();
  }

  private Optional<Headline> paused() {
    return about(node -> node.paused() && node.isVoter())
        .map(
            nodes ->
                Headline.of(
                        DEGRADED,
                        "paused",
                        nodes,
                        names(nodes) + verb(nodes, " is", " are") + " paused")
                    .helpedBy("A paused node repairs nothing.", "e2d resume", nodes));
  }

  private Optional<List<NodeCard>> about(Predicate<NodeCard> condition) {
    return Optional.of(cluster.where(condition)).filter(nodes -> !nodes.isEmpty());
  }

  private static String verb(List<NodeCard> subjects, String one, String several) {
    return subjects.size() == 1 ? one : several;
  }

  private static String sentence(String line) {
    if (line.startsWith("e2d") || line.startsWith("etcd")) {
      return line + ".";
    }
    return line.isEmpty() ? "" : Character.toUpperCase(line.charAt(0)) + line.substring(1) + ".";
  }
}
