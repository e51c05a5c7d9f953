package sh.crit.e2d.etcd.data.internal.wal;

import java.io.IOException;

/**
 * A member's Raft hard state, stored as the protobuf message {@code HardState{1: term, 2: vote, 3:
 * commit}}.
 *
 * @param term the latest term that the member has seen
 * @param vote the ID of the candidate that the member voted for in that term, 0 for none
 * @param commit the index of the last entry that the member knows to be committed
 */
public record HardState(long term, long vote, long commit) {
  /** The value for a log that contains no hard state. */
  static final HardState NONE = new HardState(0, 0, 0);

  static HardState parse(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    return new HardState(fields.number(1), fields.number(2), fields.number(3));
  }

  /** Encodes all fields, also those that are zero, as etcd does. */
  byte[] bytes() throws IOException {
    return new MessageBuilder().number(1, term).number(2, vote).number(3, commit).build();
  }

  /**
   * Returns this state with a higher commit index. If the entry's term is newer, the term is raised
   * too and the vote is cleared, because a vote is only valid in its own term.
   *
   * @param index the index of the last committed entry
   * @param entryTerm the term of that entry. It can be newer if a crash lost the latest hard state
   */
  public HardState committedUpTo(long index, long entryTerm) {
    return entryTerm > term ? new HardState(entryTerm, 0, index) : new HardState(term, vote, index);
  }
}
