package sh.crit.e2d.etcd.data.internal.wal;

/**
 * A write-ahead log record which states that a snapshot covers all entries up to an index.
 *
 * @param index the last Raft index in the snapshot; 0 in the record with which every log begins
 * @param term the term of that index
 */
public record LogSnapshot(long index, long term) {
  static LogSnapshot parse(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    return new LogSnapshot(fields.number(1), fields.number(2));
  }
}
