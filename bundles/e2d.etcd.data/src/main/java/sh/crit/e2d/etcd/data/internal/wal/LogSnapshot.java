package sh.crit.e2d.etcd.data.internal.wal;

/**
 * A log record that states that a snapshot contains everything up to an index.
 *
 * @param index the last raft index in the snapshot; 0 in the record with which every log begins
 * @param term the term of that index
 */
public record LogSnapshot(long index, long term) {
  static LogSnapshot parse(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    return new LogSnapshot(fields.number(1), fields.number(2));
  }
}
