package sh.crit.e2d.snapshot.internal.restore;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.internal.cluster.BackupState.Choice;
import sh.crit.e2d.internal.snapshot.Backups.Offer;
import sh.crit.e2d.snapshot.internal.catalog.PointId;

/**
 * The question to the operator about which state to restore, and the answer. An answer is valid
 * only until a newer state appears in the store. Safe for several threads.
 */
final class OperatorChoice {
  private Optional<Choice> question = Optional.empty();
  private Optional<PointId> answer = Optional.empty();

  synchronized Optional<Choice> current() {
    return question.map(asked -> answer.isPresent() ? asked.answered() : asked);
  }

  /**
   * Asks which state to restore.
   *
   * @param required whether the restore waits for the answer; otherwise it keeps trying the newest
   *     state meanwhile
   */
  synchronized void ask(Offer newest, String why, boolean required) {
    answer = chosenOver(newest);
    question = Optional.of(new Choice(newest.announced(), why, required, false));
  }

  synchronized void answer(PointId state) {
    answer = question.map(asked -> state);
  }

  synchronized void forgetAnswer() {
    answer = Optional.empty();
  }

  /** Returns the state that the question is about and the chosen state, if they exist. */
  synchronized List<PointId> subjects() {
    return Stream.concat(
            question.map(asked -> PointId.parse(asked.newest().id())).stream(), answer.stream())
        .toList();
  }

  /**
   * Returns the state that the operator chose, unless a newer one has appeared since the question.
   */
  synchronized Optional<PointId> chosenOver(Offer newest) {
    return answer.filter(chosen ->
        question
            .map(Choice::newest)
            .filter(then -> backup(then.id()).equals(backup(newest.id())))
            .filter(then -> then.revision() >= newest.revision())
            .isPresent());
  }

  /** Withdraws the question, unless it was asked because the given state could not be read. */
  synchronized void withdrawUnlessFailing(String newest) {
    if (question.filter(q -> !q.required() && q.newest().id().equals(newest)).isEmpty()) {
      question = Optional.empty();
      answer = Optional.empty();
    }
  }

  private static String backup(String state) {
    return PointId.parse(state).id();
  }
}
