package sh.crit.e2d.ownership.record;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import sh.crit.e2d.ownership.Ownership;
import sh.crit.e2d.ownership.Ownership.Finding;
import sh.crit.e2d.ownership.Ownership.Verdict;
import sh.crit.e2d.ownership.node.Participant;

/** Combines the answers of a node's two stores into the one that the node acts on. */
public final class PairVerdict {
  /** From the answer that says least to the one that stops most. */
  private static final Comparator<Ownership> BY_WEIGHT =
      Comparator.comparingInt(PairVerdict::weight)
          .thenComparing(answer -> answer.finding() != Finding.NONE)
          .thenComparing(Ownership::asked);

  private PairVerdict() {}

  /**
   * Returns the weightier answer. Empty if a store has not answered and the other does not settle
   * the matter, so that the node goes on as without an answer, and keeps reading both.
   *
   * @param first empty if that store has failed; {@link Ownership#LISTING} while it is being read
   */
  public static Optional<Ownership> of(
      Participant me, Optional<Ownership> first, Optional<Ownership> second) {
    List<Ownership> answers =
        Stream.concat(first.stream(), second.stream())
            .map(answer -> isIgnored(answer) ? Ownership.VACANT : answer)
            .toList();
    boolean asked = answers.stream().anyMatch(Ownership::asked);
    return answers.stream()
        .max(BY_WEIGHT)
        .filter(answer -> answers.size() == 2 || suffices(me, answer))
        .map(answer -> asked && !answer.equals(Ownership.LISTING) ? answer.afterAsking() : answer);
  }

  private static boolean isIgnored(Ownership answer) {
    return answer.finding() == Finding.OTHER_PAIR && answer.verdict() == Verdict.APART;
  }

  private static int weight(Ownership answer) {
    return switch (answer.verdict()) {
      case VACANT -> 0;
      case OWNER -> 1;
      case APART -> answer.finding() == Finding.OUTDATED ? 7 : 2;
      case FREE -> 3;
      case ASKING -> answer.equals(Ownership.LISTING) ? 4 : 5;
      case TAKEN -> 6;
    };
  }

  private static boolean suffices(Participant me, Ownership answer) {
    boolean empty = me.role() == Participant.Role.EMPTY;
    return switch (answer.verdict()) {
      case ASKING, TAKEN -> true;
      case APART -> me.role() == Participant.Role.SERVING;
      case OWNER -> empty;
      case FREE ->
          me.intent() == Participant.Intent.PROBE || (empty && me.past().chosen().isPresent());
      case VACANT -> false;
    };
  }
}
