package sh.crit.e2d.internal.health;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import sh.crit.e2d.common.text.HumanText;
import sh.crit.e2d.internal.node.Assessment;
import sh.crit.e2d.internal.node.NodeStatusView.BackupHealth;

/**
 * What a node's status means for an operator.
 *
 * @param backups the state of the backups, as far as any node knows
 * @param rpoSeconds the age of the oldest write that is not backed up; 0 if there is no such write,
 *     and empty if that is not known
 * @param problems the problems, the most serious first
 * @param stores for each of two stores, the judgement if it were the only one; empty unless there
 *     are two. {@code backups} and {@code rpoSeconds} then concern the first
 */
public record Judgement(
    Writes writes,
    Risk risk,
    BackupHealth backups,
    Optional<Long> rpoSeconds,
    List<Problem> problems,
    Advice advice,
    Map<String, Judgement> stores) {

  /** An action, and what it refers to. */
  public record Advice(Action action, String subject) {
    Advice(Action action) {
      this(action, "");
    }

    public String text() {
      return action.text.formatted(subject);
    }
  }

  public ClusterCondition condition() {
    return writes.condition == ClusterCondition.HEALTHY && !problems.isEmpty()
        ? ClusterCondition.DEGRADED
        : writes.condition;
  }

  /** Puts the judgement into words. */
  public Assessment assessment() {
    Optional<Problem> first = problems.stream().findFirst();
    return new Assessment(
        condition().text(),
        writes.text,
        risk.text.formatted(backupsText()),
        advice.text(),
        first.map(problem -> problem.cause().code()).orElse(""),
        first.map(Problem::summary).orElse(""),
        rpoText());
  }

  private String backupsText() {
    if (advice.action() == Action.FIX_STORE) {
      return "this node cannot get a backup from the store";
    }
    if (!stores.isEmpty()) {
      return perStore(Judgement::backupsText);
    }
    return switch (backups) {
      case NOT_CONFIGURED -> "no backups are configured";
      case PENDING -> "this node knows no backup of this cluster yet";
      case FAILING -> "backups are failing or cannot be relied on";
      case OK -> "a backup exists";
    };
  }

  private String perStore(Function<Judgement, String> text) {
    return stores.entrySet().stream()
        .map(each -> each.getKey() + ": " + text.apply(each.getValue()))
        .collect(Collectors.joining("; "));
  }

  private String rpoText() {
    if (!stores.isEmpty()) {
      return perStore(its -> its.rpoSeconds.map(HumanText::seconds).orElse("unknown"));
    }
    if (rpoSeconds.isPresent()) {
      return rpoSeconds.get() == 0
          ? "0 s: all writes are backed up"
          : HumanText.seconds(rpoSeconds.get())
              + ": the age of the oldest write that is not backed up";
    }
    return switch (backups) {
      case NOT_CONFIGURED -> "unlimited: no backups are configured";
      case OK -> "unknown: this node cannot compare the backups with the cluster";
      default -> "unknown: " + backupsText();
    };
  }
}
