package sh.crit.e2d.testkit.sim.etcd;

import java.util.List;

/** The messages between members. */
sealed interface RaftMessage {
  long term();

  /**
   * Asks for a vote, or in a pre-vote whether it would be given. A vote that is {@code handedOver}
   * is also given by members that hear a leader.
   */
  record Vote(long term, boolean pre, int lastIndex, long lastTerm, boolean handedOver)
      implements RaftMessage {}

  /** Answers {@link Vote}. */
  record VoteReply(long term, boolean pre, boolean granted) implements RaftMessage {}

  /**
   * Entries, or a heartbeat. It includes the initial members for members that begin without data.
   */
  record Append(
      long term,
      RaftMembership base,
      int previous,
      long previousTerm,
      List<RaftEntry> entries,
      int commit)
      implements RaftMessage {}

  /** Answers {@link Append}: the last matching index, or an estimate. */
  record AppendReply(long term, boolean matches, int index) implements RaftMessage {}
}
