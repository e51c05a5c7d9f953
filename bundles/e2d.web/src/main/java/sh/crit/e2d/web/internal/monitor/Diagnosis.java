package sh.crit.e2d.web.internal.monitor;

import static sh.crit.e2d.web.internal.monitor.Headline.DEGRADED;
import static sh.crit.e2d.web.internal.monitor.Headline.START;
import static sh.crit.e2d.web.internal.monitor.Headline.WAITING;
import static sh.crit.e2d.web.internal.monitor.Headline.names;
import static sh.crit.e2d.web.internal.monitor.Headline.sentence;
import static sh.crit.e2d.web.internal.monitor.Headline.verb;
import static sh.crit.e2d.web.internal.monitor.Headline.waiting;

import java.util.List;
import java.util.Optional;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeStatusView;

/** Summarizes the most serious problem of a cluster in one sentence. */
final class Diagnosis {
  static final String VOTERS_MISSING = "voters-missing";
  static final String MEMBER_LOST = "member-lost";

  private final ClusterState cluster;
  private final NodeStatusView status;
  private final List<NodeCard> voters;
  private final Upkeep upkeep;

  Diagnosis(ClusterState cluster) {
    this.cluster = cluster;
    this.status = cluster.status();
    this.voters = cluster.where(NodeCard::isVoter);
    this.upkeep = new Upkeep(cluster);
  }

  /** Returns the headline of the status page. */
  Headline headline() {
    Headline other = withoutLateBackup();
    return other.isFine()
        ? upkeep
            .lateBackup()
            .or(upkeep::clientCertificates)
            .orElse(other)
            .announcedAs(cluster.assessment())
        : other;
  }

  /**
   * Returns the headline for alerts. It omits late backups and client certificates, which have
   * alerts of their own.
   */
  Headline withoutLateBackup() {
    return withHealthProblems().announcedAs(cluster.assessment());
  }

  private Headline withHealthProblems() {
    Headline other = withoutHealthProblems();
    if (status.ailments().isEmpty()) {
      return other;
    }
    HealthProblem first = status.ailments().get(0);
    Headline unhealthy =
        Headline.of(
                DEGRADED, HealthProblemText.cause(status.ailments()), List.of(), first.summary())
            .helpedBy(sentence(first.remedy()) + silenceOfTheUnhealthy(), "", List.of());
    if (other.level().equals(WAITING)) {
      boolean explains =
          other.cause().equals("no-quorum")
              && first.cause().impairs()
              && !status.has(WaitingState.UNANSWERED.code())
              && cluster.about(this::isLostWithoutCause).isEmpty();
      Headline top =
          explains
              ? waiting("no-quorum", "this node sees no quorum")
                  .helpedBy("", "e2d status", List.of())
              : other;
      return top.and(unhealthy, other.cause());
    }
    // Report both problems, because a health problem may last for weeks, and must not hide other
    // failures.
    return other.isFine()
        ? unhealthy.helpedBy(unhealthy.help(), "e2d status", List.of())
        : unhealthy.and(other, unhealthy.cause() + "; " + other.cause());
  }

  private boolean isLostWithoutCause(NodeCard node) {
    return node.isVoter() && !node.answers() && !node.isUnchecked() && !cluster.isUnhealthy(node);
  }

  /**
   * Returns a sentence on how many more failures the cluster tolerates, if unhealthy voters do not
   * answer. They are not reported as a separate problem, because an unhealthy member may answer
   * intermittently.
   */
  private String silenceOfTheUnhealthy() {
    return cluster
        .about(node -> node.isVoter() && !node.answers() && cluster.isUnhealthy(node))
        .filter(any -> cluster.serves())
        .map(nodes -> " Without " + names(nodes) + ", " + margin() + ".")
        .orElse("");
  }

  private String margin() {
    long spare = voters.stream().filter(NodeCard::answers).count() - (voters.size() / 2 + 1);
    return switch (Long.signum(spare)) {
      case 1 -> spare + " more may fail";
      case 0 ->
          cluster.isStandby()
              ? "one more failure may stop the replication"
              : "one more failure stops all writes";
      default -> "the quorum is in doubt";
    };
  }

  private Headline withoutHealthProblems() {
    if (!cluster.serves()) {
      return new Outage(cluster).headline();
    }
    return alarm()
        .or(this::lostMembers)
        .or(this::unreachableNodes)
        .or(this::refusals)
        .or(this::missingVoters)
        .or(this::standby)
        .or(upkeep::gravest)
        .orElseGet(this::fine);
  }

  private Headline fine() {
    List<NodeCard> unchecked = cluster.where(NodeCard::isUnchecked);
    if (!unchecked.isEmpty()) {
      return Headline.fine(
          "the cluster has a quorum, and %s is the leader; %s cannot be checked from this machine"
              .formatted(leader(), names(unchecked)));
    }
    String serving =
        voters.size() == 1
            ? "the only member, " + leader() + ", is up"
            : "all " + voters.size() + " members are up, and " + leader() + " is the leader";
    return Headline.fine(cluster.isStandby() ? serving + "; this is a read-only standby" : serving);
  }

  /**
   * Returns the headline for a standby's problem. The replication figures go into the help text,
   * because the headline must not change every second.
   */
  private Optional<Headline> standby() {
    return status
        .standby()
        .filter(part -> !part.problem().isEmpty())
        .map(part ->
            Headline.of(DEGRADED, "standby", List.of(), part.problem())
                .helpedBy(sentence(part.summary()), "e2d status", List.of()));
  }

  private String leader() {
    return cluster.leader().orElseThrow().name();
  }

  /**
   * Returns the headline for the first etcd alarm. An alarm's text has the form "problem: remedy".
   */
  private Optional<Headline> alarm() {
    return status.alarms().stream()
        .findFirst()
        .map(alarm -> alarm.split(": ", 2))
        .map(parts ->
            waiting("alarm", parts[0])
                .helpedBy(
                    (parts.length > 1 ? sentence(parts[1]) : "") + upkeep.filling(),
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
            MEMBER_LOST,
            lost,
            names(lost)
                + verb(lost, " is", " are")
                + " unreachable; "
                + leader()
                + " is the leader, and "
                + margin());
    if (cluster.isCompanion()) {
      return Optional.of(headline.helpedBy(Outage.NOT_MANAGED, "e2d members", List.of()));
    }
    List<NodeCard> gone = lost.stream().filter(node -> !node.heard()).toList();
    return Optional.of(
        gone.isEmpty()
            ? headline.helpedBy(
                "e2d restarts an etcd that has exited or, unless healing is disabled, one that hangs. If this persists, find out why.",
                "e2d explain -n 3",
                lost)
            : headline.helpedBy(
                "Restart the node, or start a new one, which replaces it after cluster.healthCheckTimeout at the latest.",
                START,
                gone));
  }

  private Optional<Headline> unreachableNodes() {
    return cluster
        .about(node -> node.isVoter() && !node.heard())
        .map(unresponsive -> {
          boolean leads = unresponsive.equals(cluster.leader().stream().toList());
          return Headline.of(
                  DEGRADED,
                  "node-silent",
                  unresponsive,
                  "e2d on "
                      + names(unresponsive)
                      + (leads ? ", the leader," : "")
                      + " is unreachable")
              .helpedBy(
                  "Its etcd may still serve clients, but is not supervised.", START, unresponsive);
        });
  }

  private Optional<Headline> refusals() {
    return cluster
        .about(node -> node.state() == NodeStatus.REFUSED)
        .map(nodes ->
            Headline.of(
                    DEGRADED,
                    "refused",
                    nodes,
                    nodes.get(0).name() + " refuses to act: " + nodes.get(0).reason())
                .helpedBy(
                    "The configurations or the data of the nodes conflict, and you have to resolve that.",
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
        cluster.where(node ->
            !node.isVoter()
                && (node.state() == NodeStatus.JOINING || node.state() == NodeStatus.LEARNER));
    return Optional.of(
        coming.isEmpty()
            ? Headline.of(DEGRADED, VOTERS_MISSING, List.of(), text)
                .helpedBy(
                    "Start another node. If you already have, check that this node discovers it.",
                    "e2d discover",
                    List.of())
            : Headline.of(
                    DEGRADED,
                    VOTERS_MISSING,
                    List.of(),
                    text + "; " + names(coming) + verb(coming, " is", " are") + " catching up")
                .helpedBy(
                    "No action is needed: a learner is promoted when it has caught up.",
                    "e2d members",
                    List.of()));
  }
}
