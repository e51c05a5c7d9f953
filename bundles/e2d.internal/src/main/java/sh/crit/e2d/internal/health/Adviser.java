package sh.crit.e2d.internal.health;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import sh.crit.e2d.api.model.Stance;
import sh.crit.e2d.api.service.MemberView;
import sh.crit.e2d.common.waiting.WaitingState;
import sh.crit.e2d.internal.cluster.NodeStatus;
import sh.crit.e2d.internal.health.Judgement.Advice;
import sh.crit.e2d.internal.node.NodeStatusView;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;
import sh.crit.e2d.internal.notice.Notice;

/** The part of the judge that chooses the first action. */
record Adviser(Facts facts, Writes writes, List<Problem> problems) {
  private static final Set<String> HARMLESS =
      Set.of(WaitingState.MOMENT.code(), WaitingState.RESTART.code(), WaitingState.SPARE.code());

  Advice advise() {
    NodeStatusView status = facts.status();
    if (writes == Writes.FENCED) {
      return new Advice(Action.MOVE_CLIENTS);
    } else if (writes == Writes.READ_FAILED) {
      return new Advice(Action.CHECK_AGAIN);
    } else if (writes == Writes.ALARM) {
      return remedy(
          status.codedWarnings().stream()
              .filter(each -> status.alarms().contains(each.message()))
              .map(Notice::line)
              .findFirst()
              .orElse(status.alarms().getFirst()));
    } else if (facts.isCompanion() && !facts.hasQuorum()) {
      return facts.is(NodeStatus.REFUSED)
          ? new Advice(Action.CORRECT_COMPANION, status.reason())
          : new Advice(facts.is(NodeStatus.STARTING) ? Action.CHECK_AGAIN : Action.REPAIR_FOREIGN);
    }
    return forWaits()
        .or(() -> status.ailments().stream().findFirst().map(first -> remedy(first.remedy())))
        .orElseGet(() -> facts.hasQuorum() ? forProblems() : patience());
  }

  private Optional<Advice> forWaits() {
    boolean paused = facts.waits(WaitingState.PAUSED);
    if ((facts.waits(WaitingState.QUORUM) || isWorseThanRestart())
        && !paused
        && !facts.hasQuorum()) {
      return Optional.of(new Advice(Action.FIND_MAJORITY));
    } else if (facts.waits(WaitingState.STORE)
        && !facts.waits(WaitingState.PAUSED, WaitingState.LOST_BACKUP)) {
      return Optional.of(new Advice(Action.FIX_STORE));
    } else if (paused
        && (facts.shows(Cause.VOTERS_MISSING)
            || !facts.lostVoters().stream().allMatch(facts::isLocal))) {
      return Optional.of(new Advice(Action.START_THEN_RESUME));
    }
    boolean ails = !facts.status().ailments().isEmpty();
    return facts.status().codedWaits().stream()
        .filter(each -> !HARMLESS.contains(each.code()))
        .filter(each -> !ails || !each.code().equals(WaitingState.SICKNESS.code()))
        .findFirst()
        .map(Adviser::remedy);
  }

  /** A planned restart explains one missing member, and an outage only of a single member. */
  private boolean isWorseThanRestart() {
    boolean outage = !facts.hasQuorum() || facts.isMajorityUnreachable();
    return facts.waits(WaitingState.RESTART)
        && (facts.lostVoters().size() > 1
            || facts.shows(Cause.VOTERS_MISSING)
            || (outage && facts.status().requiredClusterSize() > 1));
  }

  private Optional<Notice> plannedRestart() {
    return facts.status().codedWaits().stream()
        .filter(each -> each.code().equals(WaitingState.RESTART.code()) && !isWorseThanRestart())
        .findFirst();
  }

  private Advice forProblems() {
    boolean restarts = plannedRestart().isPresent();
    Optional<Advice> first =
        problems.stream()
            .filter(each -> each.cause() != Cause.NOT_SERVING)
            .filter(each -> !restarts || each.cause() != Cause.MEMBER_LOST)
            .findFirst()
            .map(this::forProblem);
    if (first.isPresent()) {
      return first.get();
    }
    List<String> codes = codes(facts.status().codedWarnings());
    if (!codes.isEmpty()) {
      return new Advice(Action.RESOLVE, "as " + codes);
    } else if (restarts || !problems.isEmpty()) {
      return patience();
    }
    boolean storeless = facts.status().backups() == BackupHealth.NOT_CONFIGURED;
    return new Advice(storeless ? Action.ENABLE_BACKUPS : Action.NONE);
  }

  private Advice forProblem(Problem problem) {
    String nodes = Problem.names(problem.nodes());
    List<MemberView> lost = facts.lostVoters();
    List<String> codes =
        codes(facts.status().codedWarnings().stream().filter(problem.cause()::isShownBy).toList());
    return switch (problem.cause()) {
      case SPLIT_BRAIN -> new Advice(Action.CHOOSE_CLUSTER);
      case QUORUM_UNKNOWN, MEMBER_LOST, VOTERS_MISSING ->
          lost.size() == 1 && lost.getFirst().stance().equals(Optional.of(Stance.PAUSED))
              ? new Advice(Action.RESUME, lost.getFirst().name())
              : new Advice(facts.isCompanion() ? Action.REPAIR_FOREIGN : Action.START_MEMBERS);
      case PAUSED -> new Advice(Action.END_PAUSE, problem.nodes().isEmpty() ? "that node" : nodes);
      case NODE_SILENT -> new Advice(Action.START_NODE, nodes);
      case BACKUP_FAILING, BACKUP_UNUSABLE, WRONG_BACKUP -> new Advice(Action.FIX_BACKUPS, nodes);
      case BACKUP_LATE, BACKUP_PENDING -> new Advice(Action.BACK_UP);
      case STARTING, FORMING -> patience();
      default -> new Advice(Action.RESOLVE, codes.isEmpty() ? "on " + nodes : "as " + codes);
    };
  }

  private static List<String> codes(List<Notice> warnings) {
    return warnings.stream()
        .filter(each -> !Cause.MEMBER_LOST.isShownBy(each))
        .map(Notice::code)
        .distinct()
        .toList();
  }

  private Advice patience() {
    return plannedRestart()
        .map(Adviser::remedy)
        .or(() ->
            facts.status().codedWaits().stream()
                .findFirst()
                .map(wait -> new Advice(Action.WAIT_FOR, wait.message())))
        .orElse(new Advice(Action.WAIT));
  }

  private static Advice remedy(Notice wait) {
    return remedy("[" + wait.code() + "] the node waits for " + wait.message());
  }

  private static Advice remedy(String line) {
    return new Advice(Action.FOLLOW_REMEDY, line);
  }
}
