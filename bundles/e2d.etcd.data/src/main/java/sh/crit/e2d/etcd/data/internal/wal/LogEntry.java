package sh.crit.e2d.etcd.data.internal.wal;

/**
 * An entry of the Raft log, stored as the protobuf message {@code Entry{1: type, 2: term, 3: index,
 * 4: data}}. Immutable. It is a class, because Java records handle array components poorly.
 */
public final class LogEntry {
  /** A request of a client or of etcd itself. */
  public static final int NORMAL = 0;

  /** One membership change. */
  public static final int CONF_CHANGE = 1;

  /** Several membership changes in one entry. */
  public static final int CONF_CHANGE_V2 = 2;

  private final int type;
  private final long term;
  private final long index;
  private final byte[] data;

  /**
   * Creates an entry.
   *
   * @param type one of this class's constants
   * @param term the term in which the entry was proposed
   * @param index the entry's index in the log
   * @param data the content. It is not copied, because requests can be large, so the caller must
   *     not change it
   */
  public LogEntry(int type, long term, long index, byte[] data) {
    this.type = type;
    this.term = term;
    this.index = index;
    this.data = data;
  }

  static LogEntry parse(byte[] message) throws MalformedMessageException {
    MessageFields fields = new MessageFields(message);
    return new LogEntry(
        (int) fields.number(1), fields.number(2), fields.number(3), fields.bytes(4));
  }

  public int type() {
    return type;
  }

  public long term() {
    return term;
  }

  public long index() {
    return index;
  }

  /** Returns the entry's content, which the caller must not change. */
  public byte[] data() {
    return data;
  }

  @Override
  public String toString() {
    return "LogEntry[" + type + " " + term + "/" + index + ", " + data.length + " bytes]";
  }
}
