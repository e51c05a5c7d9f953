package sh.crit.e2d.internal.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.HealthProblem;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.node.StoreStatus;
import sh.crit.e2d.internal.standby.StandbyView;

/**
 * Decides from a node's status whether clients can write, whether data is at risk, and what is
 * wrong. This is a pure function.
 *
 * <p>A node without a quorum may be cut off from a working majority, so its judgement applies only
 * to that node. A judgement does not quote warnings, because they may contain names of etcd keys,
 * which {@code /health} must not reveal.
 */
public final class Triage {
  private final NodeStatusView status;
  private final Facts facts;
  private final List<Problem> problems = new ArrayList<>();
  private final SequencedMap<String, Judgement> stores = new LinkedHashMap<>();

  private Triage(NodeStatusView status) {
    this.status = status;
    this.facts = new Facts(status);
  }

  public static Judgement judge(NodeStatusView status) {
    return judge(status, false);
  }

  /**
   * Judges a status together with a later fact.
   *
   * @param readFailed whether a linearizable read through this node has failed since the status
   */
  public static Judgement judge(NodeStatusView status, boolean readFailed) {
    return new Triage(status).judge(readFailed);
  }

  private Judgement judge(boolean readFailed) {
    Writes writes = readFailed && writes() == Writes.ACCEPTED ? Writes.READ_FAILED : writes();
    findOutage(writes);
    status.ailments().forEach(ailment -> problems.add(problem(ailment)));
    status.stores().forEach(this::judgeStore);
    for (Cause cause : Cause.values()) {
      if (stores.isEmpty() || !Cause.OF_STORE.contains(cause)) {
        find(cause).filter(any -> !has(cause::equals)).ifPresent(problems::add);
      }
    }
    problems.sort(Comparator.comparing(Problem::cause));
    Judgement.Advice advice = new Adviser(facts, writes, problems).advise();
    if (!stores.isEmpty()) {
      Judgement first = stores.firstEntry().getValue();
      return new Judgement(
          writes,
          riskWithTwoStores(),
          first.backups(),
          first.rpoSeconds(),
          List.copyOf(problems),
          advice,
          stores);
    }
    BackupHealth backups = has(Cause::failsBackups) ? BackupHealth.FAILING : status.backups();
    // While backups fail, nothing proves that the store still has the writes.
    Optional<Long> rpo =
        status
            .rpoSeconds()
            .filter(age -> facts.hasQuorum() && !has(Cause::discreditsBackups))
            .filter(age -> age > 0 || backups == BackupHealth.OK);
    return new Judgement(
        writes, risk(backups), backups, rpo, List.copyOf(problems), advice, stores);
  }

  private void judgeStore(StoreStatus store) {
    Judgement alone = judge(status.only(store));
    stores.put(store.name(), alone);
    alone.problems().stream()
        .filter(each -> Cause.OF_STORE.contains(each.cause()))
        .forEach(each -> problems.add(each.in(store.name())));
  }

  /** The data is as safe as the better store makes it, but less safe than intended. */
  private Risk riskWithTwoStores() {
    List<Risk> risks = stores.values().stream().map(Judgement::risk).toList();
    List<Risk> others =
        risks.stream()
            .filter(each -> each != Risk.BACKUPS && each != Risk.INCOMPLETE_BACKUPS)
            .toList();
    if (others.size() == 1) {
      return Risk.ONE_STORE;
    } else if (others.isEmpty()) {
      return risks.contains(Risk.INCOMPLETE_BACKUPS) ? Risk.INCOMPLETE_BACKUPS : Risk.BACKUPS;
    }
    return risks.contains(Risk.EMPTY) ? Risk.EMPTY : risks.getFirst();
  }

  private Writes writes() {
    if (facts.isFenced()) {
      return Writes.FENCED;
    } else if (!status.alarms().isEmpty()) {
      return Writes.ALARM;
    } else if (!facts.hasQuorum()) {
      return withoutQuorum();
    } else if (facts.refusesClients()) {
      return Writes.STANDBY_REFUSES;
    } else if (facts.is(StandbyView.Role.STANDBY)) {
      return Writes.STANDBY;
    } else if (facts.isMajorityUnreachable()) {
      return Writes.MAJORITY_UNREACHABLE;
    }
    return facts.servesLocally() ? Writes.ACCEPTED : Writes.ELSEWHERE;
  }

  private Writes withoutQuorum() {
    if (facts.isBlind()) {
      return Writes.UNCHECKED;
    } else if (facts.isCompanion()) {
      return Writes.FOREIGN_OUTAGE;
    } else if (facts.isForming()) {
      return Writes.FORMING;
    } else if (!status.present().isEmpty()
        && status.present().size() * 2 <= status.requiredClusterSize()) {
      return Writes.NO_MAJORITY;
    }
    return status.etcdPid() == 0 ? Writes.STOPPED : Writes.NO_LEADER;
  }

  private void findOutage(Writes writes) {
    Optional<Cause> outage =
        switch (writes) {
          case ACCEPTED, STANDBY, ALARM -> Optional.empty();
          case FENCED -> Optional.of(Cause.FENCED);
          case STANDBY_REFUSES -> Optional.of(Cause.STANDBY);
          case ELSEWHERE ->
              Optional.of(Cause.NOT_SERVING).filter(any -> !facts.waits(WaitingState.SPARE));
          case FORMING -> Optional.of(Cause.FORMING);
          default ->
              facts.is(NodeStatus.STARTING) || facts.isUnread()
                  ? Optional.of(Cause.STARTING)
                  : Optional.of(
                          writes.condition == ClusterCondition.UNAVAILABLE
                              ? Cause.NO_QUORUM
                              : Cause.QUORUM_UNKNOWN)
                      .filter(any -> !facts.is(NodeStatus.REFUSED));
        };
    outage.ifPresent(cause -> problems.add(Problem.of(cause, List.of())));
  }

  private static Problem problem(HealthProblem ailment) {
    Cause cause = ailment.cause().impairs() ? Cause.MEMBER_SICK : Cause.MEMBER_WARNING;
    return new Problem(
        ailment.cause() == HealthProblem.Cause.DATA_DIFFERS ? Cause.DATA_DIFFERS : cause,
        ailment.member().isEmpty() ? List.of() : List.of(ailment.member()),
        ailment.summary(),
        "");
  }

  private Optional<Problem> find(Cause cause) {
    List<String> reporters = status.reporters(cause);
    boolean own =
        switch (cause) {
          case REFUSED -> facts.shows(cause) || facts.is(NodeStatus.REFUSED);
          case SPLIT_BRAIN -> facts.shows(cause) || facts.waits(WaitingState.SPLIT_BRAIN);
          case NOT_SERVING -> facts.hasQuorum() && facts.is(NodeStatus.DEGRADED);
          case TWO_HISTORIES -> facts.hasQuorum() && facts.shows(cause);
          case BACKUP_PENDING -> facts.hasQuorum() && status.backups() == BackupHealth.PENDING;
          case BACKUP_FAILING ->
              facts.shows(cause)
                  || (status.backups() == BackupHealth.FAILING
                      && status.reports().isEmpty()
                      && !has(Cause::failsBackups));
          default -> facts.shows(cause);
        };
    if (!own && reporters.isEmpty()) {
      return Optional.empty();
    }
    return switch (cause) {
      case MEMBER_LOST -> lostMembers();
      case NODE_SILENT -> Optional.of(Problem.of(cause, names(facts.unsupervised())));
      case PAUSED -> {
        List<String> paused = names(facts.members(each -> status.paused().contains(each.name())));
        yield Optional.of(
            paused.isEmpty()
                ? new Problem(cause, paused, "a node is paused, or was asked to leave", "")
                : Problem.of(cause, paused));
      }
      default ->
          Optional.of(
              Problem.of(
                  cause,
                  reporters.isEmpty() && Cause.REPORTED.contains(cause)
                      ? List.of(status.node())
                      : reporters));
    };
  }

  /** Leaves out unhealthy members, which may answer intermittently, and have their own problem. */
  private Optional<Problem> lostMembers() {
    List<MemberView> all = facts.lostVoters();
    List<MemberView> lost =
        all.stream().filter(each -> each.status() != MemberView.Status.SICK).toList();
    if (lost.isEmpty() && has(Cause::isAilment)) {
      return Optional.empty();
    }
    int spare = facts.voters() - all.size() - (facts.voters() / 2 + 1);
    String margin =
        switch (Integer.signum(spare)) {
          case 1 -> spare + " more may fail";
          case 0 -> "one more failure may cost the quorum";
          default -> "the quorum is in doubt";
        };
    Problem problem = Problem.of(Cause.MEMBER_LOST, names(lost));
    return Optional.of(
        new Problem(problem.cause(), problem.nodes(), problem.summary() + "; " + margin, ""));
  }

  private static List<String> names(List<MemberView> members) {
    return members.stream()
        .map(each -> each.name().isEmpty() ? each.peerUrl() : each.name())
        .sorted()
        .toList();
  }

  private Risk risk(BackupHealth backups) {
    if (has(Cause.SPLIT_BRAIN::equals)) {
      return Risk.SPLIT_BRAIN;
    } else if (has(cause -> cause == Cause.CORRUPTION || cause == Cause.DATA_DIFFERS)) {
      return Risk.INCONSISTENT;
    } else if (facts.isFenced()) {
      return Risk.FENCED;
    } else if (facts.is(StandbyView.Role.STANDBY)) {
      return riskOfStandby();
    } else if (!facts.hasQuorum() || facts.isMajorityUnreachable()) {
      return riskWithoutQuorum();
    } else if (backups != BackupHealth.NOT_CONFIGURED
        && has(Cause.NODE_SILENT::equals)
        && names(facts.unsupervised()).contains(status.leader())) {
      return Risk.LEADER_SILENT;
    } else if (backups == BackupHealth.FAILING || backups == BackupHealth.PENDING) {
      return Risk.BACKUPS;
    } else if (has(Cause.BACKUP_INCOMPLETE::equals)) {
      return Risk.INCOMPLETE_BACKUPS;
    } else if (facts.shows(Cause.MEMBER_LOST) || facts.shows(Cause.VOTERS_MISSING)) {
      return Risk.FEWER_REPLICAS;
    } else if (status.requiredClusterSize() == 1) {
      return Risk.SINGLE_MEMBER;
    }
    return backups == BackupHealth.OK ? Risk.NONE : Risk.STORELESS;
  }

  private Risk riskOfStandby() {
    if (facts.refusesClients() && facts.hasQuorum()) {
      return Risk.STANDBY_USERS;
    }
    return !facts.hasQuorum() || has(Cause.STANDBY::equals) ? Risk.STANDBY_BEHIND : Risk.REPLICATED;
  }

  private Risk riskWithoutQuorum() {
    if (facts.isUnread()) {
      return Risk.UNREAD;
    } else if (facts.waits(WaitingState.RESTART) && status.requiredClusterSize() == 1) {
      return Risk.SINGLE_MEMBER;
    } else if (facts.is(NodeStatus.RESTORING)) {
      return Risk.RESTORING;
    } else if (facts.waits(WaitingState.LOST_DATA, WaitingState.DAMAGED_DATA)) {
      return Risk.COPY_LOST;
    } else if (facts.isBlind() || facts.is(NodeStatus.STARTING, NodeStatus.REFUSED)) {
      return Risk.UNCHECKED;
    } else if (facts.isCompanion() || status.etcdPid() != 0 || !status.clusterId().isEmpty()) {
      return Risk.NO_QUORUM;
    }
    return status.lastSnapshot().isPresent() ? Risk.EMPTY : Risk.EMPTY_UNLESS_NEW;
  }

  private boolean has(Predicate<Cause> kind) {
    return problems.stream().map(Problem::cause).anyMatch(kind);
  }
}
