package sh.crit.e2d.etcd.data.internal.wal;

import java.io.IOException;

/**
 * raft's hard state of a member: {@code HardState{1: term, 2: vote, 3: commit}}.
 *
 * @param term the latest term it has seen
 * @param vote whom it voted for in that term, 0 for nobody
 * @param commit the index of the last entry that it knows to be committed
 */
public record HardState(long term, long vote, long commit) {
  /** The state of a log that has none. */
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
   * Returns the same state with a higher commit index. A vote is only valid in its own term.
   *
   * @param index the last committed entry
   * @param entryTerm its term; a crash may have lost the record of it
   */
  public HardState committedUpTo(long index, long entryTerm) {
    return entryTerm > term ? new HardState(entryTerm, 0, index) : new HardState(term, vote, index);
  }
}
